"""A fault that cannot strike is a gap, and a check that cannot fail is an error."""

import json
import pathlib
import shutil
import subprocess

from gaps_test import JUDGE, Case
from harness import FOUND, INCOMPLETE, PASS, PYTHON, REFUSED, full, quick, require, slow

NODES = pathlib.Path(__file__).resolve().parents[3] / "nodes"
FEW = ("--workers=1", "--twice=0")
PAUSE = "fault: 'pause' duration_ms { min: 10 max: 10 }"
OLD = "earlier_command: 'sleep 98'"
EARLIER = "start_version: 'earlier'"


class Idle(Case):
    def scenario(self, *doses, role="", faults="end_ms: 2000", more=JUDGE):
        """The scenario s, whose servers sleep. Each dose is certain unless it says otherwise."""
        listed = " ".join(
            f"dose {{ {dose} {'' if 'odds' in dose else 'odds_percent: 100'} }}" for dose in doses
        )
        self.write(
            "s.textproto",
            f"""protocol: "servers" role {{ name: "s" command: "sleep 99" {role} }}
            faults {{ {faults} {listed} }} {more}""",
        )

    def only_gap(self, fault, *words, seeds=1):
        result = self.hunt(INCOMPLETE, "s", seeds=seeds)
        (gap,) = result["gap_details"]
        self.assertEqual((gap["kind"], gap["subject"]), ("no_fault", fault))
        for word in words:
            self.assertIn(word, result["missing"][0])


