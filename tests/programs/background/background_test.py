"""Example requests reach background work, repeated deliveries and replicas."""

import json
import pathlib

from compose_harness import ComposeTest
from harness import FOUND, INCOMPLETE, PASS, PYTHON, full, quick, require_postgres, slow

HUNT = "hunt compose.yaml --workers 1 --store none --no-shrink --fail-fast"
KEY = "\nIdempotency-Key: first"


class Orders(ComposeTest):
    def setUp(self):
        super().setUp()
        self.require_redis()
        self.copy(pathlib.Path(__file__).with_name("orders.py"))

    def compose(self, bug, *workers, header="", replicas=None, **settings):
        self.write("a.http",
                   f"POST http://api:8000/orders{header}\n\n###\nGET http://api:8000/all\n")
        services = {role: {"command": f"{PYTHON} orders.py {role}", "environment": {"BUG": bug},
                           "depends_on": ["db"]} for role in ("api", *workers)}
        services["api"]["expose"] = [8000]
        for role, count in (replicas or {}).items():
            services[role]["scale"] = count
        services["db"] = {"image": "redis", "command": "--hz 1"}
        hosts = {"hosts": {"mail.example": {"replies": {"/send": "{}"}}}} if "mails" in bug else {}
        self.write("compose.yaml", json.dumps({
            "services": services,
            "x-seedbed": {"requests": {"files": "a.http", "wait_ms": 10000}} | hosts | settings}))

    def search(self):
        (search,) = self.seedbed(PASS, HUNT, "--json")["examples"]
        return search


@slow
class Work(Orders):
    @quick
    def test_an_event_that_a_relay_loses_is_named_without_idle_polling(self):
        self.compose("relay_loses", "relay", "worker")
        report = self.one_line(FOUND, HUNT, "--record", "kept")
        self.assertRegex(report, "got 202, .* work of relay, relay never sent db `LPUSH jobs 1`")
        self.assertNotIn("LINDEX jobs", report)
        self.assertIn("is back", self.seedbed(FOUND, "regress kept"))
        self.compose("", "relay", "worker")
        self.assertIn("stays fixed", self.seedbed(PASS, "regress kept"))

    def test_a_job_that_counts_again_is_found(self):
        self.compose("ships_twice", "relay", "worker")
        self.assertIn("has value = \"2\" instead of \"1\"", self.one_line(FOUND, HUNT))

    def test_a_pass_names_the_cuts_of_each_service(self):
        self.compose("", "relay", "worker")
        cuts = {service["role"]: service["cuts"] for service in self.search()["services"]}
        self.assertEqual(cuts, {"api": 2, "relay": 8, "worker": 8})

    def test_two_workers_overlap(self):
        # Workers that poll in step may also overlap without a hold.
        for habit, event in ("staggered", "overlapped in their background work"), ("", ""):
            self.compose(f"orders_twice {habit}", "counter", replicas={"counter": 2},
                         accept="CutShort: *")
            self.assertIn(f"two requests POST /orders {event}", self.one_line(FOUND, HUNT))

    @full
    def test_a_nightly_job_is_cut(self):
        self.compose("ships_twice", "nightly")
        self.assertRegex(self.one_line(FOUND, HUNT), "a scheduled job of nightly, nightly sent db")
        self.compose("", "nightly")
        self.assertEqual(self.search()["services"][-1], {"role": "nightly", "cuts": 6})

    @full
    def test_a_second_mail_can_be_accepted_and_a_lost_one_is_still_found(self):
        line = "again: mail_example POST /send"
        self.compose("mails", "relay", "worker")
        self.assertIn(line, self.one_line(FOUND, HUNT))
        self.compose("mails", "relay", "worker", accept=line)
        self.assertEqual(self.search()["accepted"], [line])
        self.compose("mails relay_loses", "relay", "worker", accept=[line, "db.*", "GET *"])
        self.assertIn("mail_example POST /send lacks", self.one_line(FOUND, HUNT))


@slow
class Repetitions(Orders):
    def test_a_key_or_a_mark_promises_one_effect(self):
        for promise in {"header": KEY}, {"once": "POST /ord*"}:
            self.compose("orders_twice", **promise)
            self.assertIn("Once: after POST /orders was sent twice", self.one_line(FOUND, HUNT))
        self.compose("", header=KEY)
        self.assertEqual(self.search()["repetitions"], 1)

    def test_without_a_promise_the_pass_names_the_request(self):
        self.compose("orders_twice")
        self.assertEqual(self.search()["counts_twice"], ["POST /orders"])

    def test_a_mark_that_names_no_request_is_a_gap(self):
        self.compose("", once="POST /order")
        self.assertIn("no example request is called so", self.one_line(INCOMPLETE, HUNT))


@slow
class Replicas(Orders):
    def test_workers_that_each_take_the_same_job_are_found(self):
        self.compose("ships_twice slow", "relay", "worker", replicas={"worker": 2})
        self.assertIn("several replicas instead of one", self.one_line(FOUND, HUNT))

    def test_a_stale_cache_is_found_and_a_host_name_is_no_difference(self):
        self.compose("stale_replica", replicas={"api": 2})
        self.assertRegex(self.one_line(FOUND, HUNT), "Replicas: .* orders = 0 instead of 1")
        self.compose("", replicas={"api": 2})
        self.assertEqual(self.search()["replica_trials"], 1)


@slow
class Crowds(Orders):
    def test_a_pool_that_deadlocks_makes_no_progress(self):
        self.compose("pool nested")
        self.assertRegex(self.one_line(FOUND, HUNT), "Crowd: after 40 copies of POST /orders met")
        self.compose("pool")
        self.seedbed(PASS, HUNT)


@full
class Template(ComposeTest):
    def test_the_outbox_has_its_bug_until_the_fix_of_its_readme(self):
        require_postgres()
        self.require_redis()
        self.seedbed(PASS, "init --template outbox")
        self.assertIn("relay never sent queue `LPUSH orders 1`", self.one_line(FOUND, HUNT))
        lines = (self.folder / "relay.py").read_text().splitlines(keepends=True)
        lines[-3:-1] = lines[-2], lines[-3]
        (self.folder / "relay.py").write_text("".join(lines))
        self.assertIn("again: mail_example POST /send", self.one_line(PASS, HUNT))
