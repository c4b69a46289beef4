"""Aimed doses and the faults of applications, through the command line."""

import json
import pathlib
import re
import textwrap

from harness import FOUND, INCONCLUSIVE, PASS, REFUSED, SeedbedTest, full, quick, slow

SCENARIOS = pathlib.Path(__file__).resolve().parents[3] / "scenarios"
IDLE = """
    services:
      api: {command: sleep 999, scale: 3}
      cache: {command: sleep 999}
      db: {command: sleep 999, scale: 2}
    """
TILL = """
    import socket
    listener, charges = socket.create_server(("", 80)), 0
    while True:
        with listener.accept()[0] as connection:
            if connection.recv(99):
                charges += 1
                print("charged", charges)
                connection.sendall(b"%d" % charges)
    """
CUSTOMER = """
    import socket, sys, time
    time.sleep(1.2)
    while True:
        try:
            with socket.create_connection(("till", 80), timeout=float(sys.argv[1])) as connection:
                connection.sendall(b"charge")
                sys.exit(None if connection.recv(99) == b"1" else "charged twice")
        except OSError as error:
            print("retries after", type(error).__name__)
    """


class Case(SeedbedTest):
    def project(self, services, *doses, faults="begin_ms: 1000, end_ms: 4000", more=""):
        listed = ", ".join(f"{{odds_percent: 100, {dose}}}" for dose in doses)
        self.write("compose.yaml", textwrap.dedent(services) +
                   f"x-seedbed:\n  faults: {{{faults}, dose: [{listed}]}}\n  {more}\n")

    def run_project(self, code, *words):
        return self.one_line(code, "run", "compose.yaml", "--seed", "1",
                             "--set", "options.show_stderr=true", *words)

    def struck(self, fault):
        return re.findall(rf"== +{fault} begins: ([^,\n]*)", self.log)

    def time_of(self, text):
        return float(re.search(rf"^ *([\d.]+) .*{re.escape(text)}", self.log, re.MULTILINE)[1])

    def assert_in_order(self, *texts, within=None):
        super().assert_in_order(*texts, within=re.sub(" +", " ", within or self.log))


@slow
class Aim(Case):
    """The roles are api (n1 to n3), cache (n4) and db (n5, n6)."""

    @quick
    def test_a_dose_strikes_only_its_role_and_the_links_to_its_peer(self):
        self.project(IDLE, "fault: pause, role: db, slots: 12, duration_ms: 1",
                     "fault: partition, role: api, peer: db, slots: 12",
                     "fault: link_delay, role: cache, slots: 2",
                     "fault: clog, role: db, peer: db, slots: 12",
                     "fault: power_loss, role: api")
        self.run_project(PASS)
        self.assertEqual(set(self.struck("pause")), {"n5", "n6"})
        self.assertGreater(len(set(self.struck("partition"))), 2)
        for sides in self.struck("partition"):
            self.assertRegex(sides, r"^(n[123] )+\| n5 n6$")
        self.assertEqual(set(self.struck("link_delay")), {"n4 <-> n1 n2 n3 n5 n6"})
        self.assertEqual(set(self.struck("clog")), {"n5 <-> n6", "n6 <-> n5"})
        self.assertEqual(self.struck("power_loss"), ["n1 n2 n3"])

    def test_a_hunt_keeps_to_the_role(self):
        self.project("""
            services:
              fragile: {command: sh -c 'mkdir /data/lock && exec sleep 999'}
              sturdy: {command: sleep 999}
            """, "fault: kill, role: sturdy, slots: 3")
        self.seedbed(PASS, "hunt", "compose.yaml", "--seeds", "12", "--workers", "1",
                     "--twice", "0", "--store", "none", "--set=expect.gap=only_health")

    def test_an_impossible_aim_is_refused_with_its_line(self):
        for dose, message in {
            "fault: kill, role: dbs": "did you mean 'db'",
            "fault: clog, role: db, peer: cach": "did you mean 'cache'",
            "fault: kill, role: db, peer: api": "kill does not strike the links",
            "fault: kill, role: user": "kill strikes only servers",
            "fault: client_crash, role: db": "strikes only clients",
            "fault: zone_partition, role: db": "a zone, not a role",
            "fault: ring_partition, role: db": "needs three nodes",
            "fault: partition, peer: db": "name the role at the other end",
            "fault: partition, role: cache, peer: cache": "cache has one node",
            "fault: kill, leader: true": "a `leader` command",
            "fault: power_loss, leader: true": "cannot be aimed at the leader",
            "fault: command": "say in `command`",
            "fault: command, command: '{nowhere}'": "is no placeholder",
            "fault: kill, command: env": "only the fault",
            "fault: lost_reply, for_good_percent: 5": "cannot last for good",
            "fault: lost_reply, magnitude: 1001": "0 to 1000",
        }.items():
            with self.subTest(dose):
                self.project(IDLE, dose, more="clients: {user: env}")
                self.run_project(REFUSED)
                self.assertRegex(self.log, rf"compose\.yaml:7\b.*{re.escape(message)}")

    def test_built_in_protocols_know_their_leader_but_no_faults_of_applications(self):
        calm = "run", str(SCENARIOS / "raft/calm.textproto"), "--seed", "1", "--json", "--set"
        self.seedbed(REFUSED, *calm, "faults.dose[graceful_stop].slots=1")
        self.assertIn("needs 'protocol: \"servers\"'", self.log)
        result = self.one_line(PASS, *calm, "faults.dose[kill].leader=true",
                               "--set", "faults.dose[kill].odds_percent=100")
        self.assertEqual(json.loads(result)["faults"]["kill"], 1)

    def test_faults_follow_the_leader(self):
        self.write("node.sh", """
            [ "$1" = n2 ] && touch /data/leads && sleep 5 && rm /data/leads
            [ "$1" = n3 ] && sleep 5 && touch /data/leads
            exec sleep 999
            """)
        self.project("""
            services:
              db: {scale: 3, x-seedbed: {command: "sh node.sh {name}", leader: test -e /data/leads}}
            """, "fault: pause, leader: true, slots: 12, duration_ms: 1",
                     "fault: isolate_leader, slots: 12", faults="end_ms: 10000")
        self.run_project(PASS)
        self.assertRegex("".join(self.struck("pause")), "^(n2)+(n3)+$")
        self.assertEqual(set(self.struck("isolate_leader")), {"n2 | n1 n3", "n3 | n1 n2"})


