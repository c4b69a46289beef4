"""The benchmark of programs, the cost of connections, and limits of the address space."""

import os
import pathlib
import subprocess
import sys

from harness import SEEDBED, SeedbedTest, full, run, slow

BENCH = pathlib.Path(__file__).resolve().parents[3] / "tools/dev/exec_bench"
# A test binary of Go, as far as the benchmark can tell. Its tests pass only when they are isolated.
BINARY = """#!/bin/sh
[ "$1" = -test.list ] && exec printf 'TestOne\\nTestTwo\\nok\\n'
[ "$2" = '^TestOne$' ] && [ "$(id -u)" != 0 ] && [ "$(grep -c : /proc/net/dev)" = 1 ]
"""
LIST = """
[[suite]]
name = "listed"
binary = "./binary"
framework = "go"
[[suite]]
name = "unreliable"
commands = ["false"]
flaky = true
"""


class Case(SeedbedTest):
    def setUp(self):
        super().setUp()
        self.folder.chmod(0o755)

    def rows(self, *words, status=0):
        ran = run(status, sys.executable, "-B", BENCH, *words)
        return [[text.strip(" `") for text in line.split("|")[1:-1]]
                for line in ran.stdout.splitlines() if "`" in line and line.startswith("|")]


@slow
class Tables(Case):
    def test_a_baseline_is_stopped_at_the_limit_and_the_time_of_its_child_counts(self):
        endless = self.write("endless", "#!/bin/sh\nyes & wait\n", mode=0o755)
        [row] = self.rows("programs", SEEDBED, endless, "--only", "urgent", "--limit", "1")
        self.assertEqual((row[0], row[4], row[6]), ("urgent_byte", "no end", "pass"))
        self.assertGreater(float(row[3]), 0.9)

    def test_a_wrong_verdict_fails_the_benchmark(self):
        [row] = self.rows("programs", "/bin/false", "/bin/true", "--only", "urgent", status=1)
        self.assertEqual(row[6], "**fail**, not pass")

    def test_outside_tests_are_listed_and_run_without_privileges(self):
        own_user = [] if os.geteuid() == 0 else ["--map-current-user"]
        probe = ["unshare", *own_user, "--net", "--pid", "--fork", "--mount-proc", "true"]
        if subprocess.run(probe, check=False).returncode != 0:
            self.skipTest("namespaces are refused")
        self.write("binary", BINARY, mode=0o755)
        one, two, flaky = self.rows("tests", SEEDBED, self.write("list.toml", LIST, mode=0o755))
        self.assertEqual([(row[1], row[3]) for row in (one, two)],
                         [("TestOne", "pass"), ("TestTwo", "fail")])
        self.assertEqual((flaky[3], flaky[5]), ("1", "native"))
        self.assertGreater(float(flaky[4]), float(flaky[2]))


@full
class Growth(Case):
    def test_ten_times_the_connections_cost_at_most_fifteen_times_as_much(self):
        rows = self.rows("programs", SEEDBED, "/bin/true", "--rounds", "1",
                         "--only", "connections_(epoll|nodes)_3000?$")
        ratios = {row[0]: float(row[4]) for row in rows if len(row) == 5}
        self.assertEqual(len(ratios), 2)
        self.assertLess(max(ratios.values()), 15, ratios)


@full
class AddressSpace(Case):
    def ending(self, mib, *words):
        ran = run(None, "prlimit", f"--as={mib << 20}", SEEDBED, *words, stderr=subprocess.STDOUT)
        if ran.returncode != 0:
            self.assertEqual(ran.returncode, 2, f"{mib} MiB: {ran.stdout}")
            self.assertIn("out of memory", " ".join(ran.stdout.split()))
        return ran.returncode

    def test_a_run_passes_or_is_out_of_memory_at_every_limit(self):
        scenario = [str(BENCH.parents[2] / "scenarios/raft/crashes.textproto"),
                    "--set", "workload.operations=2000"]
        for words in (["run", *scenario, "--seed", "1"],
                      ["hunt", *scenario, "--seeds", "1", "--store", "none", "--gaps", "warn"]):
            # The search ends where the heap has least room.
            fails, passes = 1024, 2048
            while passes - fails > 1:
                middle = (fails + passes) // 2
                fails, passes = (middle, passes) if self.ending(middle, *words) else (fails, middle)
            # With 4 GiB more, the arena would just fit.
            self.assertEqual(self.ending(passes + 4090, *words), 0)
