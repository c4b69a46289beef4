"""Tests of what stall sites cost, and of where and when there are none."""

import json
import shutil
import unittest

from exec_test import HERE, Case
from harness import IS_FULL_SUITE, SEEDBED, full, slow
from stalls_test import WithProgram, option


class Emulation(Case):
    def test_common_instructions_take_no_step_and_do_what_the_processor_does(self):
        self.call("cc", "-O1", "-mno-red-zone", "-pthread", "-D_GNU_SOURCE",
                  HERE / "instructions.c")
        native = self.call("./a.out").stdout
        stepped = set()
        for seed in range(1, 9):
            run = self.report("--seed", str(seed), *option("stall_at", "sync"), "./a.out")["run"]
            self.assertEqual(run["stdout"], native)
            stepped |= set(run["stderr"].split())
        rare = {"high_byte", "short_address", "short_push", "counted_jump", "with_carry"}
        self.assertEqual(stepped, rare)


@slow
class Scenarios(WithProgram):
    def setUp(self):
        super().setUp()
        command = "\"sh -c 'while ./stalls locked; do sleep 0.2; done'\""
        self.write("a.textproto", f"""protocol: "servers"
            role {{ name: "left" command: {command} }}
            role {{ name: "right" command: {command} }}
            faults {{ begin_ms: 1000 end_ms: 2000 }} limits {{ settle_ms: 2000 }}
            options {{ supervision {{ stall_percent: 100 stall_at: ["calls", "sync"] }} }}""")

    def stalls(self, *words):
        """The events of the stalls in a run, or in three runs of the full suite."""
        events = []
        for seed in "123" if IS_FULL_SUITE else "1":
            # Nothing judges these runs, so they are inconclusive.
            self.call(SEEDBED, "run", "a.textproto", "--seed", seed, "--trace", "a.seedtrace",
                      *words, code=2)
            lines = self.call(SEEDBED, "show", "a.seedtrace", "--all", "--json").stdout.splitlines()
            events += [json.loads(line) for line in lines if "stalls for" in line]
        return events

    def test_a_role_can_opt_out(self):
        self.assertEqual({event["node"] for event in self.stalls()}, {1, 2})
        stalls = self.stalls(*option("role_without_stalls", "left"))
        self.assertEqual({event["node"] for event in stalls}, {2})

    def test_an_unknown_role_is_an_error_that_lists_the_roles(self):
        words = option("role_without_stalls", "up")
        done = self.call(SEEDBED, "run", "a.textproto", *words, code=4)
        self.assertIn('"up" names no role: there are left, right', done.stderr)

    def test_stalls_begin_with_the_faults(self):
        self.assertGreaterEqual(min(event["time_ns"] for event in self.stalls()), 1e9)

    def test_the_default_beginning_of_the_faults_does_not_postpone_stalls(self):
        text = (self.folder / "a.textproto").read_text()
        self.write("a.textproto", text.replace("begin_ms: 1000 end_ms: 2000", "end_ms: 600"))
        self.assertLess(min(event["time_ns"] for event in self.stalls()), 400e6)


@full
@unittest.skipUnless(shutil.which("go"), "needs Go")
class GoInitialization(Case):
    def setUp(self):
        super().setUp()
        self.write("a.go", """package main
import ("os"; "sync/atomic")
var count atomic.Int32
//go:noinline
func alone() { for i := 0; i < 50; i++ { count.Add(1) } }
//go:noinline
func beside() { for i := 0; i < 50; i++ { count.Add(1) } }
//go:noinline
func later() { for i := 0; i < 50; i++ { count.Add(1) } }
func init() {
    alone()
    if len(os.Args) > 1 { go func() {}(); beside() }
}
func main() { later() }""")
        self.call("go", "build", "-ldflags=-s", "a.go")

    def stalled_functions(self, *words):
        runs = (self.report("--seed", str(seed), *option("stall_at", "sync"), *words)["run"]
                for seed in range(1, 9))
        stalls = "\n".join(stall for run in runs for stall in run["stalls"])
        return {name for name in ("alone", "beside", "later") if f"main.{name} " in stalls}

    def test_code_stalls_from_main_or_the_first_go_statement(self):
        self.assertEqual(self.stalled_functions("./a"), {"later"})
        self.assertEqual(self.stalled_functions("./a", "go") - {"later"}, {"beside"})
