"""A pass shows its evidence, and evidence that makes a test meaningless is a gap.

The scenarios use the register of project/, and shell scripts beside it.
"""

import glob
import shutil
import unittest

from gaps_test import Case
from harness import FOUND, INCOMPLETE, INCONCLUSIVE, PASS, PYTHON, full, quick, slow

SERVER = f"{PYTHON} server.py /data/log sync"
KV = f'role {{ name: "kv" command: "{SERVER}" }}'
HISTORY = 'history { model: "register" }'
KILL = 'fault: "kill" odds_percent: 100 duration_ms: 100'


def user(command=f"{PYTHON} client.py"):
    return f'role {{ name: "user" client: true command: "{command}" }}'


def script(name, fields=""):
    return f'role {{ name: "{name}" command: "bash {name}.sh" {fields} }}'


def faults(*doses):
    listed = " ".join(f"dose {{ {dose} }}" for dose in doses)
    return f"faults {{ begin_ms: 1000 end_ms: 2000 {listed} }}"


class Evidence(Case):
    def scenario(self, *parts):
        self.write("s.textproto", 'protocol: "servers" '
                   "workload { operations: 12 final_operations: 2 minimum_ok_percent: 10 } "
                   "limits { progress_ms: 4000 settle_ms: 2000 }\n" + "\n".join(parts))

    def passes(self, *sets):
        (evidence,) = self.hunt(PASS, "s", *sets, seeds=1)["evidence"]
        return evidence

    def only_gap(self, kind, subject=""):
        """Returns the gap's sentence, after a test that the scenario can declare it."""
        hunt = self.hunt(INCOMPLETE, "s", seeds=1)
        self.assertEqual([(gap["kind"], gap["subject"]) for gap in hunt["gap_details"]],
                         [(kind, subject)])
        self.evidence = self.passes(f"expect.gap={kind}:{subject}")
        return hunt["missing"][0]

    def text(self, code, *words):
        return self.one_line(code, "hunt", "s.textproto", "--seeds", "1", "--workers", "1",
                             "--store", "none", "--twice", "0", *words)


@slow
class Table(Evidence):
    def test_each_replica_has_its_faults_connections_exits_and_lines(self):
        self.write("kv.sh", f"echo one; echo two >&2; exec {SERVER}")
        self.write("job.sh", "true")
        self.scenario(script("kv", "count: 2"), script("job"), user(), HISTORY,
                      faults('fault: "power_loss" role: "kv" odds_percent: 100 duration_ms: 600'))
        evidence = self.passes()
        first, second, job, client = evidence["nodes"]
        for node in first, second:
            self.assertEqual((node["role"], node["faults"], node["exits"], node["log_lines"]),
                             ("kv", {"power_loss": 1}, 0, 4))
        self.assertGreater(first["connections"], 2)
        self.assertEqual(second["connections"], 0)
        self.assertEqual((job["faults"], job["exits"], job["log_lines"]), ({}, 1, 0))
        self.assertTrue(client["client"])
        self.assertGreater(evidence["unknown"], 0)
        self.assertRegex(evidence["unknown_error"], "timed out|refused")
        self.assertEqual(evidence["notes"],
                         ["no fault struck job", "n2 (kv) served nobody", "job logged nothing"])
        self.assertRegex(self.text(PASS, "--details"),
                         r"evidence kv: 2 faults, \d+ connections, 8 log lines "
                         "job: 0 faults, 0 connections, 1 exit read back ")

    @quick
    def test_a_hunt_with_a_finding_keeps_its_evidence_out_of_the_terminal(self):
        self.write("kv.sh", f"echo PANIC; exec {SERVER}")
        self.scenario(script("kv"), user(), faults(),
                      'options { never_logged { pattern: "PANIC" } }')
        self.assertNotIn("evidence kv", self.text(FOUND))


