"""Faults that wait for a cluster, and what reports say about its leaders."""

import pathlib
import re
import shutil

from compose_harness import ComposeTest
from harness import FOUND, INCOMPLETE, PASS, REFUSED, full, slow

PYTHON = "/usr/bin/python3 -S cluster.py"
LEADER = 'leader: "test -e /tmp/leads/{address}"'
CUT = 'fault: "isolate_leader" role: "db" peers: ["db", "store"] odds_percent: 100'
WAITS = "wait_for_service_ms: 20000 until_failover_ms: 60000"
HUNT = ("hunt", "s.textproto", "--workers", "1", "--store", "none")


class Cluster(ComposeTest):
    def scenario(self, mode, seconds, faults="", leader="", operations=60):
        shutil.copy(pathlib.Path(__file__).with_name("cluster.py"), self.folder)
        self.write("s.textproto", f"""
            protocol: "servers"
            role {{
              name: "db" count: 3 command: "{PYTHON} replica {{first:store}} {mode}" {leader}
              ready: "bash -c ': </dev/tcp/{{address}}/7000'"
            }}
            role {{ name: "store" command: "{PYTHON} store {seconds}" }}
            options {{ kit {{ adapter: "{PYTHON} adapter" workload: "set" role: "db" }} }}
            workload {{ operations: {operations} }}
            faults {{ {faults} }}
            """)

    def run_seed(self, code, *words, seed=1):
        report = self.seedbed(code, "run", "s.textproto", "--seed", str(seed), "--once", *words)
        return " ".join(report.split()) if isinstance(report, str) else report


class Refusals(Cluster):
    def test_a_mistake_in_a_dose_is_named(self):
        for faults, message in [
                ('dose { fault: "rolling_restart" until_failover_ms: 5 }', "cannot last until"),
                ('dose { fault: "kill" wait_for_service_ms: -1 }', "outside 0..3600000"),
                ('dose { fault: "kill" until_failover_ms: 5 for_good_percent: 9 }', "for good"),
                ('dose { fault: "kill" wait_for_service_ms: 5 at_message_percent: 9 }', "a step"),
                ('dose { fault: "partition" role: "db" peers: "stor" }', "store"),
                ('dose { fault: "kill" role: "db" peers: "store" }', "links between two roles"),
                ('long_outage { fault: "isolate_leader" role: "db" }', "`leader` command"),
                ('also: "clock"', "clocks")]:
            with self.subTest(faults):
                self.scenario("fenced", 1, faults)
                self.run_seed(REFUSED)
                self.assertIn(message, " ".join(self.log.split()))

    def test_a_built_in_system_has_no_faults_that_wait(self):
        self.seedbed(REFUSED, "run", "raft/crashes",
                     "--set", "faults.dose[crash].until_failover_ms=5")
        self.assertIn('protocol: "servers"', self.log)


