"""Tests of `exec --suite`, and of the kinds of failure."""

import json
import os
import shutil
import signal
import time
import unittest
from xml.etree import ElementTree

from exec_test import HERE, Case
from harness import SEEDBED, full, quick, slow

NO_STALLS = ["--set", "options.supervision.stall_percent=0"]


@slow
class Kinds(Case):
    def failure(self, case):
        self.call("cc", "-g", "-pthread", "-o", "timing", HERE / "timing.c")
        return self.report("--seeds", "2000", "--shrink-time", "9m", "./timing", case, code=1)

    def test_a_race_is_a_race_however_long_its_stall_must_be(self):
        for case, milliseconds in [("at_once", 0), ("after_sleep", 30), ("with_own_timer", 20),
                                   ("to_deadlock", 15), ("to_timeout", 10)]:
            with self.subTest(case):
                found = self.failure("race_" + case)
                self.assertEqual(found["kind"], "race")
                self.assertAlmostEqual(found["shortest_stall_us"] / 1000, milliseconds, delta=2)

    @full
    def test_a_tight_timeout_is_reported_with_its_margin(self):
        for case, milliseconds in [("worker", 40), ("signal", 30), ("check", 25),
                                   ("stopwatch", 21)]:
            with self.subTest(case):
                found = self.failure("late_" + case)
                self.assertEqual(found["kind"], "tight_timeout")
                self.assertAlmostEqual(found["shortest_stall_us"] / 1000, milliseconds, delta=2)

    @quick
    def test_the_reproducer_has_the_short_stall(self):
        found = self.failure("late_worker")
        again = self.report("--replay", found["reproducer"], code=1)
        self.assertIn(f"for {found['shortest_stall_us'] / 1000:.3f} ms", again["run"]["stalls"][0])
        self.assertEqual(again["run"]["trace_hash"], found["run"]["trace_hash"])
        self.call(SEEDBED, "replay", found["reproducer"], code=1)

    def test_keep_going_shows_each_different_failure(self):
        found = self.report("--seeds", "20", "--keep-going", "bash", "-c", "exit $((RANDOM % 3))",
                            code=1)
        failures = [found, *found["other_failures"]]
        self.assertEqual(sorted(one["run"]["exit_code"] for one in failures), [1, 2])
        for one in failures:
            self.call("sh", "-c", one["repeat_seed"], code=one["run"]["exit_code"])

    def test_a_failure_without_stalls_is_neither(self):
        self.assertEqual(self.report("--seeds", "2", "false", code=1)["kind"], "no_stall")


class SuiteCase(Case):
    def suite(self, *words, code):
        tests = self.report("--suite", *words, code=code)["tests"]
        return {test["name"]: test for test in tests}

    def statuses(self, *words, code):
        tests = self.suite("--seeds", "1", *NO_STALLS, *words, code=code)
        return {name: test["status"] for name, test in tests.items()}

    def sequential_tests(self, *words):
        """The tests whose seeds would come last. Each must fail, so that it has a reproducer."""
        tests = self.suite("--seeds", "1", "--no-shrink", "--set",
                           "options.supervision.stall_percent=100", *words, code=1)
        replays = {name: self.call(SEEDBED, "replay", "--json", test["reproducer"], code=1).stdout
                   for name, test in tests.items()}
        return sorted(name for name, replay in replays.items()
                      if json.loads(replay)["probes"].get("servers.sequential_test"))