@slow
class Contact(Evidence):
    def setUp(self):
        super().setUp()
        self.write("fake.py", """
            import contextlib, socket, sys, seedbed
            node, value = seedbed.Node(), None
            for turn in node.turns():
                with contextlib.suppress(OSError):
                    if "tcp" in sys.argv:
                        socket.create_connection(("kv", 7001), timeout=0.3)
                    if "udp" in sys.argv:
                        socket.socket(type=socket.SOCK_DGRAM).sendto(b"put", ("kv", 7000))
                node.invoke("read", key="x").ok(value)
                value = turn.unique_text
                node.invoke("write", value, key="x").ok()""")

    def test_a_client_that_talks_to_a_stand_in_is_a_gap(self):
        self.scenario(KV, user(f"{PYTHON} fake.py"), HISTORY, faults())
        self.assertIn("no client exchanged data with a server", self.only_gap("no_contact"))

    def test_a_client_that_hides_refusals_is_a_gap_with_the_address(self):
        for protocol, port in ("tcp", 7001), ("udp", 7000):
            self.scenario(KV, user(f"{PYTHON} fake.py {protocol}"), HISTORY, faults())
            self.assertIn(f"refused at 10.0.0.1:{port} (kv)", self.gap("s", seeds=1))

    def test_datagrams_are_contact_and_a_server_without_a_port_needs_none(self):
        self.write("udp.py", """
            import socket
            port = socket.socket(type=socket.SOCK_DGRAM)
            port.bind(("", 7000))
            while True:
                port.recv(100)""")
        self.write("kv.sh", f"exec {PYTHON} udp.py")
        self.scenario(script("kv"), user(f"{PYTHON} fake.py udp"), HISTORY, faults())
        self.assertGreater(self.passes("expect.gap=unnoticed_outage")["nodes"][0]["messages"], 0)
        self.write("kv.sh", "sleep 999")
        self.scenario(script("kv"), user(f"{PYTHON} fake.py"), HISTORY, faults())
        self.passes()

    def test_faults_on_a_role_that_nobody_uses_are_a_gap(self):
        self.write("side.sh", "sleep 999")
        self.scenario(KV, script("side"), user(), HISTORY, faults(f'{KILL} role: "side"'))
        self.assertRegex(self.only_gap("stray_faults"), "strike only side.* Aim a dose at kv")
        self.assertIn("no fault struck kv", self.evidence["notes"])

    def test_faults_on_a_connected_role_or_on_any_are_sound(self):
        self.write("side.sh", "while sleep 0.5; do echo get >/dev/tcp/kv/7000; done")
        self.scenario(KV, script("side"), user(), HISTORY, faults(f'{KILL} role: "side"'))
        self.passes()
        self.scenario(KV, script("side"), user(), HISTORY,
                      faults('fault: "partition" odds_percent: 100 role: "side" peer: "user"'))
        self.assertIn("unused links between side and user", self.gap("s", seeds=1))
        self.write("side.sh", "sleep 999")
        self.scenario(KV, script("side"), user(), HISTORY,
                      faults(f'{KILL} role: "side"', 'fault: "pause" odds_percent: 1'))
        self.passes()


@slow
class Logs(Evidence):
    def test_an_empty_log_is_a_gap_only_without_another_invariant(self):
        self.write("kv.sh", f"exec >/data/out 2>&1; echo PANIC; exec {SERVER}")
        pauses = faults('fault: "pause" odds_percent: 100')
        parts = script("kv", 'setup: "echo prepared"'), user(), pauses
        self.scenario(*parts, 'options { never_logged { pattern: "PANIC" role: "kv" } }')
        self.assertIn("kv logged nothing", self.only_gap("empty_log", "kv"))
        self.assertIn("kv logged nothing", self.passes("history.model=register")["notes"])
        self.scenario(*parts, 'options { never_logged { pattern: "exited with status" } }')
        self.passes()

    def test_a_check_that_saw_no_line_counts_none(self):
        self.scenario(KV, user(), faults(), 'options { never_logged { pattern: "PANIC" } }')
        run = self.run_once("s")
        self.assertIn("the servers logged nothing", run["warnings"][0])
        counts = {check["name"]: check["evaluated"] for check in run["checks"]}
        self.assertEqual(counts["never logged: PANIC"], 0)


@slow
class Exits(Evidence):
    def worker(self, text):
        self.write("worker.sh", text)
        self.write("kv.sh", f"echo starting; sleep 4; exec {SERVER}")
        self.write("s.textproto", f"""
            protocol: "servers" {script("worker")} {script("kv")} faults {{ end_ms: 10000 }}
            options {{ check_health: true service {{ role: "worker" restart: "always" }}
                      never_logged {{ pattern: "panic" }} }}
            limits {{ settle_ms: 30000 settle_early: true }}""")

    def test_a_server_that_only_ever_fails_is_a_gap(self):
        self.worker("sleep 3; echo no broker; exit 1")
        self.assertRegex(self.only_gap("keeps_exiting", "worker"),
                         r"\(\d exits\).* no health check.* status 1 after: no broker")

    def test_one_that_fails_after_it_has_worked_is_a_finding(self):
        self.worker("sleep 4.5; echo get >/dev/tcp/kv/7000; exit 1")
        (failure,) = self.hunt(FOUND, "s", seeds=1)["failures"]
        self.assertRegex(failure["message"], "worker.* exited with status 1")

    def test_a_periodic_job_and_a_server_that_waits_by_exiting_are_sound(self):
        for text in "sleep 3", "sleep 1; echo get >/dev/tcp/kv/7000 || exit 1; sleep 999":
            self.worker(text)
            self.assertGreater(self.passes()["nodes"][0]["exits"], 1)


