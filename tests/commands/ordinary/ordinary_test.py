"""Protocols as users write them: with statics and globals, with crashes, and with invariants.

HABITS and LEASE name the programs habits_program and lease_program of a build.
"""

import os
from pathlib import Path

from harness import FOUND, INCONCLUSIVE, NONDETERMINISM, PASS, SeedbedTest, full, slow

HERE = Path(__file__).resolve().parent
LEASE_SCENARIO = HERE.parents[2] / "nodes/cpp/protocol/lease.textproto"
ECHO = """protocol: "habits" servers: 1 workload { kind: "counter" operations: 100 }
faults { end_ms: 3000 dose { fault: "crash" slots: 2 duration_ms { min: 10 max: 100 } } }"""


def place_of(code):
    lines = (HERE / "habits.cc").read_text().splitlines()
    return f"habits.cc:{next(i for i, line in enumerate(lines, 1) if code in line)}"


class Case(SeedbedTest):
    needs_supervisor = False
    program = os.path.abspath(os.environ["HABITS"])

    def setUp(self):
        super().setUp()
        (self.folder / "echo.textproto").write_text(ECHO)

    def hunt(self, code, habit, more=""):
        line = f"hunt echo.textproto --mutant habits.{habit} --seeds 30 --workers 1 --json {more}"
        return self.seedbed(code, line)

    def repeat(self, code, finding):
        """Runs the printed command, without the name of the program."""
        return self.seedbed(code, finding["reproduce"].split(" ", 1)[1] + " --json")


@slow
class Statics(Case):
    def test_what_a_rare_path_builds_does_no_harm(self):
        for habit in ("table", "singleton", "regex", "cache", "metrics", "replaces-global",
                      "registry", "logging"):
            with self.subTest(habit):
                self.assertEqual(self.hunt(PASS, habit)["verdicts"]["pass"], 30)

    def test_guided_hunts_do_no_harm_either(self):
        for habit in "table", "cache", "registry":
            with self.subTest(habit):
                self.assertEqual(self.hunt(PASS, habit, "--explorer mutate")["failures"], [])

    def test_a_guided_hunt_takes_no_left_state_for_a_violation(self):
        hunt = self.hunt(PASS, "sticky-flag", "--explorer mutate")
        self.assertEqual(hunt["verdicts"]["violation"], 0)
        self.assertIn("global left changed: habits::has_recovered", hunt["probes"])

    def test_a_global_that_changes_the_timing_is_named(self):
        # One seed in seven leaves the counter at a multiple of 7, which changes no timing.
        report = self.seedbed(NONDETERMINISM, "run echo.textproto --mutant habits.counter --seed 1")
        self.assertIn("the global `habits::requests_served`", report)

    def test_a_global_that_fails_a_later_run_is_named_and_is_no_violation(self):
        for habit, name in ("sticky-flag", "has_recovered"), ("boots-once", "has_booted"):
            with self.subTest(habit):
                no_faults = "--set faults={end_ms:500}" if habit == "boots-once" else ""
                hunt = self.hunt(INCONCLUSIVE, habit, no_faults)
                self.assertEqual(hunt["verdicts"]["violation"] + hunt["verdicts"]["crash"], 0)
                finding = hunt["failures"][0]
                self.assertIn(f"has left in the global `habits::{name}`", finding["message"])
                self.assertEqual(self.repeat(INCONCLUSIVE, finding)["reason"], finding["message"])

    def test_a_run_that_fails_only_after_another_one_passes_as_it_would_alone(self):
        hunt = self.hunt(INCONCLUSIVE, "sticky-flag")
        self.assertGreater(hunt["verdicts"]["pass"], 15)
        self.assertIn("global left changed: habits::has_recovered", hunt["probes"])


@slow
class Crashes(Case):
    def test_each_kind_has_its_node_and_stack_and_repeats(self):
        for habit, verdict, words, function, code in [
                ("null", "crash", "at 0x0", "read_through", "return *pointer"),
                ("null-in-handler", "crash", "handler", "read_through", "return *pointer"),
                ("null-under-lock", "crash", "at 0x0", "read_through", "return *pointer"),
                ("assert", "crash", "`!has_restarted()` failed", "Server::fail", "assert(!has"),
                ("throw", "violation", "no such session", "Server::fail", "throw std::"),
                ("recursion", "crash", "overflowed its stack", "descend", "descend(depth + 1)")]:
            with self.subTest(habit):
                # The last of several crashes in one process shows that the others did no harm.
                failures = self.hunt(FOUND, habit)["failures"]
                self.assertGreater(len(failures), 1)
                self.assertEqual({one["verdict"] for one in failures}, {verdict})
                self.assertIn(words, failures[-1]["message"])
                self.assertEqual(failures[-1]["role"], "n1")
                self.assertIn(f"habits::{function} ({place_of(code)})", failures[-1]["output"])
                again = self.repeat(FOUND, failures[-1])
                self.assertEqual((again["verdict"], again["reason"]),
                                 (verdict, failures[-1]["message"]))

    def test_the_report_has_the_stack_and_the_events_before(self):
        report = self.seedbed(
            FOUND, "run echo.textproto --mutant habits.null --seed 2 --trace t --record r")
        self.assertTrue(report.startswith("CRASH"), report)
        for part in "Where: on n1", place_of("return *pointer"), "What led to it", "START":
            self.assertIn(part, report)
        self.assertLessEqual(len(report.splitlines()), 40)
        self.assertEqual(self.seedbed(FOUND, "check t --json")["verdict"], "crash")
        self.assertEqual(self.seedbed(FOUND, "replay r --json")["verdict"], "crash")

    def shrinks_and_is_judged(self, habit, verdict):
        self.seedbed(FOUND, f"hunt echo.textproto --mutant habits.{habit} --seeds 2 --workers 1 "
                            "--record found --shrink --json")
        [kept] = (self.folder / "found").glob("*.repro")
        text = kept.read_text()
        self.assertIn(f'verdict: "{verdict}"', text)
        self.assertEqual((text.count("  fault {"), text.count("number:")), (1, 1), text)
        judged = self.start("regress found --json", code=PASS)
        self.assertIn(f"breaks {verdict} with", judged.stdout)
        self.assertIn("no longer breaks", self.seedbed(FOUND, "regress found", HABITS_FIXED="1"))

    def test_a_crash_shrinks_and_is_judged(self):
        self.shrinks_and_is_judged("assert", "crash")


@full
class EndlessLoops(Case):
    shrinks_and_is_judged = Crashes.shrinks_and_is_judged

    def test_an_endless_loop_shrinks_and_is_judged(self):
        self.shrinks_and_is_judged("spin", "hang")


@slow
class Invariants(Case):
    program = os.path.abspath(os.environ["LEASE"])

    def test_the_template_fails_its_invariant_also_in_the_trace(self):
        line = f"run {LEASE_SCENARIO} --seed 1"
        run = self.seedbed(FOUND, f"{line} --json")
        self.assertEqual(run["check"], "OneHolder")
        self.assertEqual(run["reason"].count("has inside = true"), 2)
        self.assertIn("CRASH", self.seedbed(FOUND, f"{line} --trace t"))
        self.assertEqual(self.seedbed(FOUND, "check t --json")["reason"], run["reason"])

    def test_without_crashes_it_passes(self):
        self.seedbed(PASS, f"hunt {LEASE_SCENARIO} --seeds 20 --set faults={{end_ms:10000}}")
