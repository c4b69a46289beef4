"""One test of each command whose own folder of tests is slow to compile, for the quick suite."""

import json
import shutil

from harness import FOUND, INCONCLUSIVE, PASS, ROOT, SeedbedTest, require

BUG = "raft/crashes --mutant raft.b01-commit-old-term"


class Features(SeedbedTest):
    needs_supervisor = False

    def test_explain_writes_a_nearby_run_that_passes(self):
        self.seedbed(PASS, f"explain {BUG} --seed 14 --time 30m --passing pass.repro")
        self.assertIn("PASS", self.seedbed(PASS, "replay pass.repro"))

    def test_a_replay_stops_in_gdb_at_the_failure(self):
        require("gdb")
        self.seedbed(FOUND, f"run {BUG} --seed 14 --json --record run.repro")
        stack = self.seedbed(PASS, "replay run.repro --debug-at failure --gdb",
                             "gdb -nx -batch -ex backtrace")
        self.assertRegex(stack, r"#\d+ .*seedbed::")

    def test_options_in_json_are_those_of_their_own_component(self):
        options = {"election_timeout_ms": 200}
        components = [{"name": name, "protocol": name, "options": options}
                      for name in ("raft", "dynamo")]
        (self.folder / "two.json").write_text(json.dumps({"component": components}, indent=0))
        self.assertIn("two.json:14: unknown field 'election_", self.start("run two.json").stderr)

    def test_choose_names_an_approach(self):
        self.assertIn("raft", self.seedbed(PASS, "choose --seeds 1").lower())

    def test_an_exported_history_can_be_checked(self):
        self.seedbed(PASS, "run raft/calm --seed 1 --trace run.seedtrace")
        self.seedbed(PASS, "export run.seedtrace --to seedbed --out history")
        self.assertIn("PASS  history", self.seedbed(PASS, "check history"))

    def test_a_skeleton_earns_no_points_and_a_solution_all(self):
        self.seedbed(PASS, "learn start echo --lang python --dir .")
        self.assertEqual(self.seedbed(FOUND, "learn grade --json")["points"], 0)
        shutil.copy(ROOT / "tests/commands/learn/solutions/echo.py", self.folder / "node.py")
        self.assertEqual(self.seedbed(PASS, "learn grade --json")["points"], 100)

    def test_shards_merge_into_one_hunt(self):
        for shard in 1, 2:
            self.seedbed(PASS, f"hunt raft/calm --seeds 6 --shard {shard}/2 --store {shard}.sqlite")
        self.assertIn("6 runs", self.seedbed(PASS, "merge 1.sqlite 2.sqlite"))

    def test_raft_runs_on_real_sockets(self):
        # A machine that falls behind gets more time for the same work. A violation is final.
        for end_ms in 2000, 20000, 200000:
            ran = self.start(f"run raft/calm --real --set faults.end_ms={end_ms}")
            if ran.returncode != INCONCLUSIVE:
                break
        self.assertEqual(ran.returncode, PASS, ran.stdout + ran.stderr)
