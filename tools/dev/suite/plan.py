"""Decides which groups run, and records those that pass."""

from collections.abc import Iterator
from contextlib import contextmanager

from suite.groups import GROUPS
from suite.machine import digest_of_machine
from suite.record import Pass, Record, files_of
from suite.results import Outcome, Results, Test
from suite.tree import read_tree


class Plan:
    def __init__(self, mode: str, results: Results) -> None:
        """Prints what will run, and why. The full suite leaves nothing out."""
        self._results = results
        self._tree = None if mode == "full" else read_tree()
        self._left_out: dict[str, Pass] = {}
        self._blamed: set[str] = set()
        if self._tree is None:
            results.say("groups", "all run")
            return
        self._record = Record(mode, digest_of_machine())
        for group in GROUPS:
            files = files_of(group, self._tree)
            if earlier := self._record.find(group, files):
                self._left_out[group.name] = earlier
                results.say("left out", f"{group.name}: unchanged since it last passed")
            elif group.tests or mode != "quick":
                results.say("runs", f"{group.name}: {self._record.why_it_runs(group, files)}")

    def needs(self, group: str | None, place: str) -> bool:
        """Whether any test of the group may run in `place`."""
        return group not in self._left_out or place in self._left_out[group].skipped

    def runs(self, test: Test) -> bool:
        """A test that was skipped has not passed, so it runs even if its group is left out."""
        return (test.group not in self._left_out
                or test.name in self._left_out[test.group].skipped.get(test.place, []))

    @contextmanager
    def blaming(self, *groups: str) -> Iterator[None]:
        """A failure in the block, such as a warning, keeps all these groups from being recorded."""
        before = self._results.failures()
        yield
        if self._results.failures() > before:
            self._blamed.update(groups)

    def tell_left_out(self) -> None:
        if self._left_out:
            tests = sum(earlier.passed for earlier in self._left_out.values())
            self._results.say("left out", f"{tests} tests that passed before and are unchanged, "
                                          f"in the groups {', '.join(self._left_out)}")

    def record_passes(self) -> None:
        """Call it only after every planned test has run."""
        before, now = self._tree, read_tree()
        if before is None or now is None:
            return
        if untracked := before.untracked or now.untracked:
            self._results.say("record", f"nothing is recorded, because {untracked[0]} is untracked")
            return
        for group in GROUPS:
            files = files_of(group, before)
            outcomes = self._results.of_group(group.name)
            if not outcomes or group.name in self._blamed or files != files_of(group, now):
                continue
            passed = sum(outcome is Outcome.PASSED for _, outcome in outcomes)
            if earlier := self._left_out.get(group.name):
                passed += earlier.passed
            skipped: dict[str, list[str]] = {}
            for test, outcome in outcomes:
                if outcome is Outcome.SKIPPED:
                    skipped.setdefault(test.place, []).append(test.name)
            if all(outcome is not Outcome.FAILED for _, outcome in outcomes):
                try:
                    self._record.add(group, files, passed, skipped)
                except OSError as error:
                    self._results.say("record", f"nothing is recorded: {error}")
                    return
