"""Counts outcomes. It prints progress, failures and skips, and keeps everything else in a log."""

import os
import sys
import threading
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from enum import Enum

from suite import costs
from suite.cases import Case
from suite.tree import ROOT

LOG = "build/test.log"
FAILURES_WITH_OUTPUT = 10
LINES_OF_A_FAILURE = 40
COLUMNS = 200
SECONDS_BETWEEN_PROGRESS_LINES = 60  # where the output is not a terminal


class Outcome(Enum):
    PASSED = "passed"
    FAILED = "FAILED"
    SKIPPED = "skipped"


def processor_seconds() -> float:
    """Of this process, and of the children that it has waited for."""
    return sum(os.times()[:4])


class Results:
    def __init__(self) -> None:
        (ROOT / LOG).parent.mkdir(exist_ok=True)
        self._log = (ROOT / LOG).open("w", buffering=1, errors="replace")
        self._erase_line = "\r\x1b[K" if sys.stdout.isatty() else ""
        self._outputs_shown = 0
        self.state = ""  # how far the present step is
        self.counts: Counter[Outcome] = Counter()
        self.skips: list[tuple[str, str]] = []  # each test with its reason
        self.costs: list[costs.Cost] = []

    def log(self, text: str) -> None:
        self._log.write(text.rstrip("\n") + "\n")

    def say(self, label: str, text: str) -> None:
        line = f"{label + ':':9} {text}"[:COLUMNS]
        print(self._erase_line + line, flush=True)
        self.log(line)

    def add(self, test: str, outcome: Outcome, output: str = "") -> None:
        """For a skipped test, `output` is the reason."""
        self.counts[outcome] += 1
        if outcome is Outcome.PASSED:
            self.log(f"passed:   {test}")
        elif outcome is Outcome.SKIPPED:
            self.skips.append((test, output))
            self.say(outcome.value, f"{test}: {output}")
        else:
            self.say(outcome.value, test)
            if output and self._outputs_shown < FAILURES_WITH_OUTPUT:
                self._outputs_shown += 1
                for line in output.splitlines()[-LINES_OF_A_FAILURE:]:
                    print(f"    {line[:COLUMNS]}", flush=True)

    def add_cases(self, test: str, cases: list[Case], outcome: Outcome, output: str) -> None:
        """Counts the cases of a test in its place. The other arguments are those of add()."""
        for case in cases:
            if case.reason_for_skip is not None:
                self.add(f"{test}: {case.name}", Outcome.SKIPPED, case.reason_for_skip)
            elif not case.has_failed:
                self.add(f"{test}: {case.name}", Outcome.PASSED)
        if failed := [f"{test}: {case.name}" for case in cases if case.has_failed]:
            for name in failed[:-1]:
                self.add(name, Outcome.FAILED)
            self.add(failed[-1], Outcome.FAILED, output)
        elif not cases and outcome is Outcome.PASSED:
            self.add(test, Outcome.FAILED, f"{output.rstrip()}\nthe test has reported no case")
        elif not cases or outcome is Outcome.FAILED:
            self.add(test, outcome, output)

    def expect(self, test: str, holds: bool, output: str = "") -> bool:
        self.add(test, Outcome.PASSED if holds else Outcome.FAILED, output)
        return holds

    @contextmanager
    def step(self, what: str) -> Iterator[None]:
        """Shows `state` while the step lasts, unless it is empty, and then its times."""
        began, spent, over = time.monotonic(), processor_seconds(), threading.Event()

        def show_progress() -> None:
            while not over.wait(1 if self._erase_line else SECONDS_BETWEEN_PROGRESS_LINES):
                if self.state:
                    line = f"{what}: {self.state}, {time.monotonic() - began:.0f} s"
                    print(self._erase_line + line, end="" if self._erase_line else "\n", flush=True)

        self.state = ""
        thread = threading.Thread(target=show_progress)
        thread.start()
        try:
            yield
        finally:
            over.set()
            thread.join()
        self.say("time", f"{time.monotonic() - began:.0f} s for {what} "
                         f"({processor_seconds() - spent:.0f} s of processor time)")

    def close(self) -> None:
        self.log(costs.report(self.costs))
        self.say("log", f"{LOG}, which ends with the processor time of the tests")
        line = f"{self.counts[Outcome.PASSED]} passed, {self.counts[Outcome.FAILED]} failed"
        if skipped := self.counts[Outcome.SKIPPED]:
            line += f", {skipped} skipped"
        print(line, flush=True)