@full
class Suites(SuiteCase):
    """A script that lists and selects like GoogleTest needs no build. It runs one test at once."""

    def runner(self, **tests):
        names = "".join(f"  {name}\\n" for name in tests)
        cases = "".join(f"*=S.{name}) {line};;\n" for name, line in tests.items())
        self.write("runner", f"#!/bin/bash\ncase $1 in\n*list_tests) printf 'S.\\n{names}';;\n"
                             f"{cases}esac\n")
        (self.folder / "runner").chmod(0o755)
        return ["--suite=gtest", "--alone", "--", "./runner"]

    def test_failures_are_ranked_and_the_others_listed_apart(self):
        command = self.runner(
            good="true", rare="((RANDOM % 8))", often="((RANDOM % 2))", bad="false",
            skipped="echo '[  PASSED  ] 0 tests.'", endless="sleep 99999", floods="yes")
        tests = self.report("--seeds", "40", "--output-limit", "1m", "--junit", "r.xml", *command,
                            code=1)["tests"]
        self.assertEqual([(test["name"], test["status"]) for test in tests], [
            ("S.often", "flaky"), ("S.rare", "flaky"), ("S.bad", "always_fails"),
            ("S.floods", "inconclusive"), ("S.endless", "inconclusive"), ("S.skipped", "skipped"),
            ("S.good", "passed")])
        self.assertEqual([test["runs"] for test in tests], [40, 40, 10, 1, 10, 0, 40])
        for repeat in ("repeat_seed", "repeat_shrunk"):
            self.call("sh", "-c", tests[1][repeat], code=1)
        junit = ElementTree.parse(self.folder / "r.xml").getroot()
        self.assertEqual([junit.get(n) for n in ("tests", "failures", "errors")], ["7", "3", "2"])

    @quick
    def test_a_test_that_always_fails_is_shown_with_its_last_lines(self):
        done = self.exec("--seeds", "2", *self.runner(a="seq 30; false"), code=1)
        self.assertRegex(done.stdout, r"status 1\n +\| 21\n(.*\n){8} +\| 30\n")

    def test_looking_up_a_user_is_no_use_of_a_socket(self):
        command = self.runner(user="echo ~root; false", socket=": >/dev/tcp/127.0.0.1/9; false",
                              timer="sleep 1; false")
        self.assertEqual(self.sequential_tests(*command), ["S.user"])

    def test_seeds_go_first_to_a_test_with_a_timer(self):
        # The order also follows real time, so any four of the five with a timer may be held up.
        tests = {f"plain{n}": "echo -n p >>seen" for n in range(5)}
        tests |= {f"timer{n}": "echo -n t >>seen; sleep 1" for n in range(5)}
        self.call(SEEDBED, "exec", "--workers", "1", "--seeds", "2", "--shared-path", "seen",
                  *NO_STALLS, *self.runner(**tests))
        seen = (self.folder / "seen").read_text()
        self.assertEqual((sorted(seen[:10]), seen[10]), (sorted("pt" * 5), "t"))

    def test_shards_divide_the_tests(self):
        command = self.runner(a="true", b="true", c="true")
        shards = (self.report("--seeds", "1", "--shard", f"{k}/2", *command) for k in (1, 2))
        self.assertEqual([[test["name"] for test in shard["tests"]] for shard in shards],
                         [["S.a", "S.c"], ["S.b"]])
        self.assertEqual([name for name in os.listdir(self.temporary) if "exec" in name], [])

    def test_a_hanging_test_ends_no_other(self):
        command = self.runner(a="while :; do :; done", b="true")
        tests = self.report("--seeds", "3", "--run-timeout", "1s", *command, code=2)["tests"]
        self.assertEqual([test["status"] for test in tests], ["inconclusive", "passed"])

    def test_a_hanging_test_gives_way_when_its_share_is_used(self):
        command = self.runner(a="while :; do :; done", b="true")
        # The time grows until the second test ends within its share, however slow the machine is.
        for limit in "6s", "24s", "96s":
            done = self.call(SEEDBED, "exec", "--workers", "1", "--time", limit, "--seeds", "1",
                             *command, code=None)
            if " 1 passed" in done.stdout:
                break
        self.assertEqual(done.returncode, 2, done.stdout + done.stderr)
        self.assertRegex(done.stdout, r"(?s)Not run.*S\.a.*did not end within.* 1 passed")

    def test_an_interrupt_leaves_a_report(self):
        command = self.runner(a="echo >>seen")
        process = self.spawn("exec --workers 1 --time 9m --shared-path seen --json", *command)
        self.addCleanup(process.kill)
        seen = self.folder / "seen"
        while process.poll() is None and not (seen.exists() and seen.stat().st_size > 1):
            time.sleep(0.02)
        process.send_signal(signal.SIGINT)
        report = json.loads(process.communicate()[0])
        self.assertEqual((process.returncode, report["tests"][0]["status"]), (130, "passed"))

    def test_mistakes_are_named(self):
        for line, message in (
            ("--suite -- true", "--suite=KIND"),
            ("--suite -- true", "exec --seeds 100 -- true ARGUMENTS_FOR_ONE_TEST"),
            ("--suite=mocha -- true", "expected one of"),
            ("--suite=gtest -- true", "selects no test"),
            ("--suite --seed 1 -- true", "for one test"),
            ("--suite --stdin - -- true", "for one test"),
            ("--suite --shard 3/2 -- true", "shards count from 1"),
            ("--seeds 1 --shuffle -- true", "give --suite"),
            ("--seeds 1 --junit r.xml -- true", "give --suite"),
        ):
            self.assertIn(message, self.exec(*line.split(), code=4).stderr)
        self.assertIn("the listing failed", self.exec("--suite=gtest", "false", code=2).stdout)


