"""Tests of tools/dev/blind_spots, which runs them with --test."""

import subprocess
import tempfile
import unittest
from array import array
from pathlib import Path
from unittest import mock

from mutation.command import report_bounds, report_branches, seeds_in
from mutation.limits import Limit, blocks, options_in, try_limits
from mutation.program import Baseline, Counts
from mutation.sites import Change, InstrumentedFile
from mutation.subjects import ROOT, Subject, all_subjects

SOURCE = b"""#include <cstdio>
#define CHECK(condition) (void)(condition)
constexpr bool is_small(int n) { return n < 2; }
int main() {
  int sum = 0;
  for (int n = 0; n < 4; ++n) {
    CHECK(n >= 0 && is_small(0));
    if (n > 0 && n != 2) sum += 10; else sum += 1;
    if (const int large = n / 9) sum += large;
    switch (n) {
      case 7: return 1;
      default: break;
    }
  }
  std::printf("%d at line %d", sum, __LINE__);
}
"""


class Instrumented(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.file = InstrumentedFile("a.cc", SOURCE, 0)
        subprocess.run(["g++", "-std=c++20", f"-I{ROOT}", "-xc++", "-", "-o", cls.folder / "a"],
                       input=cls.file.text, check=True)

    def output(self, **variables):
        return subprocess.check_output([self.folder / "a"], env=variables, text=True)

    def mutated(self, text, change):
        (site,) = (site for site in self.file.sites if site.text == text)
        self.assertIn(change, site.changes)
        return int(self.output(SEEDBED_MUTATION=f"{site.number} {change.value}").split()[0])

    def test_without_the_switch_results_and_line_numbers_are_unchanged(self):
        self.assertEqual(self.output(), "22 at line 15")

    def test_each_mutation_changes_only_its_site(self):
        self.assertEqual(self.mutated("sum += 10;", Change.DROPPED), 2)
        self.assertEqual(self.mutated("n != 2", Change.TRUE), 31)
        self.assertEqual(self.mutated("n > 0 && n != 2", Change.FALSE), 4)
        self.assertEqual(self.mutated("n < 4", Change.FALSE), 0)

    def test_a_comparison_that_looks_like_a_declaration_stays_the_condition(self):
        file = InstrumentedFile("b.cc", b"void f() { if (n < 0 || n > T{kMax}) return; }", 0)
        self.assertIn(b"condition(0, (n < 0 || n > T{kMax}) ? true", file.text)

    def test_assertions_and_constant_expressions_are_left_alone(self):
        self.assertFalse({3, 7} & {site.line for site in self.file.sites})

    def test_branches_that_are_never_taken_are_listed(self):
        path, zeros = self.folder / "counts", bytes(16 * len(self.file.sites))
        path.write_bytes(zeros)
        self.output(SEEDBED_SITE_COUNTS=str(path))
        baseline = Baseline({}, Counts(array("Q", path.read_bytes())), Counts(array("Q", zeros)))
        self.assertEqual(
            report_branches(Subject("a", ()), self.file.sites, [baseline], lists_each=False),
            [("a.cc:9", "never true", "const int large = n / 9"), ("a.cc:11", "never true", "7")])


class Limits(unittest.TestCase):
    def test_a_bound_is_listed_although_its_whole_condition_has_both_outcomes(self):
        source = b"void f() { if (rows >= limit || bytes >= kMax || lost > 0) return; }"
        sites = InstrumentedFile("c.cc", source, 0).sites
        counts = Counts(array("Q", [5, 1, 5, 0, 5, 1, 5, 0]))
        self.assertEqual([site.text for site in sites[1:]],
                         ["lost > 0", "rows >= limit", "bytes >= kMax"])
        self.assertEqual(list(report_bounds(sites, [Baseline({}, counts, counts)])),
                         [("c.cc:1", "never true", "bytes >= kMax")])

    def test_an_option_is_reached_only_if_a_higher_value_changes_the_run(self):
        limits = [Limit("rows", 100), Limit("bytes", 100)]
        try_limits(limits, {"rows": 9, "bytes": 80}, lambda _: False, "seed 1")
        try_limits(limits, {"rows": 2, "bytes": 50}, lambda values: "rows" in values, "seed 2")
        self.assertEqual([limit.outcome() for limit in limits],
                         [("reached", "seed 2, at 2"), ("unreached", "at 50, 80")])

    def test_one_run_clears_all_options_that_were_missed_before(self):
        limits = [Limit("rows", 100, tried={9}), Limit("bytes", 100, tried={80})]
        differs = mock.Mock(return_value=False)
        try_limits(limits, {"rows": 2, "bytes": 50}, differs, "seed 2")
        differs.assert_called_once_with({"rows": 8, "bytes": 100})

    def test_a_refused_value_is_followed_by_a_smaller_step(self):
        limit, differs = Limit("heartbeat_ms", 1000), mock.Mock(side_effect=[None, True])
        try_limits([limit], {"heartbeat_ms": 50}, differs, "seed 1")
        differs.assert_called_with({"heartbeat_ms": 51})
        self.assertTrue(limit.reached_by)

    def test_an_option_that_cannot_be_raised_is_unknown(self):
        limits = [Limit(name, 9) for name in ("unset", "highest", "refused")]
        try_limits(limits, {"highest": 9, "refused": 1},
                   lambda values: None if "refused" in values else True, "seed 1")
        self.assertEqual({limit.outcome()[0] for limit in limits}, {"unknown"})

    def test_options_are_read_from_the_component_of_the_system(self):
        reproducer = min(ROOT.glob("scenarios/regressions/cache/*.repro"))
        (scenario,) = blocks(reproducer.read_text(), "scenario")
        path, values = options_in(scenario, "cache")
        self.assertEqual(path, "component[cache].options")
        self.assertIn("lease_ms", values)
        self.assertNotIn("election_timeout_ms", values)

    def test_seeds_are_a_count_or_a_range(self):
        self.assertEqual([list(seeds_in(text)) for text in ("2", "7..8", "8..7", "x")],
                         [[1, 2], [7, 8], [], []])


class Subjects(unittest.TestCase):
    def test_a_system_has_its_own_scenarios_and_a_part_those_of_its_users(self):
        subjects = all_subjects()
        self.assertEqual(subjects["crdt_counter"].scenarios, ("crdt/everything_escrow",))
        self.assertIn("sharding/everything", subjects["parts/mover"].scenarios)

    def test_group_member_is_measured_in_the_systems_that_embed_raft(self):
        subjects = all_subjects()
        member = subjects["raft/server/group_member"]
        self.assertIn("spanner/everything", member.scenarios)
        self.assertNotIn("raft/everything", member.scenarios)
        self.assertFalse(set(member.files()) & set(subjects["raft"].files()))

    def test_checks_are_not_mutated(self):
        files = all_subjects()["raft"].files()
        self.assertIn("protocols/raft/core/election.cc", files)
        self.assertFalse([file for file in files if "/checks/" in file])


if __name__ == "__main__":
    unittest.main()
