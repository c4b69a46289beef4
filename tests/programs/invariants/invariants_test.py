"""Log patterns, queries, test commands, models, and the template that uses them."""

import glob
import json
import pathlib
import random
import re
import shutil
import subprocess
import sys
import unittest

from compose_harness import ComposeTest
from harness import FOUND, INCONCLUSIVE, PASS, REFUSED, ROOT, full, quick, slow

sys.path.insert(0, str(ROOT / "nodes/python"))

from seedbed import Run
from seedbed_model import check_linearizable

CALM = "faults: {end_ms: 600, dose: []}"
HAS_POSTGRES = shutil.which("initdb") or glob.glob("/usr/lib/postgresql/*/bin/initdb")


class Project(ComposeTest):
    def project(self, services, *fields):
        self.write("compose.yaml", f"services: {services}\nx-seedbed:\n",
                   "  " + "\n  ".join(fields) + "\n# end\n")

    def assert_refused(self, text):
        self.seedbed(REFUSED, "run", "compose.yaml")
        self.assertIn(text, " ".join(self.log.split()))


class Logs(Project):
    SERVICES = "{a: {command: echo status 200}, b: {command: sh b.sh}}"

    def test_the_report_cites_the_node_and_the_line(self):
        self.write("b.sh", "echo 'Status 503 <b>' >&2")
        self.project(self.SERVICES, CALM, r"never_logged: [panic, '(?i)status 5\d{2}']")
        self.assertIn("n2 (b) logged: Status 503 <b>", self.run_project(FOUND))
        self.project(self.SERVICES, CALM, "never_logged: {pattern: '503', role: a}")
        self.run_project(PASS)

    def test_a_long_line_is_searched_to_its_end(self):
        self.write("b.sh", f"echo {'x' * 2000} panic")
        self.project(self.SERVICES, CALM, "never_logged: panic")
        self.assertIn("xxx panic", self.run_project(FOUND))

    def test_a_bad_pattern_is_refused_with_its_line(self):
        for pattern, text in (("'a('", "'a(': missing )"), ("'a|'", "matches an empty text"),
                              ("'(a{999}){999}'", "invalid repetition size"),
                              ("{pattern: x, role: c}", "has no role 'c'")):
            self.project(self.SERVICES, "never_logged:", "- fine", f"- {pattern}")
            self.assert_refused(text)
            self.assertIn("compose.yaml:5", self.log)


@slow
class TestCommands(Project):
    def setUp(self):
        super().setUp()
        self.write("serve.pl", """
            use IO::Socket;
            my $answer = -e "/data/started" ? $ARGV[0] : "good";
            open my $mark, ">", "/data/started";
            my $port = IO::Socket::INET->new(LocalPort => 8000, Listen => 9, ReuseAddr => 1);
            while (my $client = $port->accept) { print $client "$answer\\n" }
            """)
        self.write("test.sh", 'read -r got </dev/tcp/api/8000; echo "got <$got>"; [ "$got" = $1 ]')

    def restarting(self, answer_after_restart, expected, *fields):
        self.project(f"{{api: {{command: perl serve.pl {answer_after_restart}}}}}",
                     f"tests: bash test.sh {expected}", *fields,
                     "faults: {begin_ms: 1500, end_ms: 5000, "
                     "dose: {fault: kill, odds_percent: 100, duration_ms: 2000}}")

    @quick
    def test_a_failure_during_faults_is_no_finding(self):
        self.restarting("good", "good")
        self.run_project(PASS)
        self.assert_in_order("got <good>", "got <>", "got <good>")

    def test_a_failure_after_the_faults_is_a_finding(self):
        self.restarting("bad", "good")
        report = self.run_project(FOUND)
        self.assertIn("after the faults were over, the command of c2 (tests) exited", report)
        self.assertIn("got <bad>", report)

    def test_a_failure_before_any_fault_is_a_finding(self):
        self.restarting("other", "other")
        self.assertIn("without any fault", self.run_project(FOUND))

    def test_a_run_without_a_final_turn_is_no_pass(self):
        self.restarting("bad", "good", "workload: {final_operations: 0}")
        self.assertIn("never ran to their end in a final turn", self.run_project(INCONCLUSIVE))

    def test_the_role_must_be_a_client(self):
        self.project("{api: {command: 'true'}}", "options: {test_role: api}")
        self.assert_refused("'api' is no role with `client: true`")


