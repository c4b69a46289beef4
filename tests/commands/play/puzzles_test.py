"""The puzzles of `seedbed play`. solutions.json has the actions of each one's last hint."""

import json
import unittest
from pathlib import Path

from player import Case, Refused

SOLUTIONS = json.loads(Path(__file__).with_name("solutions.json").read_text())


class Listing(Case):
    def test_learn_lists_exactly_the_puzzles_that_have_a_solution(self):
        rows = self.seedbed("learn", "puzzles").stdout.split("\n\n")[0].splitlines()
        self.assertEqual([row.split()[0] for row in rows], list(SOLUTIONS))

    def test_hints_come_only_on_request(self):
        self.assertNotIn("Hint 1", self.seedbed("learn", "puzzles", "raft-lost-entry").stdout)
        shown = self.seedbed("learn", "puzzles", "raft-lost-entry", "--hints", "1").stdout
        self.assertIn("Hint 1 of", shown)
        self.assertNotIn("Hint 2", shown)

    def test_the_planted_bug_of_a_puzzle_is_fixed(self):
        with self.assertRaisesRegex(Refused, "is fixed"):
            self.play("--puzzle", "raft-lost-entry").act(0, "mutant", name="")


class Solutions(Case):
    def test_each_puzzle_is_solved_by_its_actions_and_not_without_them(self):
        for name, steps in SOLUTIONS.items():
            with self.subTest(name):
                player = self.play("--puzzle", name)
                self.assertEqual(player.verdict()["name"], "pass")
                self.assertEqual(player.state["puzzle"]["solved_event"], 0)
                for step in steps:
                    player.act(step["time_us"], **step["action"])
                self.assertGreater(player.state["puzzle"]["solved_event"], 0)
                (self.folder / "solved.repro").write_text(player.reproducer())
                correct = self.play("solved.repro")
                correct.act(0, "mutant", name="")
                self.assertIn(correct.verdict()["name"], ("pass", "expected-weakness"))


if __name__ == "__main__":
    unittest.main()
