"""The protocol `servers`, as a user meets it on the command line."""

import json
import pathlib
import re
import shutil
import subprocess

from harness import SeedbedTest, full, slow

IDLE = 'role { name: "s" command: "sleep 1000" }\n'
SHORT = "limits { progress_ms: 2000 settle_ms: 0 }\n"
# A client whose only work is to let the run be judged.
JUDGE = 'role { name: "judge" client: true command: "sh judge.sh" }\n'
JUDGE_SCRIPT = (
    """echo '{"type": "assert", "kind": "always", "name": "runs", "holds": true}' """
    '>>"$SEEDBED_RECORDS"\n'
)
PYTHON_CLIENT = 'role { name: "c" client: true command: "/usr/bin/python3 -S client.py" }\n'


def one_fault(name, at_ms=3000, more=""):
    """The fault begins at that time, and lasts 100 ms."""
    return (
        f"faults {{ begin_ms: {at_ms} end_ms: {at_ms + 1000} dose {{ fault: '{name}' "
        f"odds_percent: 100 duration_ms {{ min: 100 max: 100 }} {more} }} }}\n"
    )


def listings(page):
    """The scenarios and programs that a page of docs/ shows, in order."""
    text = pathlib.Path(__file__).parents[3].joinpath("docs", page).read_text()
    return re.findall(r"(?s)```(?:textproto|python|yaml)\n(.*?)```", text)


class Case(SeedbedTest):
    def setUp(self):
        super().setUp()
        self.write("judge.sh", JUDGE_SCRIPT)

    def run_scenario(self, scenario, *words):
        self.write("s.textproto", 'protocol: "servers"\n' + scenario)
        return self.start("run", "s.textproto", "--seed", "1", *words)

    def verdict(self, scenario, expected, reason=""):
        """Runs the scenario, and keeps its result and its log."""
        ran = self.run_scenario(scenario, "--json", "--set", "options.show_stderr=true")
        self.assertTrue(ran.stdout.startswith("{"), ran.stderr)
        self.result, self.log = json.loads(ran.stdout), ran.stderr
        self.assertEqual(self.result["verdict"], expected, ran.stdout + ran.stderr)
        self.assertIn(reason, self.result.get("reason") or "")

    def times(self, text):
        """The virtual times of the log's lines that contain `text`."""
        return [float(line.split()[0]) for line in self.log.splitlines() if text in line]