@slow
class Doses(Idle):
    def test_each_obstacle_is_one_gap_that_is_printed_before_the_first_run(self):
        alone = "options { never_logged { pattern: 'x' } check_health: true }"
        for fault, dose, word, others in (
            ("bit_rot", "", "bounds { disks_lost: 1 }", {}),
            ("wiped_disk", "", "disks_lost", {}),
            ("crash", "", "servers_down is 0", {"faults": "end_ms: 900 bounds {servers_down: 0}"}),
            ("rolling_restart", "", "3 servers",
             {"role": "count: 3", "faults": "end_ms: 900 bounds { servers_down: 1 }"}),
            ("kill", "for_good_percent: 100", "lost for good", {}),
            ("clock_freeze", "", "clock_error_ms: 100",
             {"faults": "end_ms: 900 bounds { clock_error_ms: 5 }"}),
            ("partition", "", "two sides", {"more": alone}),
            ("client_crash", "", "has none", {"more": alone}),
            ("ring_partition", "", "three servers", {"role": "count: 2"}),
            ("isolate_leader", "", "`leader` command", {}),
            ("upgrade", "", "earlier_command", {"more": JUDGE + EARLIER}),
            ("upgrade", "", "start_version", {"role": OLD}),
            ("downgrade", "", "goes_back",
             {"role": OLD, "faults": "end_ms: 900 bounds { goes_back: false }"}),
            ("crash", "", "end at 400 ms", {"faults": "end_ms: 400"}),
            ("crash", "odds_percent: 0", "odds_percent is 0", {}),
            ("link_delay", "magnitude {}", "magnitude is 0", {}),
            ("partition", "duration_ms {}", "duration_ms", {}),
            ("memory_limit", "", "report none", {}),
        ):
            with self.subTest(f"{fault} {word}"):
                self.scenario(f"fault: '{fault}' {dose}", **others)
                self.only_gap(fault, word)
                self.assertIn(f"warning: s.textproto: the fault {fault} cannot strike", self.log)

    def test_a_second_version_needs_an_upgrade(self):
        self.scenario(PAUSE, role=OLD, more=JUDGE + EARLIER)
        self.only_gap("upgrade", "start_version and no dose of upgrade")
        self.scenario(PAUSE, role=OLD)
        self.only_gap("upgrade", "no earlier_command ever runs")

    def test_a_rate_of_built_in_clients_needs_them(self):
        self.scenario(PAUSE, faults="end_ms: 900 rate { fault: 'lost_answer' permille { max: 9 } }")
        self.only_gap("lost_answer", "built-in clients")

    def test_what_can_strike_or_is_left_out_on_purpose_is_no_gap(self):
        rot = "fault: 'bit_rot'"
        seldom = "draw { percent: 2 field: 'faults.bounds.disks_lost' value: '1' }"
        for dose, others in (
            (rot, {"faults": "end_ms: 2000 bounds { disks_lost: 1 }"}),
            (rot + " slots: 0", {}),
            (rot + " odds_percent: 0", {}),
            (rot, {"more": JUDGE + "expect { gap: 'no_fault:bit_rot' }"}),
            (rot, {"more": JUDGE + seldom}),
            ("fault: 'partition'", {}),
            ("fault: 'ring_partition'", {"role": "count: 3"}),
            ("fault: 'crash' duration_ms {}", {}),
            ("fault: 'upgrade'", {"role": OLD, "more": JUDGE + EARLIER}),
            ("fault: 'upgrade' slots: 0", {"role": OLD, "more": JUDGE + EARLIER}),
            ("fault: 'downgrade'", {"role": OLD}),
            (PAUSE, {"role": OLD, "more": JUDGE + EARLIER + " swarm: true"}),
        ):
            with self.subTest(f"{dose} {others}"):
                self.scenario(PAUSE, dose, **others)
                self.hunt(PASS, "s", seeds=1)
                self.assertNotIn("cannot strike", self.log)

    def test_a_variant_that_cannot_strike_is_found(self):
        variants = "draw { variant {} variant { set: 'faults.dose[bit_rot].slots=1' } }"
        self.scenario(PAUSE, more=JUDGE + variants)
        self.only_gap("bit_rot")

    @quick
    def test_all_verbs_agree_and_none_advises_more_seeds(self):
        self.scenario("fault: 'bit_rot'")
        self.only_gap("bit_rot", seeds=20)
        self.assertNotIn("more seeds", self.seedbed(INCOMPLETE, "hunt", "s.textproto", "--seeds=1",
                                                    "--store=none", *FEW))
        (warning,) = self.run_once("s")["warnings"]
        self.assertIn("disks_lost", warning)
        test = ("test", "s.textproto", "--seeds=1", "--json", *FEW)
        self.assertEqual(self.seedbed(INCOMPLETE, *test)["gaps"], [warning])
        self.assertIn("cannot strike", self.log)
        for shard in "12":
            self.seedbed(PASS, "hunt", "s.textproto", "--seeds=2", f"--shard={shard}/2",
                         f"--store={shard}.sqlite", *FEW)
        (merged,) = self.seedbed(INCOMPLETE, "merge", "1.sqlite", "2.sqlite", "--json")["missing"]
        self.assertIn(warning, merged)
        self.scenario("fault: 'bit_rot'", PAUSE)
        self.seedbed(PASS, *test, "--optional-fault=bit_rot")

    def test_a_bug_is_still_found(self):
        self.hunt(FOUND, "kv", "faults.dose[bit_rot].slots=1", "disk.lose_unsynced_percent=100")


@slow
class Commands(Idle):
    FAILS = "fault: 'command' command: 'sh absent.sh'"

    def test_a_command_that_never_succeeds_is_named_with_its_output(self):
        self.write("fails.sh", "echo no such member; exit 3")
        self.scenario("fault: 'command' command: 'sh fails.sh'")
        self.only_gap("command", "`sh fails.sh` never succeeded", "status 3", "no such member")
        self.assertIn("never succeeded", self.run_once("s")["warnings"][0])
        self.hunt(PASS, "s", "expect.gap=no_fault:command", seeds=1)

    def test_one_success_is_enough(self):
        self.scenario("fault: 'command' slots: 4 command: 'mkdir /data/once'")
        self.hunt(PASS, "s", seeds=1)

    def test_a_failure_during_another_fault_counts_only_if_it_repeats(self):
        self.scenario(
            "fault: 'command' command: 'sh -c \"sleep 1; false\"'",
            "fault: 'partition' duration_ms { min: 5000 max: 5000 }",
            faults="end_ms: 1000",
            more=JUDGE.replace("2000", "8000"),
        )
        self.hunt(PASS, "s", seeds=1)
        self.only_gap("command", seeds=3)

    def test_a_leader_command_that_never_succeeds_is_a_gap_for_the_faults_that_need_it(self):
        typo = "count: 2 leader: 'ls /data/lgo'"
        for doses in ([], [PAUSE]):
            self.scenario("fault: 'crash' leader: true", *doses, role=typo)
            self.only_gap("crash", "leader command `ls /data/lgo`", "status 2", "No such file")
        self.scenario(PAUSE, role=typo)
        self.hunt(PASS, "s", seeds=1)
        self.scenario("fault: 'crash' leader: true", role="count: 2 leader: 'test {name} = n2'")
        self.hunt(PASS, "s", "expect.gap=no_failover", seeds=1)