@full
class Waiting(Cluster):
    def test_a_cut_outlasts_the_failover_and_the_report_counts_the_lost_writes(self):
        self.scenario("buffered", 20, f"end_ms: 2000 dose {{ {CUT} {WAITS} }}")
        result = self.run_seed(FOUND, "--json", "--record", "found.repro")
        old, new = result["leaders"]
        (lost,) = result["lost_writes"]
        self.assertGreater(new["from_ns"], 20e9)
        self.assertGreater(old["to_ns"], new["from_ns"] - 2e9)
        self.assertEqual(lost["server"], old["server"])
        self.assertGreater(lost["count"], 5)

        script = (self.folder / "found.repro").read_text().split("\nscript {")[1].split("\n}")[0]
        self.assertRegex(script, rf'target: "{old["server"]}".* lasts: "[23]\d(\.\d+)?s"')
        replayed = self.seedbed(FOUND, "replay", "found.repro", "--json")
        self.assertEqual(replayed["trace_hash"], result["trace_hash"])
        report = self.one_line(FOUND, "replay", "found.repro")
        self.assertRegex(report, rf"Lost: {lost['count']} of \d+ acknowledged writes: "
                                 rf"{lost['count']} by {old['server']} from")
        self.assertRegex(report, rf"Leaders: {old['server']} from [^;]+; {new['server']} from")

    def test_a_rolling_restart_that_never_ends_does_not_keep_a_fault_waiting(self):
        self.scenario("fenced", 1, f'end_ms: 2000 dose {{ {CUT} wait_for_service_ms: 3000 '
                      'until_failover_ms: 3000 } dose { fault: "rolling_restart" role: "db" '
                      'odds_percent: 100 }')
        file = self.folder / "s.textproto"
        # A server is ready only after its first start.
        self.write(file.name, file.read_text().replace("7000'", "7000 && mkdir /data/ready'"))
        self.assertEqual(self.run_seed(PASS, "--json")["faults"]["isolate_leader"], 1)

    def test_several_failovers_follow_each_other(self):
        self.scenario("fenced", 5, f"end_ms: 2000 dose {{ {CUT} {WAITS} slots: 2 }} dose {{ "
                      f'fault: "kill" leader: true odds_percent: 100 {WAITS} }}', LEADER)
        self.assertRegex(self.run_seed(PASS), r"failovers 3 seen; the slowest took [5-9]\.\d s")

    def test_without_a_leader_the_servers_are_struck_in_turn(self):
        self.scenario("any", 5, f"end_ms: 2000 dose {{ {CUT} {WAITS} slots: 3 }}")
        self.assertIn("struck in turn (3x)", self.run_seed(PASS, "--record", "passed.repro"))
        targets = re.findall(r'target: "(n\d)"', (self.folder / "passed.repro").read_text())
        self.assertEqual(sorted(targets), ["n1", "n2", "n3"])

    def test_a_wait_ends_at_its_limit_and_no_later_fault_waits(self):
        self.scenario("fenced", 9999, f"end_ms: 2000 dose {{ {CUT} until_failover_ms: 10000 "
                      "wait_for_service_ms: 5000 slots: 3 }", LEADER)
        report = self.run_seed(PASS)
        self.assertIn("no server took over within 10.0 s", report)
        self.assertIn("no other server ever led, not even after 10 s", report)
        self.assertLess(self.run_seed(PASS, "--json")["simulated_ns"], 30e9)

    def test_a_long_outage_can_cut_the_leader_off(self):
        self.scenario("buffered", 5, 'end_ms: 12000 begin_ms: 2000 dose { fault: "crash" slots: 0 }'
                      'long_outage { fault: "isolate_leader" role: "db" peers: ["db", "store"] '
                      "duration_ms: 9000 }", LEADER)
        self.assertRegex(self.run_seed(FOUND), r"Leaders: n\d from [^;]+; n\d from")


@slow
class Hunts(Cluster):
    @full
    def test_the_default_faults_find_a_slow_failover_and_its_reproducer_shrinks(self):
        self.scenario("buffered", 45)
        report = self.seedbed(FOUND, *HUNT, "--seeds", "3", "--fail-fast", "--record", "found",
                              "--shrink")
        self.assertRegex(" ".join(report.split()), r"Leaders( in the whole run)?: [^;]+; n\d from")
        (reproducer,) = (self.folder / "found").glob("*.repro")
        self.assertIn("isolate_leader", self.seedbed(FOUND, "replay", str(reproducer)))
        self.scenario("fenced", 45)
        self.seedbed(PASS, "regress", str(reproducer))

    @full
    def test_a_safe_cluster_passes_the_default_faults(self):
        self.scenario("fenced", 8, 'also: "clocks"')
        result = self.seedbed(PASS, *HUNT, "--seeds", "3", "--explorer", "auto", "--json")
        self.assertGreaterEqual(result["evidence"][0]["failovers"], 3)

    def test_brief_faults_at_a_named_leader_are_a_gap(self):
        self.scenario("buffered", 30, f"end_ms: 3000 begin_ms: 1500 dose {{ {CUT} }}", LEADER)
        report = self.one_line(INCOMPLETE, *HUNT, "--seeds", "1")
        self.assertIn("so no failover was tested. Let a dose last until the failover", report)

    def test_a_limit_of_zero_allows_no_failovers(self):
        self.scenario("fenced", 30)
        self.run_seed(PASS, "--set", "faults.failover_ms=0", "--record", "passed.repro")
        self.assertNotIn("until_failover_ms", (self.folder / "passed.repro").read_text())


class Copies(ComposeTest):
    def test_a_copy_of_a_ready_cluster_has_all_files_that_its_scenarios_name(self):
        for system in ("galera", "mongodb", "patroni", "rabbitmq"):
            said = self.seedbed(PASS, "init", "--template", f"servers/{system}", system)
            self.assertIn(f"seedbed hunt {system}.textproto", said)
            scenarios = list((self.folder / system).glob("*.textproto"))
            self.assertEqual(len(scenarios), 2)
            for scenario in scenarios:
                named = re.findall(rf"\b{system}/[\w.]*\w", scenario.read_text())
                self.assertTrue(named)
                for path in named:
                    self.assertTrue((self.folder / system / path).is_file(), path)

    def test_an_unknown_system_is_refused(self):
        self.seedbed(REFUSED, "init", "--template", "servers/mongo", "copy")
        self.assertIn("mongodb", self.log)
        self.assertFalse((self.folder / "copy").exists())