@slow
class Nodes(Case):
    def test_placeholders_are_filled_in_commands_variables_and_files(self):
        (self.folder / "conf.in").write_bytes("{{{role}}}\r\n{number}\r\n".encode("utf-16"))
        self.write("s.sh", 'echo "$* $PEERS" $(cat /data/a/b.conf /data/c) "$(hostname)"\n')
        self.verdict(
            """role { name: "db" count: 3 command: "sh s.sh {others|{name}| } {first:judge}"
                      env: "PEERS={peers|{name}={address}:1}"
                      file { path: "a/b.conf" text: "{directory} " }
                      file { path: "c" template: "conf.in" } }""" + JUDGE + SHORT, "pass")
        self.assertIn(
            "n2  n1 n3 10.0.0.4 n1=10.0.0.1:1,n2=10.0.0.2:1,n3=10.0.0.3:1 /data {db} 2 n2\n",
            self.log)

    def test_clients_and_faults_wait_for_the_set_up(self):
        self.write("judge.sh", "echo client starts\n" + JUDGE_SCRIPT)
        self.verdict(
            """role { name: "s" count: 2 setup: "echo prepares" ready: "test -e /tmp/{name}.up"
                      command: "sh -c 'sleep {number}; touch /tmp/{name}.up; exec sleep 1000'" }
               setup: "sh -c 'echo joins; sleep 2'"
               faults { begin_ms: 0 end_ms: 8000
                        dose { fault: "crash" slots: 12 odds_percent: 100
                               duration_ms { min: 10 max: 10 } } }""" + JUDGE + SHORT, "pass")
        self.assertEqual(len(self.times("prepares")), 2)
        (joins,) = self.times("joins")
        self.assertGreater(joins, 2)
        self.assertGreaterEqual(self.times("client starts")[0], joins + 2)
        self.assertGreaterEqual(min(self.times("crash begins")), joins + 2)

    def test_a_server_that_never_gets_ready_is_a_finding(self):
        self.verdict(
            """role { name: "s" command: "sleep 1000" ready: "sh -c 'echo refused; exit 2'" }
               faults { end_ms: 4000 }""" + JUDGE, "violation",
            "never got ready: `sh -c 'echo refused; exit 2'` exited with status 2; its last lines: "
            "refused")

    def test_a_set_up_command_that_fails_is_a_finding(self):
        self.verdict(IDLE + JUDGE + 'setup: "false"', "violation", "`false` exited with status 1")

    def test_a_daemon_counts_as_running_until_its_last_process_ends(self):
        self.write("daemon.sh", "(sleep 2; echo gives up; exit 3) >&2 &\n")
        self.verdict('role { name: "s" command: "sh daemon.sh" }' + JUDGE, "violation",
                     "exited with status 3; its last lines: gives up")

    def test_a_server_that_fails_is_started_again_only_on_request(self):
        server = """role { name: "s" command: "sh -c 'echo starts; sleep 1; kill -SEGV $$'" }
                    faults { end_ms: 3000 }""" + JUDGE + SHORT
        self.verdict(server, "violation", "was killed by signal 11")
        self.verdict("options { restart_on_exit: true }" + server, "pass")
        self.assertGreater(len(self.times("starts")), 1)

    def test_a_server_may_stop_after_a_disk_error(self):
        self.write("s.sh", "while echo x >>/data/f && sync /data/f; do sleep .1; done; exit 1\n")
        self.verdict('role { name: "s" command: "sh s.sh" } disk { sync_error_ppm: 200000 }'
                     "faults { end_ms: 3000 }" + JUDGE + SHORT, "pass")
        self.assertGreater(self.result["probes"]["servers.fail_stop"], 0)

    def test_files_survive_a_power_cut_and_are_written_again_on_an_empty_disk(self):
        server = """role { name: "s" command: "cat /data/f" file { path: "f" text: "present" }
                           setup: "echo prepares" }
                    disk { lose_unsynced_percent: 100 }""" + JUDGE + SHORT
        self.verdict(server + one_fault("crash"), "pass")
        self.assertEqual((len(self.times("prepares")), len(self.times("present"))), (1, 2))
        wipe = one_fault("wiped_disk").replace("faults {", "faults { bounds { disks_lost: 1 }")
        self.verdict(server + wipe, "pass")
        self.assertEqual((len(self.times("prepares")), len(self.times("present"))), (2, 2))

    def test_upgrades_and_downgrades_change_the_command(self):
        server = 'role { name: "s" command: "echo v2" earlier_command: "echo v1" }' + JUDGE + SHORT
        self.verdict(server + 'start_version: "earlier"' + one_fault("upgrade"), "pass")
        self.assertEqual(re.findall(r"n1  (v\d)", self.log), ["v1", "v2"])
        self.verdict(server + one_fault("downgrade"), "pass")
        self.assertEqual(re.findall(r"n1  (v\d)", self.log), ["v2", "v1"])


class Clients(Case):
    def test_a_shell_script_takes_turns(self):
        self.write("client.sh", r"""
            record() { echo "$1" >>"$SEEDBED_RECORDS"; }
            while record '{"type": "turn"}' && read -r number phase seed; do
              echo "$phase turn"
              record "{\"type\": \"invoke\", \"id\": $number, \"f\": \"write\", \"value\": $seed}"
              record "{\"type\": \"ok\", \"id\": $number}"
            done
            echo ends""")
        self.verdict(IDLE + 'role { name: "c" client: true command: "sh client.sh" } history {}'
                     "workload { operations: 5 final_operations: 2 }", "pass")
        self.assertEqual([len(self.times(text)) for text in ("normal turn", "final turn", "ends")],
                         [5, 2, 1])

    def test_a_client_may_loop_without_turns(self):
        self.write("client.py", """
            import time, seedbed_client as sim
            while True:
                sim.invoke("write", 1).ok()
                time.sleep(0.5)""")
        self.verdict(IDLE + PYTHON_CLIENT + "history {} faults { end_ms: 4000 }" + SHORT, "pass")
        self.assertGreater(self.result["operations"]["ok"], 8)

    def test_an_exception_makes_an_operation_unknown_unless_it_is_a_mistake(self):
        self.write("client.py", """
            import seedbed_client as sim
            with sim.invoke("write", 1):
                raise TimeoutError("no answer")
            with sim.invoke("write", 2) as operation:
                operation.fail("refused")
            with sim.invoke("read") as operation:
                operation.ok(1)
            sim.always(sim.addresses("s") == ["10.0.0.1"] and sim.names("c") == [sim.name], "roles")
            with sim.invoke("read"):
                undefined""")
        self.verdict(IDLE + PYTHON_CLIENT + "history {}", "violation", "NameError")
        self.assertEqual([self.result["operations"][key] for key in ("ok", "fail", "info")],
                         [1, 1, 2])

    def test_a_malformed_record_is_a_finding(self):
        self.write("judge.sh", 'echo hello >>"$SEEDBED_RECORDS"')
        self.verdict(IDLE + JUDGE, "violation", "which is no JSON object")