class Queries(Project):
    def test_a_client_that_is_silent_or_hangs_is_no_pass(self):
        self.write("s.textproto", """
            protocol: "servers"
            role { name: "db" command: "sleep 1000" }
            options { no_rows { role: "db" client: "./psql" sql: "SELECT 1" } }
            faults { end_ms: 500 }
            """)
        for script, text in (("cat >/dev/null", "no complete answer"),
                             ("sleep 9999", "ended first")):
            self.write("psql", f"#!/bin/sh\n{script}\n")
            (self.folder / "psql").chmod(0o755)
            report = self.seedbed(INCONCLUSIVE, "run", "s.textproto", "--seed", "1")
            self.assertIn(text, " ".join(report.split()))

    def test_mistakes_are_refused_with_their_line(self):
        for fields, text in (
                (["no_rows: {q: SELECT 1}"], "no such service runs the image"),
                (["no_rows: {q: {role: b, client: psql, sql: x}}"], "'b' is no role of servers"),
                (["no_rows: {q: {role: a, client: cat, sql: x}}"], "psql, mariadb or mysql"),
                (["no_rows: {q: {role: a, client: psql, sql: x}}", "limits: {settle_ms: 0}"],
                 "must be at least 1000")):
            self.project("{a: {command: 'true'}}", *fields)
            self.assert_refused(text)
            self.assertIn("compose.yaml:3", self.log)

    def test_the_image_mariadb_needs_a_password(self):
        self.project("{a: {image: 'mysql:8'}}", CALM)
        self.assert_refused("needs MARIADB_ROOT_PASSWORD or MYSQL_ROOT_PASSWORD")


class Database:
    """The first start of SERVICE makes a table with one row, and the last turn adds another."""

    def test_queries_are_asked_after_the_clients(self):
        self.write("init/1.sql", "CREATE TABLE t (n int, s text);")
        self.write("init/2.sh", self.LOCAL_CLIENT, """ "INSERT INTO t VALUES (1, 'one')" """)
        self.write("client.sh", """
            while echo '{"type": "turn"}' >>"$SEEDBED_RECORDS" && read -r _ phase _; do
              [ $phase = final ] || continue
              """, self.CLIENT, """ "INSERT INTO t VALUES (2, NULL)" || exit
            done
            """)
        self.project(
            f"{{db: {{{self.SERVICE}, volumes: [./init:/docker-entrypoint-initdb.d]}}}}",
            "faults: {end_ms: 2000, dose: {fault: crash, odds_percent: 100}}",
            "clients: {c: sh client.sh}", "workload: {final_operations: 1}",
            "limits: {progress_ms: 10000}", "no_rows:",
            "  none: SELECT * FROM t WHERE n > 2;", "  both: SELECT * FROM t ORDER BY n -- all",
            "  only null: SELECT s FROM t WHERE n = 2", "  wrong: SELECT * FROM absent",
            "  no query: DELETE FROM t")
        report = self.seedbed(FOUND, "run", "compose.yaml", "--seed", "1", "--json")
        checks = {check["name"]: check for check in report["checks"]}
        self.assertEqual(
            [checks[name]["status"] for name in ("none", "both", "only null", "wrong", "no query")],
            ["pass", "violation", "violation", "inconclusive", "inconclusive"], checks)
        self.assertRegex(checks["both"]["message"], r"n = 1, s = one; n = 2, s = NULL$")
        self.assertIn("absent", checks["wrong"]["message"])


@full
@unittest.skipUnless(HAS_POSTGRES, "needs the package postgresql-15")
class Postgres(Database, Project):
    SERVICE = ("image: postgres, healthcheck: {test: pg_isready -U ann}, "
               "environment: [POSTGRES_USER=ann, POSTGRES_PASSWORD=x, POSTGRES_DB=shop]")
    LOCAL_CLIENT = "psql -U ann shop -c"
    CLIENT = "psql postgresql://ann:x@db/shop -c"


@full
@unittest.skipUnless(shutil.which("mariadb-install-db"), "needs the package mariadb-server")
class MariaDB(Database, Project):
    SERVICE = ("image: mariadb, healthcheck: {test: healthcheck.sh --connect}, environment: "
               r"[MYSQL_USER=ann, MYSQL_PASSWORD=it's\, MARIADB_DATABASE=a-b, "
               "MARIADB_ROOT_PASSWORD=r]")
    LOCAL_CLIENT = "env -u MYSQL_UNIX_PORT mariadb -uroot -pr a-b -e"
    CLIENT = (r'''{ ! mariadb -hdb -uroot -e 'DO 1' && mariadb -hdb -uroot -pr -e 'DO 1'; } &&'''
              r''' mariadb -hdb -uann "-pit's\\" a-b -e''')