class LostReply(Case):
    def shop(self, timeout):
        self.write("till.py", TILL)
        self.write("customer.py", CUSTOMER)
        # Each slot lasts until the faults end, and one of them begins before the request.
        self.project("services: {till: {command: /usr/bin/python3 -S till.py}}\n",
                     "fault: lost_reply, role: customer, peer: till, slots: 5, magnitude: 1000, "
                     "duration_ms: 9000", faults="begin_ms: 100, end_ms: 2000",
                     more=f"clients: {{customer: /usr/bin/python3 -S customer.py {timeout}}}")

    def test_the_request_takes_effect_and_the_caller_times_out(self):
        self.shop(0.5)
        self.assertIn("charged twice", self.run_project(FOUND))
        self.assert_in_order("lost_reply begins", "charged 1", "after TimeoutError", "charged 2")

    def test_a_patient_caller_is_reset_and_the_failure_is_replayed(self):
        self.shop(99)
        self.run_project(FOUND, "--record", "twice.repro")
        self.assert_in_order("charged 1", "lost_reply ends", "after ConnectionResetError")
        self.assertIn("charged twice", self.one_line(FOUND, "replay", "twice.repro"))
        self.run_project(INCONCLUSIVE, "--set", "faults.dose[0].magnitude=0")  # nothing judges it
        self.assertNotIn("charged 2", self.log)


