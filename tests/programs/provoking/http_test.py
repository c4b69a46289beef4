"""Declared HTTP operations."""

import contextlib
import json
import pathlib
import random
import shutil
import sys
import unittest
from urllib.parse import parse_qsl, unquote

from compose_harness import ComposeTest
from harness import FOUND, INCONCLUSIVE, PASS, PYTHON, REFUSED, full, quick, slow

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[3] / "nodes/python/http_kit"))

from seedbed_http_request import Mistake, Request, json_path

WRITE = 'POST /{key} {"request": "{uuid}", "value": {value}}'
READS = {"set": "GET /{key} -> $.items[*].value", "register": "GET /{key} -> $.items[0].value"}
ONE_CRASH = {"end_ms": 4000, "dose": {"fault": "crash", "odds_percent": 100, "duration_ms": 200}}


class Service(ComposeTest):
    def declare(self, switches="", more=None, replicas=1, **fields):
        shutil.copy(pathlib.Path(__file__).with_name("notes.py"), self.folder)
        http = {"service": "Notes:8000", "model": "multiset", "write": WRITE, "idempotent": True,
                "read": READS.get(fields.get("model"), READS["set"])} | fields
        program = {"command": f"{PYTHON} notes.py {{address}} {switches}"}
        self.write("compose.yaml", json.dumps({
            "services": {"Notes": {"x-seedbed": program, "volumes": ["/data"], "scale": replicas}},
            "x-seedbed": {"http": http, "workload": {"operations": 30}, "faults": ONE_CRASH}
            | (more or {})}, indent=1))

    def hunt(self, code, *words):
        return self.seedbed(code, "hunt", "compose.yaml", "--workers", "1", "--store", "none",
                            "--twice", "0", "--fail-fast", "--json", *words)

    def assert_passes(self):
        result = self.seedbed(PASS, "run", "compose.yaml", "--seed", "1", "--json")
        self.assertGreater(result["operations"]["ok"], 20)


class Notation(unittest.TestCase):
    def test_paths_select_what_the_standard_says(self):
        document = {"a b": [{"n": 1, "v": "x"}, {"n": True, "v": "y"}, {"in": {"v": "z"}}], "e": []}
        for path, found in {"$['a b'][*].v": ["x", "y"], "$..v": ["x", "y", "z"], "$.e.*": [],
                            "$.*[-1].in.v": ["z"], "$.*[?@.n == 1].v": ["x"], "$.e[0].v": [],
                            "$.*[?(@.v != 'x')].n": [True], "$.absent[*]": None}.items():
            self.assertEqual(json_path(path, {}).select(document), found, path)

    def test_any_value_stays_one_value_in_each_place(self):
        dice = random.Random(1)
        for _ in range(300):
            text = "".join(dice.choices([*"a '\"\\/?&=#%+\n]é", "{v}"], k=6))
            values = {"v": text}
            request = Request('PUT /x/{v} {"in": "<{v}>", "bare": {v}, "text": "{{v}}"}')
            self.assertEqual([unquote(one) for one in request.target(values).split("/")],
                             ["", "x", text])
            self.assertEqual(json.loads(request.body(values)),
                             {"in": f"<{text}>", "bare": text, "text": "{v}"})
            self.assertEqual(parse_qsl(Request("POST / a={v}").body(values)), [("a", text)])
            for path in "$.{v}", "$['{v}']", "$[?@ == '{v}']":
                self.assertEqual(json_path(path, values).select({text: text, "": 1}), [text])

    def test_random_text_is_read_or_refused(self):
        dice = random.Random(2)
        pieces = [*"$.[]*?@'\"\\{} 1a", "==", " -> ", "{v}", "n=", "..", "[?@.a=="]
        paths = 0
        for _ in range(5000):
            text = "".join(dice.choices(pieces, k=dice.randrange(8)))
            with contextlib.suppress(Mistake):
                request = Request("POST /" + text)
                self.assertNotIn(" ", request.target({"v": " "}))
                request.body({"v": 1})
            with contextlib.suppress(Mistake):
                json_path("$" + text, {"v": 1}).select({"a": [1, {"a": None}]})
                paths += 1
        self.assertGreater(paths, 500)