@slow
class Refusals(Case):
    def test_mistakes_are_named_before_any_run(self):
        def role(fields):
            return f'role {{ name: "s" {fields} }}'

        for scenario, message in [
            (role('command: "echo {port}"'), "'{port}' is no placeholder"),
            (role('command: "echo {name"'), "has no closing brace: write {{ and }}"),
            (role('command: "echo }"'), "has no opening brace"),
            (role('command: "echo {peers:db}"'), "names no role: there are s"),
            (role('command: "echo {others|{x}}"'), "'{x}' is no placeholder"),
            (role('command: "true" env: "X"'), "write NAME=VALUE"),
            (role('command: "true" file { path: "../x" }'), "within the data directory"),
            (role('command: "true" file { path: "x" template: "gone" }'), "there is no file gone"),
            (role('command: "no-such-db" package: "db-server"'),
             "no-such-db is not installed: the role s needs the package db-server"),
            (role('command: "true" ready: "no-such-cli"'), "no program no-such-cli"),
            (IDLE + "real_time: true", "only under the supervisor"),
            ('command: "true"', "has no built-in workload"),
            (IDLE + "history {} options { lost_writes { fault: 'crash' } }", "before_ms"),
            (IDLE + "history {} options { lost_writes { fault: 'crush' before_ms: 1 } }", "crush"),
        ]:
            with self.subTest(scenario):
                ran = self.run_scenario(scenario)
                self.assertEqual((ran.returncode, ran.stdout), (4, ""))
                self.assertIn(message, ran.stderr)


@slow
class Losses(Case):
    """A client makes up a history around a crash, which begins between 3 s and 4 s."""

    def history(self, steps, expected, reason="", fault="crash", role="s"):
        self.write("client.py", f"""
            import time, seedbed_client as sim
            begin = time.monotonic()
            for seconds, function, value in {steps}:
                time.sleep(max(0, begin + seconds - time.monotonic()))
                sim.invoke(function, None if function == "read" else value).ok(value)""")
        self.verdict(
            f"options {{ lost_writes {{ fault: '{fault}' role: '{role}' before_ms: 2000 }} }}"
            + IDLE + PYTHON_CLIENT + one_fault("crash") + "history { model: 'cas-register' }",
            expected, reason)

    LOST = ((0, "write", 1), (2.5, "write", 2), (2.6, "read", 2), (5, "read", 1))

    def test_a_write_that_is_lost_around_the_fault_is_the_weakness(self):
        self.history(self.LOST, "expected-weakness", "around a crash")

    def test_a_history_without_a_loss_passes(self):
        self.history([(2.5, "write", 2), (5, "read", 2)], "pass")

    def test_another_fault_or_another_role_explains_nothing(self):
        self.history(self.LOST, "violation", fault="partition")
        self.history(self.LOST, "violation", role="c")

    def test_an_older_or_a_later_write_must_not_be_lost(self):
        unexplained = "does not explain that"
        self.history([(0, "write", 1), (0.5, "write", 2), (5, "read", 1)], "violation", unexplained)
        self.history([(0, "write", 1), (5, "write", 2), (6, "read", 1)], "violation", unexplained)

    def test_a_stale_read_before_the_fault_is_a_violation(self):
        self.history([(0, "write", 1), (2.5, "write", 2), (2.6, "read", 1)], "violation",
                     "no fault that may lose writes had begun")

    def test_an_invented_value_is_a_violation_also_during_the_fault(self):
        self.history([(2.5, "write", 2), (5, "read", 9)], "violation")
        self.write("client.py", """
            import time, seedbed_client as sim
            sim.invoke("write", 1).ok()
            time.sleep(4.5)
            sim.invoke("read").ok(9)""")
        self.verdict("options { lost_writes { fault: 'crash' before_ms: 0 after_ms: 5000 } }"
                     + IDLE + PYTHON_CLIENT + one_fault("crash") + "history {}",
                     "violation", "saw a value that no client had written")