@slow
class Stops(Case):
    def stop(self, trap, keys, *words, end_ms=9000):
        self.write("app.sh", f"trap '{trap}' USR1 TERM; echo serves\n"
                   "while :; do sleep 9 & wait; done")
        self.project(f"services: {{app: {{command: sh app.sh, {keys}}}}}\n",
                     "fault: graceful_stop, duration_ms: 700",
                     faults=f"begin_ms: 1000, end_ms: {end_ms}")
        self.run_project(PASS, *words)

    @quick
    def test_a_server_gets_its_signal_and_time_to_drain(self):
        self.stop("sleep 0.4; echo drained; exit 3", "stop_signal: SIGUSR1, restart: always",
                  end_ms=60000)
        self.assert_in_order("serves", "gets signal 10, and has", "drained",
                             "exited with status 3", "graceful_stop ends", "serves")
        self.assertEqual(self.log.count("serves"), 2)
        self.assertAlmostEqual(self.time_of("stop ends") - self.time_of("stop begins"), 1.1,
                               delta=0.1)

    def test_a_server_that_does_not_stop_is_killed_after_its_grace_period(self):
        self.stop("", "stop_grace_period: 1s500ms")
        self.assert_in_order("gets signal 15", "is killed", "serves")
        self.assertAlmostEqual(self.time_of("is killed") - self.time_of("gets signal"), 1.5,
                               delta=0.01)

    def test_a_stop_outlasts_the_faults_but_not_the_run(self):
        self.stop("", "stop_grace_period: 1h", "--set", "limits.settle_early=false", end_ms=1001)
        self.assert_in_order("because the faults end", "is killed", "serves")

    def test_a_rolling_restart_waits_until_each_node_is_ready(self):
        self.write("app.sh", "trap 'rm /data/up' TERM; sleep 2; touch /data/up; echo serves\n"
                   "sleep 999 & wait")
        self.project("""
            services:
              api: {command: sh app.sh, scale: 3, healthcheck: {test: test -e /data/up}}
              db: {command: sleep 999}
            """, "fault: rolling_restart, role: api, duration_ms: 100",
                     faults="begin_ms: 1000, end_ms: 90000")
        self.run_project(PASS)
        self.assert_in_order("rolling_restart begins: n1 n2 n3", "n1 (the program gets",
                             "n1 serves", "n2 (the program gets", "n2 serves",
                             "n3 (the program gets", "rolling_restart ends", "n3 serves")
        self.assertEqual(self.log.count("gets signal"), 3)

    def test_a_bad_signal_or_period_is_refused(self):
        for key in ("stop_signal: SIGNONE", "stop_signal: 65", "stop_grace_period: 10",
                    "stop_grace_period: s", "stop_grace_period: 1.2.3s", "stop_grace_period: 25h"):
            with self.subTest(key):
                self.write("compose.yaml", f"services:\n  a:\n    command: env\n    {key}\n")
                self.run_project(REFUSED)
                self.assertRegex(self.log, r"stop_signal: .* no signal|compose\.yaml:4\b.* no dur")


@slow
class Commands(Case):
    SERVICES = """
        services:
          api: {command: sleep 999}
          db: {command: sleep 999, healthcheck: {test: "! cat /data/broken"}}
        """

    def test_a_command_runs_on_its_node_and_is_part_of_the_reproducer(self):
        command = "sh -c 'echo by {name} >/data/broken'"
        self.project(self.SERVICES, f'fault: command, role: db, command: "{command}"',
                     more="limits: {settle_ms: 1500}")
        self.assertIn("by n2", self.run_project(FOUND, "--record", "broken.repro"))
        self.assertIn("by n2", self.one_line(FOUND, "replay", "broken.repro"))
        self.seedbed(PASS, "shrink", "broken.repro", "--out", "small.repro", "--workers", "1",
                     "--time", "1h")
        self.assertIn(">/data/broken", self.one_line(PASS, "explain small.repro --time 1h"))

    @quick
    def test_a_command_that_fails_or_hangs_is_reported(self):
        self.project(self.SERVICES, "fault: command, command: test -e /data/nothing")
        self.assertIn("`test -e /data/nothing` exited with status 1", self.run_project(PASS))
        self.project(self.SERVICES, "fault: command, command: sleep 999",
                     more="limits: {settle_early: false}")
        self.assertIn("`sleep 999` did not end", self.run_project(PASS))


class Setup(Case):
    def test_faults_strike_the_setup_only_on_request(self):
        services = """
            services:
              app: {command: sleep 999, x-seedbed: {setup: ["sh -c 'mkdir%s /data/x && sleep 3'"]}}
            """
        for option, during, code in (("", "false", PASS), ("", "true", FOUND),
                                     (" -p", "true", PASS)):
            with self.subTest(option + during):
                self.project(services % option, "fault: kill",
                             faults=f"end_ms: 2000, during_setup: {during}")
                self.run_project(code)
                self.assertEqual(self.time_of("kill begins") < 3, during == "true")


@full
class Example(Case):
    def test_each_fault_fires_in_the_scenario_that_shows_it(self):
        faults = "lost_reply", "graceful_stop", "rolling_restart", "command"
        certain = [f"--set=faults.dose[{fault}].odds_percent=100" for fault in faults]
        result = self.one_line(PASS, "run", str(SCENARIOS / "servers/example_operations.textproto"),
                               "--seed", "1", "--json", *certain)
        for fault in faults:
            self.assertGreater(json.loads(result)["faults"][fault], 0, fault)
        result = self.one_line(PASS, "run", str(SCENARIOS / "servers/example_http.textproto"),
                               "--seed", "1", "--json")
        self.assertGreater(json.loads(result)["faults"]["http_error"], 0)