@slow
class Mistakes(Service):
    @quick
    def test_a_malformed_declaration_is_refused_with_its_line(self):
        for fields, message in (({"idempotent": None}, "say `idempotent: true`"),
                                ({"service": "Notes"}, "and the port"), ({"model": "bag"}, "bag"),
                                ({"service": "web:80"}, "web"), ({"write": "PUT /"}, "{value}")):
            self.declare(**fields)
            self.run_project(REFUSED)
            self.assertIn(message, self.log)
            self.assertRegex(self.log, r"compose.yaml:\d\d")

    def test_a_misfit_has_the_request_and_the_reply_and_is_no_finding(self):
        for fields, shown in (
                ({"write": "POST /{key} v={value}"}, 'POST /trial1 v=setup.*422 "no request id"'),
                ({"read": "GET /{key} -> $.rows[*]"}, 'GET /trial1.*200 {"items"'),
                ({"read": "GET /{key} -> $.items[*].id"}, "does not select setup"),
                ({"read": "GET /{key}/all"}, "404"), ({"read": "GET /{kee}"}, "{kee} has no value"),
                ({"service": "Notes:8001"}, "refused")):
            self.declare(**fields)
            self.assertRegex(self.run_project(INCONCLUSIVE), "mistake of the test.*" + shown)
        self.assertTrue(self.hunt(INCONCLUSIVE)["failures"][0]["calm"])

    def test_data_that_belongs_to_one_session_is_not_called_lost(self):
        self.declare("private")
        self.assertIn("a second session does not see", self.run_project(INCONCLUSIVE))


@full
class Bugs(Service):
    @quick
    def test_a_repeated_write_counts_twice(self):
        self.declare("no_unique_key")
        self.assertRegex(self.run_project(FOUND), "is there (twice|[0-9] times)")

    def test_repetitions_matter_only_as_declared(self):
        self.declare("no_unique_key", model="counter")
        self.assertTrue(self.hunt(FOUND)["failures"][0]["calm"])
        for fields in {"model": "set"}, {"idempotent": False}:
            self.declare("no_unique_key", **fields)
            self.assert_passes()

    def test_stale_reads_are_allowed_only_if_declared_and_must_end(self):
        for model in "set", "counter", "register":
            with self.subTest(model):
                self.declare("late", model=model)
                self.assertIn("Linearizable", self.run_project(FOUND))
                self.declare("late", model=model, eventual=True, idempotent=False)
                self.assert_passes()
                self.declare(replicas=2, model=model, eventual=True,
                             more={"limits": {"look_again_ms": 25000}})
                self.assertIn("Eventual", self.run_project(FOUND))


@full
class Features(Service):
    def test_a_correct_service_passes_the_default_faults_and_the_controls(self):
        self.declare(model="counter", more={"faults": {}})
        controls = self.hunt(PASS, "--seeds", "3")["controls"]
        self.assertEqual([one["outcome"] for one in controls], ["passed", "noticed", "noticed"])

    def test_a_start_period_lengthens_the_setup(self):
        self.declare()
        project = json.loads((self.folder / "compose.yaml").read_text())
        project["services"]["Notes"]["healthcheck"] = {"test": "sleep 700", "timeout": "15m",
                                                       "start_period": "15m"}
        self.write("compose.yaml", json.dumps(project))
        self.assert_passes()

    def test_a_stated_time_to_settle_turns_looking_again_off(self):
        for limits, looks_again in ({}, True), ({"settle_ms": 100}, False):
            self.declare(more={"limits": limits})
            self.seedbed(PASS, "run", "compose.yaml", "--seed", "1", "--record", "run.repro")
            self.assertEqual("look_again_ms" in (self.folder / "run.repro").read_text(),
                             looks_again)

    def test_clients_log_in_again_after_a_restart_with_a_private_password(self):
        self.variables["WORDS"] = "a b'c"
        self.declare("login", login='POST /login {"password": "${WORDS}"} -> t=$.token',
                     header="Token: {t}", write="POST /all request={unique}&value={value}",
                     read="GET /all -> $..value")
        self.assert_passes()

    def test_the_server_assigns_the_ids_of_lists_and_items(self):
        fields = {"model": "set", "create": "POST /lists request={key} -> list=$.id", "read": None,
                  "write": WRITE.replace("{key}", "{list}") + " -> id=$.id",
                  "read_item": "GET /{list}/{id} -> $.value"}
        self.declare(**fields)
        self.assert_passes()
        self.declare(replicas=2, **fields)
        self.run_project(FOUND)

    def test_all_pages_are_read_while_writes_shift_them(self):
        for query, following in (("?page={page}", None), ("?from={offset}", None), ("", "$.next"),
                                 ("?from={cursor}", "$.cursor")):
            self.declare("pages", read=f"GET /{{key}}{query} -> $..value", next=following)
            self.assert_passes()
        self.declare("pages", model="counter", read="GET /{key}?page={page} -> $..value",
                     write=WRITE.replace("{value}", "1"))
        self.assert_passes()
        self.declare("pages")
        self.assertIn("is lost", self.run_project(FOUND, "--set", "limits.look_again_ms=0"))
