"""Tests of stalls and spin loops."""

import json
import shutil
import unittest

from exec_test import HERE, Case
from harness import SEEDBED, full, quick, slow


def option(name, value):
    return ["--set", f"options.supervision.{name}={value}"]


class WithProgram(Case):
    def setUp(self):
        super().setUp()
        self.call("cc", "-g", "-pthread", "-o", "stalls", HERE / "stalls.c")

    def stalls_of_failure(self, *words):
        return self.report("--seeds", "300", *words, code=1)["run"]["stalls"]


@slow
class Races(WithProgram):
    def test_each_kind_of_stall_finds_its_race_and_names_its_place(self):
        for kind, case, place in [
            ("memory", "memory", "in add_without_lock at stalls.c:"),
            ("memory", "processes", "in add_to_shared at stalls.c:"),
            ("sync", "sync", "in add_in_two_sections at stalls.c:"),
            ("sync", "generated", "in generated code"),
            ("calls", "calls", "before munmap in add_around_munmap at stalls.c:"),
        ]:
            with self.subTest(case):
                self.exec("--seeds", "10", *option("stall_percent", 0), "./stalls", case)
                stalls = self.stalls_of_failure(*option("stall_at", kind), "./stalls", case)
                self.assertLessEqual(len(stalls), 2)
                self.assertRegex("\n".join(stalls), place + r".*; meanwhile thread 1\S* .stalls")

    def test_one_stall_holds_all_threads_that_reach_its_place(self):
        stalls = self.stalls_of_failure(*option("stall_at", "sync"), "./stalls", "crowd")
        self.assertLessEqual(len(stalls), 3)
        self.assertRegex("\n".join(stalls), r"in pass_gate .* \d\d of them waited at the same")

    def test_threads_stall_in_a_stripped_library(self):
        self.call("cc", "-s", "-shared", "-fPIC", "-o", "librace.so", HERE / "stalls.c")
        self.call("cc", "-o", "user", "./librace.so")
        self.assertIn("in librace.so+0x", self.stalls_of_failure("./user", "memory")[-1])

    def test_a_stall_in_the_standard_library_names_the_line_of_its_caller(self):
        self.write("a.cc", """#include <atomic>
            #include <thread>
            std::atomic<int> count;
            void add() { count = count + 1; }
            int main() { std::thread other(add); add(); other.join(); return count != 2; }""")
        for level in ("-O0", "-O2"):
            self.call("c++", level, "-g", "-pthread", "a.cc")
            stalls = self.stalls_of_failure(*option("stall_at", "sync"), "./a.out")
            self.assertIn("ms in add() at a.cc:4", "\n".join(stalls))

    def write_library_race(self):
        """The race is deep in a library. A thread that has only the library's code runs on."""
        (self.folder / "vendor").mkdir()
        self.write("vendor/count.h", """#include <unistd.h>
            static int count;
            static void add(int depth) { depth ? add(depth - 1) : (void)(count = count + 1); }
            static void* idle(void* none) { for (int i = 0; i < 99; ++i) usleep(999); return 0; }
            """)
        self.write("a.c", """#include <pthread.h>
            #include "vendor/count.h"
            void* work(void* none) { add(20); return none; }
            int main(int words, char** unused) {
              pthread_t other;
              pthread_create(&other, 0, words > 1 ? idle : work, 0);
              for (int i = 0; words > 1 && i < 20; ++i) usleep(999);
              work(0);
              pthread_join(other, 0);
              return count != 2;
            }""")
        self.call("cc", "-g", "-pthread", "a.c")

    def test_a_stall_deep_in_a_library_leads_with_the_users_line(self):
        self.write_library_race()
        words = [*option("stall_at", "memory"), "./a.out"]
        self.assertRegex(self.stalls_of_failure(*words)[0],
                         r"ms in work at a.c:3 .*, and is inside add at count.h:3 ")

    def test_a_report_without_room_for_all_stalls_prefers_those_in_the_users_code(self):
        self.write_library_race()
        for seed in range(1, 20):
            words = ["--seeds", f"{seed}..{seed}", "--no-shrink", *option("stall_at", "calls"),
                     *option("max_stall_ms", 1), "./a.out", "idle"]
            stalls = self.report(*words, code=1)["run"]["stalls"]
            own = [stall for stall in stalls if " at a.c:" in stall]
            if not set(own[-10:]) <= set(stalls[-10:]):
                break
        text = self.exec(*words, code=1).stderr
        self.assertIn(f"({len(stalls) - 10} not shown", text)
        for stall in own[-10:]:
            self.assertIn(stall, text)

    def test_a_stall_keeps_its_meaning_without_the_others(self):
        for seed in range(1, 100):
            arguments = [*option("stall_at", "sync"), "sh", "-c", "./stalls locked; false"]
            whole = self.report("--seeds", f"{seed}..{seed}", "--no-shrink", "--record", "a.repro",
                                *arguments, code=1)["run"]["stalls"]
            if 5 <= len(whole) <= 15:
                break
        lines = (self.folder / "a.repro").read_text().splitlines()
        alone = []
        for kept in (line for line in lines if "thread.stall" in line):
            rest = (line for line in lines if "thread.stall" not in line or line == kept)
            self.write("b.repro", "\n".join(rest))
            alone += self.report("--replay", "b.repro", code=1)["run"]["stalls"]
        self.assertGreaterEqual(len(alone), 5)
        self.assertCountEqual([s.split(";")[0] for s in alone], [s.split(";")[0] for s in whole])

    def test_a_scenario_stalls_only_on_request_and_until_its_faults_end(self):
        self.write("a.textproto", 'protocol: "servers" role { name: "a" command: '
                   "\"sh -c 'sleep 2; ./stalls memory'\" } limits { settle_ms: 5000 }")
        hunt = [SEEDBED, "hunt", "a.textproto", "--seeds", "20", "--workers", "2", "--json"]
        stalls = [*option("stall_percent", 100), *option("stall_at", "memory")]
        early = ["--set", "faults.begin_ms=0", "--set", "faults.end_ms=1000"]
        for words in ([], stalls + early):  # nothing judges these runs, so they are inconclusive
            self.call(*hunt, *words, code=2)
        failures = json.loads(self.call(*hunt, *stalls, code=1).stdout)["failures"]
        seed = next(run["seed"] for run in failures if run["verdict"] == "violation")
        report = self.call(SEEDBED, "run", "a.textproto", "--seed", str(seed), *stalls, code=1)
        self.assertRegex(report.stdout, r"What led to it\n.* a +thread 1\S* \(stalls\) stalls")

    def test_mistaken_options_are_named(self):
        for name, value in [("stall_percent", 101), ("stall_at", "locks"), ("max_stall_ms", 0)]:
            self.assertIn(name, self.exec(*option(name, value), "true", code=4).stderr)