@slow
class ComposeFiles(Case):
    SERVICE = "services:\n  app:\n    command: sleep 99\n"

    def test_a_misspelt_or_misplaced_key_is_refused(self):
        meant = "did you mean 'x-seedbed'"
        for text, message in (
            *((f"{key}: {{clients: {{}}}}", meant)
              for key in ("x-seedbd", "x-Seedbed", "x_seedbed", "seedbed", "x-seed-bed")),
            ("    x-seebded: {ready: 'true'}", meant),
            ("  x-seedbed: {command: 'true'}", "this is no service"),
            ("    x-seedbed: {faults: {end_ms: 900}}", "belongs in the top-level"),
            ("    x-seedbed: {clients: {user: 'true'}}", "belongs in the top-level"),
            ("    x-seedbed: {http: {model: set}}", "belongs in the top-level"),
            ("    healthcheck: {x-seedbed: {ready: 'true'}}", "only at the top level"),
            ("volumes: {data: {x-seedbed: {images: true}}}", "only at the top level"),
        ):
            with self.subTest(text):
                self.write("compose.yaml", self.SERVICE + text)
                self.seedbed(REFUSED, "compose", "compose.yaml")
                self.assertIn("compose.yaml:4: ", self.log)
                self.assertIn(message, self.log)

    def test_other_extensions_stay_legal(self):
        self.write("compose.yaml", self.SERVICE + "  seedbed: {command: sleep 99}\n"
                   "x-seeder: &seeder {image: a}\nx-seedbed-faults: {}\nx-testbed: {}\n"
                   "x-common: {x-seedbed: {ready: 'true'}}")
        self.seedbed(PASS, "compose", "compose.yaml")

    def test_a_default_fault_is_no_gap_unless_no_fault_is_left(self):
        hunt = ("hunt", "compose.yaml", "--seeds=2", "--set=expect.gap=only_health", *FEW)
        self.write("compose.yaml", self.SERVICE)
        self.seedbed(PASS, *hunt, "--store=s.sqlite")
        self.assertNotIn("cannot strike", self.log)
        self.seedbed(PASS, "merge", "s.sqlite")
        self.seedbed(INCOMPLETE, *hunt, "--store=none", "--set=faults.end_ms=400")
        self.write("compose.yaml", self.SERVICE + "x-seedbed: {faults: {dose: {fault: partition}}}")
        self.assertRegex(self.seedbed(INCOMPLETE, *hunt, "--store=none"), r"two\s+sides")


@slow
class Checkers(Idle):
    def check(self, code, **fields):
        self.write("report.json", json.dumps({"findings": [], "checked": {"a": 1}, **fields}))
        self.scenario(more=JUDGE + "checker { command: 'sh -c \"cat >&2; cat report.json\"' }")
        return self.run_once("s", code=code)

    def test_a_failure_in_unknown_fields_is_refused(self):
        result = self.check(FOUND, valid=False, errors=["c2.1"], version=2)
        self.assertIn("may report a failure: `errors`, `valid`. Failures belong in `findings`",
                      result["reason"])
        for fields in ({"stale": [1]}, {"result": {"ok": False}}):
            with self.subTest(fields):
                self.assertIn("may report a failure", self.check(FOUND, **fields)["reason"])

    def test_harmless_fields_are_accepted(self):
        self.check(PASS, valid=True, errors=[], failures=0, version=2, note="fine",
                   counts={"ok": 3, "fail": 1}, details={"keys": ["a"], "debug": False})


class Clients(Case):
    def run_client(self, code, command):
        self.write("s.textproto", f"""protocol: "servers" role {{ name: "s" command: "sleep 99" }}
            role {{ name: "user" client: true command: "{command}" }}
            workload {{ operations: 1 final_operations: 1 }} faults {{ end_ms: 600 }}
            limits {{ progress_ms: 2000 settle_ms: 0 }}""")
        return self.run_once("s", code=code).get("reason")