@slow
class Names(Evidence):
    def asking(self, commands, options=""):
        self.write("kv.sh", f"{commands}; exec {SERVER}")
        self.scenario(script("kv"), user(), HISTORY, faults(), options)

    def test_a_name_that_is_needed_is_a_gap_until_it_has_a_stand_in(self):
        commands = "for i in 1 2 3; do getent ahosts Payments.example; done"
        self.asking(commands)
        self.assertRegex(self.only_gap("unknown_host", "payments.example"), "for kv .*`alias`")
        self.assertEqual(self.evidence["unresolved_names"],
                         [{"name": "payments.example", "roles": ["kv"], "look_ups": 3}])
        self.asking(commands, 'options { service { role: "kv" alias: "payments.example" } }')
        self.assertEqual(self.passes()["unresolved_names"], [])
        self.asking("getent ahosts cache")
        self.assertIn("the name cache did not resolve", self.gap("s", seeds=1))

    def test_a_look_up_at_the_start_is_a_note_and_routine_ones_are_left_out(self):
        self.asking("getent hosts 10.9.9.9 kv localhost.localdomain; getent ahosts updates.example")
        self.assertEqual([one["name"] for one in self.passes()["unresolved_names"]],
                         ["updates.example"])
        self.assertIn("unresolved updates.example (for kv)", self.text(PASS))


@slow
class LateStart(Evidence):
    def test_a_server_that_had_not_started_makes_a_run_with_faults_inconclusive(self):
        self.write("kv.sh", f"sleep 3.5; exec {SERVER}")
        self.scenario(script("kv"), user(), HISTORY, faults(KILL))
        run = self.run_once("s", code=INCONCLUSIVE)
        self.assertIn("kv never listened on a port before the faults; give it a healthcheck",
                      run["reason"])
        self.assertEqual((run["cause"], run["role"]), ("late_setup", "kv"))

    def test_without_faults_the_finding_names_the_address(self):
        self.write("kv.sh", "sleep 999")
        self.scenario(script("kv"), user(), HISTORY, faults())
        self.assertIn("refused at 10.0.0.1:7000 (kv)", self.run_once("s", code=FOUND)["reason"])

    def test_a_server_that_served_and_does_not_come_back_is_a_finding(self):
        self.write("kv.sh", f"[ -e /data/log ] && sleep 999; exec {SERVER}")
        self.scenario(script("kv"), user(), HISTORY, faults(KILL))
        self.assertEqual(self.run_once("s", code=FOUND)["verdict"], "liveness")


class Tables:
    """DATABASE has empty, filled and drained tables. Queries are the only invariant."""

    TWICE = "SELECT id FROM charges GROUP BY id HAVING count(*) > 1"

    def querying(self, *queries):
        self.write("schema.sql", """
            CREATE TABLE charges (id int); CREATE TABLE errors (id int);
            CREATE TABLE outbox (id serial); INSERT INTO outbox VALUES (1); DELETE FROM outbox;
            CREATE TABLE users (id int); INSERT INTO users VALUES (1);""")
        listed = " ".join(f'no_rows {{ name: "q{i}" sql: "{q}" }}' for i, q in enumerate(queries))
        self.write("s.textproto", f"""
            protocol: "servers" faults {{ after_setup: true end_ms: 600 }}
            limits {{ settle_ms: 10000 settle_early: true }}
            options {{ service {{ role: "db" database: "{self.DATABASE}" schema: "schema.sql" }}
                       check_health: true {listed} }}""")

    def test_a_query_that_filters_tables_without_rows_is_a_gap(self):
        self.querying(self.TWICE)
        (gap,) = self.hunt(INCOMPLETE, "s", seeds=1)["gap_details"]
        self.assertEqual((gap["kind"], gap["subject"], gap["output"]),
                         ("empty_tables", "q0", "charges"))

    def test_a_table_that_is_meant_to_be_empty_or_was_drained_is_a_note(self):
        self.querying("SELECT * FROM errors")
        self.assertEqual(self.passes()["empty_tables"], ["errors"])
        self.querying("SELECT * FROM outbox WHERE id > 0")
        self.assertEqual(self.passes()["empty_tables"], ["outbox"])

    def test_an_empty_table_beside_a_filled_one_is_a_note(self):
        self.querying(self.TWICE, "SELECT u.id FROM users u JOIN errors e ON u.id = e.id")
        self.assertEqual(self.passes()["empty_tables"], ["charges", "errors"])


@full
@unittest.skipUnless(shutil.which("initdb") or glob.glob("/usr/lib/postgresql/*/bin/initdb"),
                     "needs the package postgresql-15")
class Postgres(Tables, Evidence):
    DATABASE = "postgres"


@full
@unittest.skipUnless(shutil.which("mariadb-install-db"), "needs the package mariadb-server")
class MariaDB(Tables, Evidence):
    DATABASE = "mariadb"