@slow
class Breakpoints(WithProgram):
    def test_correct_programs_compute_what_they_compute_natively(self):
        for case in ["saved_flags", "own_handler", "ignored_traps", "forks", "patches"]:
            with self.subTest(case):
                self.call("./stalls", case)
                self.exec("--seeds", "40", "./stalls", case)

    @quick
    def test_seeds_repeat_and_differ(self):
        def hashes():
            runs = (self.report("--seed", str(seed), "./stalls", "forks") for seed in range(1, 13))
            return [(run["run"]["trace_hash"], bool(run["run"]["stalls"])) for run in runs]

        first = hashes()
        self.assertEqual(first, hashes())
        self.assertEqual({has_stalls for _, has_stalls in first}, {False, True})


@full
class Spins(WithProgram):
    def test_a_loop_yields_at_the_same_point_in_every_run(self):
        for case in ["counter", "mutex", "spin_lock", "counter_and_locks", "bounded"]:
            # Only the limit shows that a loop with a bound does not end by itself.
            limit = ["--step-limit", "1s"] if case == "bounded" else []
            words = [*limit, *option("stall_percent", 0), "./stalls", case]
            with self.subTest(case):
                first = self.report(*words)
                self.assertRegex(first["run"]["stdout"], r"\Abegin\n\d{1,7}\n\Z")
                self.assertIn("were parked", first["notes"][0])
                self.assertEqual(first, self.report(*words))

    def test_a_loop_frees_its_spin_lock_wherever_it_was_parked(self):
        self.exec("--seeds", "30", *option("stall_percent", 0), "./stalls", "spin_lock")

    @quick
    def test_a_loop_that_no_thread_ends_still_hangs(self):
        done = self.exec("--step-limit", "1s", "./stalls", "endless", code=124)
        self.assertIn("hung for 1000 ms", done.stderr)


@full
@unittest.skipUnless(shutil.which("go"), "needs Go")
class GoRaces(Case):
    def test_a_goroutine_runs_while_another_is_stalled(self):
        self.write("a.go", """package main
import ("os"; "sync/atomic"; "time")
var count atomic.Int32
func add(done chan bool) {
    for i := 0; i < 10; i++ {
        time.Sleep(time.Millisecond)
        count.Store(count.Load() + 1)
    }
    done <- true
}
func main() {
    done := make(chan bool)
    go add(done)
    go add(done)
    if <-done && <-done && count.Load() != 20 { os.Exit(1) }
}""")
        self.variables.pop("GOMAXPROCS", None)
        self.call("go", "build", "-ldflags=-s", "a.go")
        stalls = self.report("--seeds", "300", "./a", code=1)["run"]["stalls"]
        self.assertIn("main.add at a.go:7", "\n".join(stalls))

    def build_test(self, text, *flags):
        self.write("go.mod", "module example.com/a\n")
        self.write("a_test.go", text)
        self.variables.pop("GOMAXPROCS", None)
        self.call("go", "test", "-c", "-vet=off", "-o", "t", *flags)

    def test_a_goroutine_of_the_runner_can_outlive_its_subtest(self):
        self.build_test("""package a
import ("runtime"; "testing"; "time")
func TestCount(t *testing.T) {
    t.Run("first", func(*testing.T) {})
    before := runtime.NumGoroutine()
    time.Sleep(200 * time.Microsecond)
    if runtime.NumGoroutine() < before { t.Fail() }
}""")
        report = self.report("--seeds", "300", "./t", code=1)
        self.assertEqual(report["kind"], "race")
        self.assertIn(" in testing.tRunner", report["run"]["stalls"][0])

    def test_a_stall_in_the_standard_library_leads_with_the_line_of_the_test(self):
        for flags in ([], ["-trimpath"]):
            self.build_test("""package a
import ("container/list"; "testing")
func TestPush(t *testing.T) {
    shared, done := list.New(), make(chan bool)
    push := func() { shared.PushBack(1); done <- true }
    go push()
    go push()
    if <-done && <-done && shared.Front().Next() == nil { t.Fail() }
}""", *flags)
            report = self.report("--seeds", "300", *option("stall_at", "memory"), "./t", code=1)
            self.assertRegex(report["run"]["stalls"][0],
                             r"ms in \S+ at a_test.go:5 .*, and is inside container/list")