@full
@unittest.skipUnless(shutil.which("go"), "needs Go")
class GoSuite(SuiteCase):
    def setUp(self):
        super().setUp()
        self.variables.pop("GOMAXPROCS", None)
        self.write("go.mod", "module shop\ngo 1.19\n")

    @slow
    def test_one_command_ranks_a_race_above_a_tight_timeout(self):
        self.write("shop_test.go", """package shop
import ("sync/atomic"; "testing"; "time")
func TestAdd(t *testing.T) {
    var count atomic.Int32
    done := make(chan bool)
    add := func() {
        for i := 0; i < 10; i++ {
            time.Sleep(time.Millisecond)
            count.Store(count.Load() + 1)
        }
        done <- true
    }
    go add()
    go add()
    if <-done && <-done && count.Load() != 20 { t.Fail() }
}
func TestQuick(t *testing.T) {
    var count atomic.Int32
    begin := time.Now()
    for i := 0; i < 20; i++ { count.Add(1) }
    if time.Since(begin) > 5*time.Millisecond { t.Fail() }
}
func TestFine(t *testing.T) {}""")
        text = self.exec("--suite", "--seeds", "30", "--shrink-time", "9m", "--set",
                         "options.supervision.stall_at=sync", "go", "test", "-vet=off", "./...",
                         code=1).stdout
        self.assertRegex(text, r"(?s)1\. shop TestAdd: race, .*shop_test.go:9.*"
                               r"2\. shop TestQuick: tight timeout of [45]\.\d+ ms.* 1 passed")
        self.call("sh", "-c", text.split("repeat: ")[1].splitlines()[0], code=1)

    def test_a_race_behind_a_tight_timeout_is_found(self):
        self.write("shop_test.go", """package shop
import ("sync/atomic"; "testing"; "time")
func TestPublish(t *testing.T) {
    var count atomic.Int32
    begin := time.Now()
    for i := 0; i < 200; i++ { count.Add(1) }
    if time.Since(begin) > 10*time.Millisecond { t.Fatal("late") }
    done := make(chan bool)
    go func() { close(done); count.Store(0) }()
    if <-done; count.Load() != 0 { t.Fatal("unpublished") }
}""")
        self.call("go", "test", "-vet=off", "-c", "-o", "t")
        words = ["--seeds", "100", "--set", "options.supervision.stall_at=sync", "./t"]
        test = self.suite(*words, code=1)["TestPublish"]
        self.assertEqual(test["runs_below_margin"], 100)
        alone = self.report("--keep-going", *words, code=1)
        for failures in (test["failures"], [alone, *alone["other_failures"]]):
            self.assertEqual({one["identity"].split()[-1]: one["kind"] for one in failures},
                             {"(shop_test.go:7)": "tight_timeout", "(shop_test.go:10)": "race"})
            for one in failures:
                self.call("sh", "-c", one["repeat_seed"], code=1)

    @slow
    def test_goroutines_timers_and_sockets_are_seen(self):
        self.write("shop_test.go", """package shop
import ("syscall"; "testing"; "time")
func TestPlain(t *testing.T) { t.Run("part", func(t *testing.T) { t.Fail() }) }
func TestGoroutine(t *testing.T) { go t.Name(); t.Fail() }
func TestSleep(t *testing.T) { time.Sleep(1); t.Fail() }
func TestTimer(t *testing.T) { time.NewTimer(time.Hour); t.Fail() }
func TestSocket(t *testing.T) { syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0); t.Fail() }
""")
        self.assertEqual(self.sequential_tests("go", "test", "-vet=off"), ["TestPlain"])

    def test_no_thread_stalls_before_the_first_test(self):
        self.write("shop_test.go", 'package shop\nimport "testing"\nfunc TestA(t *testing.T) {}')
        self.call("go", "test", "-vet=off", "-c", "-o", "t")
        for seed in range(1, 9):
            run = self.report("--seed", str(seed), "./t", "-test.run=^None$")["run"]
            self.assertEqual(run["stalls"], [])

    def test_filters_and_directories_are_honoured(self):
        (self.folder / "a b").mkdir()
        self.write("a b/data", "")
        self.write("a b/go.mod", "module other\ngo 1.19\n")
        self.write("a b/a_test.go", """package other
            import ("os"; "testing")
            func TestA(t *testing.T) {
                t.Run("good", func(t *testing.T) {
                    if _, e := os.Stat("data"); e != nil { t.Fail() }
                })
                t.Run("bad", func(t *testing.T) { t.Fail() })
            }
            func TestAB(t *testing.T) { t.Skip() }
            func TestC(t *testing.T) { t.Fail() }
            func BenchmarkA(b *testing.B) {}""")
        command = ["sh", "-c", 'cd "a b" && exec "$0" "$@"', SEEDBED, "exec", "--suite", "--json",
                   "--seeds", "1", *NO_STALLS]
        self.call("sh", "-c", 'cd "a b" && go test -vet=off -c -o binary')
        for words in (["go", "test", "-vet=off", "-run", "A/good"],
                      ["./binary", "-test.run=A/good"]):
            tests = json.loads(self.call(*command, *words).stdout)["tests"]
            self.assertEqual({test["name"]: test["status"] for test in tests},
                             {"TestA": "passed", "TestAB": "skipped"})
        self.write("broken_test.go", "package shop\nfunc")
        self.assertIn("could not be built", self.exec("--suite", "go", "test", code=4).stderr)