@slow
class PythonClients(Clients):
    def turn(self, code, statement, modules="sys", options=""):
        self.write("c.py", f"""
            import {modules}
            import seedbed_client as sim
            def fail(*_): assert 1 > 2, "an expectation"
            async def fail_later(): fail()
            async def forget(): asyncio.create_task(fail_later()); await asyncio.sleep(0.01)
            for turn in sim.turns():
                sim.always(True, "runs")
                {statement}""")
        return self.run_client(code, f"{PYTHON} {options} c.py")

    def test_a_condition_that_is_true_by_accident_ends_the_client(self):
        for condition, remedy in (
            ("(turn.number >= 0, 'lost')", "remove the parentheses"),
            ("({}.get(1), 'lost')", "remove the parentheses"),
            ("(turn.number < 0, f'lost {turn}')", "holds a False"),
            ("[x > 0 for x in (1, 0)]", "use all() or any()"),
            ("{x: x > 0 for x in (1, 0)}", "use all() or any()"),
            ("zip([], [])", "use all() or any()"),
            ("ValueError", "call it"),
            ("str(False)", "spells false"),
        ):
            with self.subTest(condition):
                reason = self.turn(FOUND, f"sim.always({condition}, 'holds')")
                self.assertIn("c.py:9: always(condition, name, details) got a", reason)
                self.assertIn(remedy, reason)
        mock = "sim.always(unittest.mock.NonCallableMock(), 'holds')"
        self.assertIn("real object", self.turn(FOUND, mock, "unittest.mock"))

    def test_a_value_may_stand_for_not_empty(self):
        values = "[0], [True], 'text', (0, 'a row'.upper()), {'id': 1, 'gone': False}, sys.stdin"
        self.turn(PASS, f"for value in {values}: sim.always(value, 'holds')")

    def test_a_failed_assert_in_a_forgotten_future_or_task_ends_the_client(self):
        pool = "with concurrent.futures.ThreadPoolExecutor() as pool: pool.submit(fail)"
        self.assertIn("an expectation", self.turn(FOUND, pool, "concurrent.futures"))
        self.turn(PASS, pool + ".exception()", "concurrent.futures")
        self.assertIn("an expectation", self.turn(FOUND, "asyncio.run(forget())", "asyncio"))

    def test_asserts_that_python_removes_are_refused(self):
        self.assertIn("removes the `assert` statements", self.turn(FOUND, "fail()", options="-O"))


@full
class JavaScriptClients(Clients):
    def turn(self, code, statement):
        require("node")
        shutil.copy(NODES / "javascript/seedbed.js", self.folder)
        self.write("c.js", f"""const n = new (require("./seedbed.js").Node)();
            n.onTurn(() => {{ n.always(true, "runs"); {statement}; }}); n.run();""")
        return self.run_client(code, "env -u NODE_EXTRA_CA_CERTS node c.js")

    def test_a_check_that_cannot_fail_ends_the_client(self):
        for statement, message in (
            ("n.always([1, 0].map((x) => x > 0), 'holds')", "use every() or some()"),
            ("n.always([].values(), 'holds')", "generator or iterator"),
            ("console.assert(1 > 2, 'an expectation')", "failed: an expectation"),
        ):
            with self.subTest(statement):
                self.assertIn(message, self.turn(FOUND, statement))
        self.turn(PASS, "n.always('ab'.match(/b/), 'holds'); console.assert(true)")


@full
class JavaClients(Clients):
    def test_a_failed_assertion_in_a_thread_ends_the_client(self):
        require("javac")
        self.write("Main.java", """
            class Main {
              public static void main(String[] words) {
                Node node = new Node();
                node.onTurn(turn -> {
                  node.always(true, "runs");
                  new Thread(() -> { throw new AssertionError("an expectation"); }).start();
                  turn.end();
                });
                node.run();
              }
            }""")
        javac = ["javac", "-J-XX:TieredStopAtLevel=1", "-d", "."]
        subprocess.run([*javac, NODES / "java/Node.java", "Main.java"], cwd=self.folder, check=True)
        java = "java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -cp . Main"
        self.assertIn("an expectation", self.run_client(FOUND, java))
