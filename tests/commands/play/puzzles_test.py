"""The puzzles of `seedbed play`. solutions.json has the actions of each one's last hint."""

import collections
import json
import subprocess
import sys
import unittest
from pathlib import Path

from harness import SEEDBED, full
from player import Case, Refused

SOLUTIONS = json.loads(Path(__file__).with_name("solutions.json").read_text())
PUZZLE_ODDS = Path(__file__).resolve().parents[3] / "tools/dev/puzzle_odds"
SYSTEMS = ("raft", "commit", "calvin", "saga", "crdt")  # as the puzzles' names begin
RELEASED = {
    "raft-lost-entry", "raft-executed-twice", "raft-false-success",
    "commit-split-decision", "commit-blocked", "commit-same-name",
    "calvin-diverging-replica", "calvin-paid-twice", "calvin-lost-transaction",
    "saga-empty-compensation", "saga-late-step", "saga-past-the-pivot",
    "crdt-article-returns", "crdt-ordered-twice", "crdt-counted-twice",
}


def missing_conditions(player):
    return [one["text"] for one in player.state["puzzle"]["conditions"] if one["event"] == 0]


class Listing(Case):
    def test_learn_lists_exactly_the_puzzles_that_have_a_solution(self):
        rows = self.start("learn", "puzzles").stdout.split("\n\n")[0].splitlines()
        self.assertEqual([row.split()[0] for row in rows], list(SOLUTIONS))

    def test_the_released_puzzles_keep_their_names(self):
        self.assertEqual(RELEASED - set(SOLUTIONS), set())

    def test_hints_come_only_on_request(self):
        self.assertNotIn("Hint 1", self.start("learn", "puzzles", "raft-lost-entry").stdout)
        shown = self.start("learn", "puzzles", "raft-lost-entry", "--hints", "1").stdout
        self.assertIn("Hint 1 of", shown)
        self.assertNotIn("Hint 2", shown)

    def test_the_planted_bug_of_a_puzzle_is_fixed(self):
        with self.assertRaisesRegex(Refused, "is fixed"):
            self.play("--puzzle", "raft-lost-entry").act(0, "mutant", name="")


@full
class Solutions(Case):
    def test_each_puzzle_is_solved_by_its_actions_and_not_without_them(self):
        for name, steps in SOLUTIONS.items():
            with self.subTest(name):
                player = self.play("--puzzle", name)
                # Clients that wait leave some checks with nothing to judge.
                harmless = ["pass", "inconclusive"] if player.state["clients_wait"] else ["pass"]
                self.assertIn(player.verdict()["name"], harmless)
                self.assertEqual(player.state["puzzle"]["solved_event"], 0)
                self.assertIn(len(player.state["puzzle"]["conditions"]), (2, 3, 4))
                self.assertNotEqual(missing_conditions(player), [])
                for step in steps:
                    self.assertNotIn("event", step["action"], "a new probe changes its number")
                    player.perform(step)
                self.assertGreater(player.state["puzzle"]["solved_event"], 0)
                self.assertEqual(missing_conditions(player), [])
                self.assertNotEqual(player.state["puzzle"]["explanation"], "")
                (self.folder / "solved.repro").write_text(player.reproducer())
                correct = self.play("solved.repro")
                correct.act(0, "mutant", name="")
                self.assertIn(correct.verdict()["name"], [*harmless, "expected-weakness"])


@full
class Odds(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        table = subprocess.run([sys.executable, PUZZLE_ODDS, "--seedbed", SEEDBED],
                               stdout=subprocess.PIPE, text=True, check=True).stdout
        cls.rows = [[cell.strip(" `") for cell in line.strip("|").split("|")]
                    for line in table.splitlines()[2:]]

    def test_the_warm_ups_are_the_puzzles_that_a_blind_action_solves(self):
        self.assertEqual({name for name, mark, _, _ in self.rows if mark == "yes"},
                         {name for name, _, _, blind in self.rows if blind != "none"})

    def test_each_system_has_two_puzzles_that_at_most_one_in_20_random_actions_solves(self):
        hard = collections.Counter()
        for name, mark, share, _ in self.rows:
            if mark == "no":
                solved, tried = map(int, share.split(" of "))
                hard[name.split("-")[0]] += 20 * solved <= tried
        self.assertEqual([system for system in SYSTEMS if hard[system] < 2], [])