class Register:
    def __init__(self):
        self.value = None

    def read(self, _):
        return self.value

    def write(self, value):
        self.value = value
        return value

    def cas(self, change):
        if self.value != change[0]:
            return "mismatch"
        self.value = change[1]
        return change


def drawn_history(draw):
    """Operations of a register that now and then returns something else."""
    register, history, running = Register(), [], []
    for event in range(draw.randint(10, 90)):
        if len(running) < draw.randint(1, 4):
            f = draw.choice(["read", "read", "write", "cas"])
            values = [draw.randrange(4), draw.randrange(4)]
            running.append(dict(event=event, node="c2", f=f, outcome="unknown",
                                value={"write": values[0], "cas": values}.get(f)))
            history.append(running[-1])
            continue
        operation = draw.choice(running)
        if "result" not in operation and draw.random() < 0.9:
            operation["result"] = getattr(register, operation["f"])(operation["value"])
            continue
        running.remove(operation)
        operation["end_event"] = event
        if draw.random() < 0.8:
            had_effect = operation.get("result", "mismatch") != "mismatch"
            operation["outcome"] = "ok" if had_effect else "fail"
        if operation["f"] == "read" and draw.random() < 0.15:
            operation["result"] = draw.randrange(4)
    return history


def judged(history, model=Register, **options):
    run = Run(dict(roles={}, completed=True, history=history, observations=[], faults=[]))
    check_linearizable(run, model, **options)
    return run


def in_turn(*operations):
    return [dict(event=2 * i, end_event=2 * i + 1, node="c2", f=f, key=key, value=value,
                 outcome=outcome, result=result)
            for i, (f, key, value, outcome, result) in enumerate(operations)]


@slow
class Models(Project):
    def built_in_verdict(self, history):
        lines = {}
        for process, op in enumerate(history):
            begin = dict(process=process, type="invoke", f=op["f"], value=op["value"])
            lines[op["event"]] = begin
            if op["outcome"] != "unknown":
                value = op["result"] if op["outcome"] == "ok" else op["value"]
                lines[op["end_event"]] = begin | dict(type=op["outcome"], value=value)
        text = "".join(json.dumps(line) + "\n" for _, line in sorted(lines.items()))
        return self.start("check - --model cas-register --initial nil --nil-read nothing "
                          "--failed-cas no-effect", input=text).returncode

    def test_verdicts_are_those_of_the_built_in_checker(self):
        verdicts = []
        for seed in range(150):
            history = drawn_history(random.Random(seed))
            run = judged(history)
            if list(run._checked.values()) == [0]:
                continue
            self.assertEqual(len(run._checked), 1)
            verdicts.append(FOUND if run._findings else PASS)
            self.assertEqual(verdicts[-1], self.built_in_verdict(history), seed)
        self.assertGreater(min(verdicts.count(FOUND), verdicts.count(PASS)), 25)

    @quick
    def test_a_finding_cites_the_operations_of_its_key(self):
        run = judged(in_turn(("write", "x", 1, "ok", 1), ("write", "y", 2, "ok", 2),
                             ("read", "x", None, "ok", 2)))
        finding = run._findings["Register is linearizable"]
        self.assertRegex(finding["message"], r'key "x": read\(\) of c2 returned 2, .* returns 1$')
        self.assertEqual(set(finding["events"]), {0, 1, 4, 5})

    def test_the_search_limit_makes_a_run_inconclusive(self):
        self.write("client.py", """
            import seedbed
            node = seedbed.Node()
            for i in range(12):
                node.invoke("add", 2**i).unknown()
            node.invoke("read").ok(-1)
            node.invoke("read", key="other").ok(0)
            """)
        self.write("check.py", """
            import sys, seedbed, seedbed_model
            class Sum:
                total = 0
                def add(self, n): self.total += n
                def read(self, _): return self.total
            seedbed.run_checker(
                lambda run: seedbed_model.check_linearizable(run, Sum, limit=int(sys.argv[1])))
            """)
        self.variables["PYTHONPATH"] = str(ROOT / "nodes/python")
        for limit, code, text in ((100, INCONCLUSIVE, "its limit of 100 steps"),
                                  (200_000, FOUND, "returned -1")):
            self.project("{a: {command: 'true'}}", CALM, "workload: {minimum_ok_percent: 1}",
                         f"clients: {{c: {sys.executable} -B client.py}}",
                         f"checkers: {sys.executable} -B check.py {limit}")
            self.assertIn(text, self.run_project(code))

    def test_mistakes_in_a_model_are_errors(self):
        with self.assertRaisesRegex(AttributeError, "has no method 'pop'"):
            judged(in_turn(("pop", None, None, "ok", 1)))
        with self.assertRaisesRegex(TypeError, "all instances share Queue.items"):
            judged([], type("Queue", (), {"items": []}))


