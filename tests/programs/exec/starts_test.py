"""The shared starts of `exec`."""

import json
import resource
import shutil
import unittest

from exec_test import HERE, Case
from harness import SEEDBED, full, quick, slow

LONG, SHORT = "1600", "10"
SHARED = "The seeds of a group run alike"
NO_SNAPSHOT = "no snapshot could replace their start"


class Starts(Case):
    def setUp(self):
        super().setUp()
        self.call("cc", "-g", "-pthread", "-D_GNU_SOURCE", "-o", "starts", HERE / "starts.c")

    def numbers(self, seeds, *words):
        """The random numbers of the starts, and those that were drawn after the threads."""
        lines = [self.exec("--seed", str(seed), *words).stdout.split() for seed in seeds]
        return [early for early, _ in lines], [late for _, late in lines]

    def hunt(self, seeds, *words, workers=1, code=0):
        done = self.call(SEEDBED, "exec", "--json", "--workers", str(workers), "--seeds", seeds,
                         *words, code=code)
        report = json.loads(done.stdout)
        report["notes"] = "\n".join(report["notes"])
        if "built with a sanitizer" in report["notes"]:
            self.skipTest("this build has no snapshots")
        return report


@slow
class Groups(Starts):
    @quick
    def test_twenty_seeds_share_a_long_start_and_nothing_after_it(self):
        early, late = self.numbers([1, 2, 20, 21, 22], "./starts", LONG, "threads")
        self.assertEqual([early.index(number) for number in early], [0, 0, 0, 3, 3])
        self.assertEqual(len(set(late)), 5)

    def test_other_starts_are_not_shared(self):
        for words in (["./starts", SHORT, "threads"], ["./starts", LONG, "no_thread"],
                      ["./starts", LONG, "shared_memory"],
                      ["--set", "options.exec.seeds_per_start=1", "./starts", LONG, "threads"],
                      ["--shared-path", "out", "./starts", LONG, "threads"]):
            with self.subTest(words):
                self.assertEqual(len(set(self.numbers([1, 2, 3], *words)[0])), 3)
                self.assertNotIn(SHARED, self.hunt("6", *words)["notes"])

    def test_a_hunt_says_that_starts_are_shared_and_why_it_has_no_snapshot(self):
        notes = self.hunt("6", "./starts", LONG, "threads")["notes"]
        self.assertIn(SHARED, notes)
        self.assertNotIn(NO_SNAPSHOT, notes)
        self.assertIn("a program has a memfd", self.hunt("6", "./starts", LONG, "memfd")["notes"])

    def test_the_trial_of_a_start_is_neither_traced_nor_written_back(self):
        script = f"./starts {LONG} threads >out"
        done = self.exec("--seed", "2", "--strace", "--write-back", "out", "sh", "-c", script)
        self.assertEqual(done.stderr.count("execve(\"./starts\""), 1)
        expected = self.exec("--seed", "2", "sh", "-c", script + "; cat out").stdout
        self.assertEqual((self.folder / "out").read_text().split()[0], expected.split()[0])


@full
class Snapshots(Starts):
    def failing(self, seeds, mode, workers=1):
        return self.hunt(seeds, "--keep-going", "--no-shrink", "./starts", LONG, mode,
                         workers=workers, code=1)["failing_seeds"]

    def test_the_same_seeds_fail_alone_in_shards_and_with_any_workers(self):
        for mode, last in ("race", 100), ("late_dice", 30):
            with self.subTest(mode):
                # A seed that is run twice has no snapshot.
                alone = self.hunt(str(last), "--twice", "1000", "--keep-going", "--no-shrink",
                                  "./starts", LONG, mode, code=1)["failing_seeds"]
                self.assertLess(len(alone), last * 2 / 3)
                self.assertEqual(self.failing(str(last), mode), alone)
                self.assertEqual(self.failing(f"4..{last}", mode, workers=3),
                                 [seed for seed in alone if seed >= 4])

    def test_a_race_after_a_shared_start_shrinks_and_replays(self):
        report = self.hunt("2..400", "--record", "r.repro", "./starts", LONG, "race", code=1)
        self.assertIn("in add_without_lock", "\n".join(report["run"]["stalls"]))
        replayed = self.report("--replay", "r.repro", code=1)
        self.assertEqual(replayed["run"]["trace_hash"], report["run"]["trace_hash"])

    def test_a_hunt_pays_for_few_starts(self):
        def processor_time(*words):
            before = resource.getrusage(resource.RUSAGE_CHILDREN)
            self.hunt("20", *words, "./starts", "10000", "threads")
            after = resource.getrusage(resource.RUSAGE_CHILDREN)
            return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime

        self.assertLess(2 * processor_time(),
                        processor_time("--set", "options.exec.seeds_per_start=1"))

    def test_memory_that_a_fork_must_not_inherit_is_no_obstacle(self):
        report = self.hunt("8", "--keep-going", "--no-shrink", "./starts", LONG, "marks", code=1)
        self.assertEqual(report["failing_seeds"], list(range(1, 9)))

    @unittest.skipUnless(shutil.which("node"), "needs Node.js")
    def test_node_js_continues_from_snapshots(self):
        self.write("s.textproto", """protocol: "servers"
            role { name: "server" command: "node server.js" }
            options { check_health: true }
            faults { begin_ms: 500 end_ms: 800 } expect { gap: "no_fault" }""")
        self.write("server.js", "setInterval(() => console.log(Array(999).fill({}).length), 500)")
        done = self.call(SEEDBED, "hunt", "s.textproto", "--explorer", "auto", "--seeds", "5",
                         "--workers", "1", "--store", "none")
        output = " ".join(done.stdout.split())
        if "built with a sanitizer" not in output:
            self.assertNotIn(NO_SNAPSHOT, output)