@slow
class Records(Case):
    """The server breaks an assertion when it starts for the second time."""

    SCENARIO = ('role { name: "s" count: 2 command: "sh s.sh" file { path: "f" text: "{name}" } }'
                + JUDGE + SHORT + one_fault("kill", more="slots: 3"))

    def setUp(self):
        super().setUp()
        self.write("s.sh", "if test -e /data/lock; then echo the lock is stale; exit 1; fi\n"
                           "touch /data/lock; echo serves; exec sleep 1000\n")

    def test_a_report_shows_the_logs_beside_the_faults(self):
        report = self.run_scenario(self.SCENARIO, "--keep-files", "kept", "--details").stdout
        logs = report[report.index("What the nodes logged"):]
        self.assertRegex(logs, r"(?s)serves.*3\.\d+ s +== kill begins.*n\d +the lock is stale")
        self.assertEqual([path.read_text() for path in self.folder.glob("kept/n2/**/f")], ["n2"])

    def test_a_reproducer_shrinks_replays_and_notices_another_program(self):
        self.run_scenario(self.SCENARIO, "--record", "whole.repro")
        self.start("shrink", "whole.repro", "--out", "small.repro", "--time", "1h")
        small = (self.folder / "small.repro").read_text()
        self.assertEqual(small.count("  fault {"), 1, small)
        self.assertRegex(small, r'project { name: "s.sh" digest: "\w{12}" }')
        replayed = self.start("replay", "small.repro").stdout
        self.assertIn("the same run, event by event", replayed)
        self.assertNotIn("changed", replayed)
        self.write("s.sh", "exec sleep 1000\n")
        self.assertIn("have changed: s.sh", self.start("replay", "small.repro").stdout)

    def test_a_hunt_continues_from_its_store_until_the_program_changes(self):
        self.write("s.sh", "exec sleep 1000\n")
        self.write("s.textproto", 'protocol: "servers"\n' + self.SCENARIO)

        def hunt(*words):
            ran = self.start("hunt", "s.textproto", "--seeds", "1..3", "--workers", "1", *words)
            self.assertEqual(ran.returncode, 0, ran.stdout + ran.stderr)
            return ran.stdout

        first = hunt("--store", "hunts.db")
        self.assertNotIn("earlier hunts have run", first)
        self.assertIn("earlier hunts have run", hunt("--store", "hunts.db"))
        self.write("s.sh", "exec sleep 2000\n")
        self.assertNotIn("earlier hunts have run", hunt("--store", "hunts.db"))
        self.assertIn("has met at most", hunt("--extremes").lower())

    @full
    def test_the_guide_to_outside_services_finds_and_fixes_a_double_charge(self):
        shop, buyer, compose, _, payments, hosts, fix, *_ = listings("guide/outside_services.md")
        self.write("shop.py", shop)
        self.write("buyer.py", buyer)
        self.write("fake_payments.py", payments)
        self.write("compose.yaml", compose + hosts)
        ran = self.start("hunt", "compose.yaml", "--seeds", "10", "--fail-fast", "--workers", "1",
                         "--twice", "0")
        self.assertIn("never logged: charged twice: ", ran.stdout, ran.stderr)
        self.write("shop.py", shop.replace("    for _ in", fix + "    for _ in"))
        seed = re.search(r"seed (\d+)", ran.stdout)[1]
        ran = self.start("run", "compose.yaml", "--seed", seed)
        self.assertEqual(ran.returncode, 0, ran.stdout + ran.stderr)


@full
class Etcd(Case):
    def setUp(self):
        super().setUp()
        if not shutil.which("etcd"):
            self.skipTest("needs the package etcd-server")

    def expect_passes_twice(self, scenario, seeds):
        for seed in seeds:
            ran = self.start("run", scenario, "--seed", str(seed), "--twice", "--json")
            self.assertEqual(ran.returncode, 0, ran.stdout + ran.stderr)
            result = json.loads(ran.stdout)
            self.assertEqual(result["verdict"], "pass")
            self.assertGreater(result["operations"]["ok"], 10)

    def test_three_members_pass_and_repeat(self):
        self.expect_passes_twice("servers/etcd", [1, 2])

    def test_one_member_passes_and_repeats(self):
        self.expect_passes_twice("servers/etcd_single", [1])

    def test_the_guide_passes(self):
        has_client = subprocess.run(["/usr/bin/python3", "-c", "import etcd3"], check=False,
                                    capture_output=True).returncode == 0
        if not (has_client and shutil.which("etcdctl")):
            self.skipTest("needs the packages etcd-client and python3-etcd3")
        with_kit, adapter = listings("guide/real_servers.md")
        own, client = listings("reference/libraries/server_clients.md")
        self.write("adapter.py", adapter)
        self.write("user.py", client)
        for scenario in with_kit, with_kit.partition("options {")[0] + own:
            self.write("etcd.textproto", scenario)
            ran = self.start("run", "etcd.textproto", "--seed", "1")
            self.assertEqual(ran.returncode, 0, ran.stdout + ran.stderr)