@slow
class Template(Project):
    GUIDE = ROOT / "docs/guide/long_runs.md"
    HUNT = ("hunt", ".", "--workers", "1", "--twice", "0", "--store", "none", "--fail-fast")

    def test_an_unknown_template_is_refused(self):
        for words in (["other"], ["application", "--lang", "go"]):
            self.seedbed(REFUSED, "init", "--template", *words)
            self.assertIn("the templates are 'application'", self.log)

    def create_wallet(self):
        advice = self.seedbed(PASS, "init", "--template", "application")
        self.assertRegex(advice, r"seedbed hunt compose.yaml\n")
        if not HAS_POSTGRES or subprocess.run([sys.executable, "-c", "import psycopg2"],
                                              capture_output=True, check=False).returncode:
            self.skipTest("needs the packages postgresql-15 and python3-psycopg2")
        self.variables["PATH"] = f"{pathlib.Path(sys.executable).parent}:{self.variables['PATH']}"

    def replace(self, name, old, new):
        text = (self.folder / name).read_text()
        self.assertIn(old, text)
        self.write(name, text.replace(old, new))

    def apply_the_fix_of_the_readme(self):
        old, new = re.findall(r"^[-+](.*)", (self.folder / "README.md").read_text(), re.MULTILINE)
        self.replace("schema.sql", old, new)

    def declare_the_operations_of_the_guide(self):
        block = re.search(r"(?s)```yaml\n(.*?)```", self.GUIDE.read_text())[1]
        self.replace("compose.yaml", "  requests: requests.http\n", block)

    @full
    def test_the_hunt_finds_the_bug_and_the_fix_of_the_readme_passes(self):
        self.create_wallet()
        report = self.seedbed(FOUND, *self.HUNT)
        self.assertLessEqual(len(report.splitlines()), 40, report)
        shown = re.search(r"(?s)```text\n(.*?)```", (ROOT / "README.md").read_text())[1]
        for line in shown.splitlines():  # the numbers depend on the versions of the programs
            words = re.sub(r"(\d|\\\.)+", ".+", re.escape(" ".join(line.split())))
            self.assertRegex(" ".join(report.split()), words)
        self.apply_the_fix_of_the_readme()
        self.seedbed(PASS, *self.HUNT)

    @full
    def test_the_hunt_finds_with_declared_operations_that_a_repetition_is_booked(self):
        self.create_wallet()
        self.declare_the_operations_of_the_guide()
        self.replace("wallet.py", "WHERE NOT EXISTS (SELECT FROM deposits WHERE id = %(id)s)",
                     "ON CONFLICT DO NOTHING")
        report = self.seedbed(FOUND, *self.HUNT, "--seeds", "3")
        self.assertLessEqual(len(report.splitlines()), 30, report)
        self.assertRegex(" ".join(report.split()),
                         r"but the writes add up to .* The difference equals .* sent .* "
                         r"Should be: \d+.* Also failed: booked once: .* the same request again")

    @full
    def test_the_hunt_finds_the_lost_deposit_of_the_guide_to_long_runs(self):
        self.create_wallet()
        self.apply_the_fix_of_the_readme()
        self.declare_the_operations_of_the_guide()
        weaken, restore = re.findall(r"(?m)^sed .*", self.GUIDE.read_text())
        subprocess.run(weaken, shell=True, cwd=self.folder, check=True)
        report = self.seedbed(FOUND, *self.HUNT, "--seeds", "30")
        self.assertRegex(" ".join(report.split()), r"but the writes add up to .* too low")
        subprocess.run(restore, shell=True, cwd=self.folder, check=True)
        self.seedbed(PASS, "run", "compose.yaml", "--seed", "1")
