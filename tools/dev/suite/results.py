"""Counts outcomes. It prints progress, failures and skips, and keeps everything else in a log."""

import sys
import threading
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from enum import Enum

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


@dataclass(frozen=True)
class Test:
    name: str
    group: str | None = None  # None: it always runs
    place: str = ""  # what must be built for it, such as "release/tests/raft/"


class Results:
    def __init__(self) -> None:
        (ROOT / LOG).parent.mkdir(exist_ok=True)
        self._log = (ROOT / LOG).open("w", buffering=1, errors="replace")
        self._outcomes: list[tuple[Test, Outcome]] = []
        self._counts: Counter[Outcome] = Counter()
        self._erase_line = "\r\x1b[K" if sys.stdout.isatty() else ""
        self.state = ""  # how far the present stage is

    def log(self, text: str) -> None:
        self._log.write(text.rstrip("\n") + "\n")

    def say(self, label: str, text: str) -> None:
        line = f"{label + ':':9} {text}"[:COLUMNS]
        print(self._erase_line + line, flush=True)
        self.log(line)

    def add(self, test: Test, outcome: Outcome, output: str = "") -> None:
        """For a skipped test, `output` is the reason."""
        self._outcomes.append((test, outcome))
        self._counts[outcome] += 1
        if outcome is Outcome.PASSED:
            self.log(f"passed:   {test.name}")
        elif outcome is Outcome.SKIPPED:
            self.say(outcome.value, f"{test.name}: {output}")
        else:
            self.say(outcome.value, test.name)
            if self._counts[outcome] <= FAILURES_WITH_OUTPUT:
                for line in output.splitlines()[-LINES_OF_A_FAILURE:]:
                    print(f"    {line[:COLUMNS]}", flush=True)

    def expect(self, test: Test, holds: bool, output: str = "") -> bool:
        self.add(test, Outcome.PASSED if holds else Outcome.FAILED, output)
        return holds

    def of_group(self, group: str) -> list[tuple[Test, Outcome]]:
        return [(test, outcome) for test, outcome in self._outcomes if test.group == group]

    def failures(self) -> int:
        return self._counts[Outcome.FAILED]

    @contextmanager
    def stage(self, what: str) -> Iterator[None]:
        """Shows `state` while the stage lasts, unless it is empty, and then its elapsed time."""
        began, over = time.monotonic(), threading.Event()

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
        self.say("time", f"{time.monotonic() - began:.0f} s for {what}")

    def close(self) -> None:
        self.say("log", LOG)
        line = f"{self._counts[Outcome.PASSED]} passed, {self._counts[Outcome.FAILED]} failed"
        if skipped := self._counts[Outcome.SKIPPED]:
            line += f", {skipped} skipped"
        print(line, flush=True)