@full
@unittest.skipUnless(shutil.which("cargo"), "needs Cargo")
class CargoSuite(SuiteCase):
    def test_each_test_has_the_variables_of_cargo(self):
        self.write("Cargo.toml", '[package]\nname = "a"\nversion = "0.1.0"\n[lib]\npath = "a.rs"')
        self.write("a.rs", """/// ```
            /// panic!()
            /// ```
            pub fn f() {}
            mod m {
                #[test] fn good() { assert_eq!(std::env::var("CARGO_PKG_NAME").unwrap(), "a") }
                #[test] fn good_not() { panic!() }
                #[test] #[ignore] fn good_later() {}
                #[test] fn other() {}
            }""")
        (self.folder / ".cargo").mkdir()
        self.write(".cargo/config.toml", '[target.x86_64-unknown-linux-gnu]\nrunner = "env"')
        self.assertEqual(self.statuses("cargo", "t", "--offline", "good", code=1), {
            "m::good": "passed", "m::good_not": "always_fails", "m::good_later": "skipped"})
        binary = next(path for path in self.folder.glob("target/debug/deps/a-*") if not path.suffix)
        self.assertEqual(self.statuses(binary, "--skip", "good", code=0), {"m::other": "passed"})


@full
@unittest.skipUnless(os.path.exists("/usr/include/gtest/gtest.h"), "needs GoogleTest")
class GoogleTestSuite(SuiteCase):
    def test_parameterised_and_disabled_tests_are_listed(self):
        self.write("a.cc", """#include <gtest/gtest.h>
            struct P : testing::TestWithParam<int> {};
            TEST_P(P, Odd) { EXPECT_EQ(GetParam(), 1); }
            INSTANTIATE_TEST_SUITE_P(All, P, testing::Values(1, 2));
            TEST(A, DISABLED_B) {}
            TEST(A, Skips) { GTEST_SKIP(); }
            TEST(A, Other) {}""")
        self.call("c++", "a.cc", "-lgtest_main", "-lgtest", "-pthread")
        self.assertEqual(self.statuses("./a.out", "--gtest_filter=-*Other", code=1), {
            "All/P.Odd/0": "passed", "All/P.Odd/1": "always_fails", "A.DISABLED_B": "skipped",
            "A.Skips": "skipped"})
