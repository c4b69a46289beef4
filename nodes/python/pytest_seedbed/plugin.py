"""What pytest loads: the options, the fixture `hunt`, and a line in the summary."""

from __future__ import annotations

import argparse
import hashlib
import os
import re
import warnings
from collections import Counter
from collections.abc import Sequence
from pathlib import Path
from typing import Literal

import pytest

from . import Hunt, Role, SeedbedWarning, programs, scenario
from .command import BadInput, Command, Failure, find_command
from .result import counts_of, failure_message, reservations_of

_PROPERTY = "seedbed: "
_NOTE = "seedbed-note"  # a property with what a passed test did not test
_MAX_FOLDER_NAME = 80
_SEED_LIMIT = 2**64


def pytest_addoption(parser: pytest.Parser) -> None:
    add = parser.getgroup("seedbed", "deterministic simulation with Seedbed").addoption
    add("--seedbed-seed", type=_seed, metavar="N", help="run only this seed, and no reproducers")
    add("--seedbed-seeds", type=_seeds, metavar="N|A..B", help="the seeds of each hunt")
    add("--seedbed-explorer", metavar="NAME", help="who chooses the runs, such as auto or uniform")
    add("--seedbed-gaps", choices=["fail", "warn"], help="what a gap in the test does")
    add("--seedbed-workers", type=_count, metavar="N", help="processes of each hunt [all cores]")
    add("--seedbed-shrink-time", type=_time, metavar="TIME", help="[30s of processor time]")
    add("--seedbed-command", metavar="PATH", help="the seedbed executable [the installed one]")


@pytest.fixture
def hunt(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Hunt:
    """Runs a scenario under Seedbed with many seeds: hunt(Role(server), Role(user, client=True))"""
    return _Hunt(request.node, tmp_path_factory)


@pytest.hookimpl(trylast=True)
def pytest_runtest_call(item: pytest.Item) -> None:
    """Runs after the test's function, unless that has raised."""
    fixture = getattr(item, "funcargs", {}).get("hunt")
    if isinstance(fixture, _Hunt) and fixture.calls == 0:
        _warn(item, "the test has the fixture `hunt` and never calls it, so no seed was run")


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    counts: Counter[str] = Counter()
    for outcome in ("passed", "failed", "xfailed", "xpassed"):
        for report in terminalreporter.stats.get(outcome, []):
            for name, value in getattr(report, "user_properties", []):
                if str(name).startswith(_PROPERTY):
                    counts[name.removeprefix(_PROPERTY)] += value
                elif name == _NOTE:
                    terminalreporter.write_line(f"Seedbed: {report.nodeid}: {value}")
    if counts:
        parts = [f"{name}: {count}" for name, count in sorted(counts.items(), reverse=True)]
        terminalreporter.write_line(f"Seedbed: {', '.join(parts)}")


class _Hunt:
    """Implements Hunt for one test."""

    def __init__(self, test: pytest.Item, temporary: pytest.TempPathFactory) -> None:
        self._test, self._temporary, self.calls = test, temporary, 0

    def __call__(
        self,
        *roles: Role,
        file: str | os.PathLike[str] | None = None,
        set: Sequence[str] = (),
        seeds: int = 100,
        explorer: str = "uniform",
        gaps: Literal["fail", "warn"] = "fail",
        max_inconclusive_percent: float = 10,
        **fields: object,
    ) -> None:
        self.calls += 1
        folder, scratch = self._test.path.parent, self._temporary.mktemp("seedbed")
        assignments = [set] if isinstance(set, str) else list(set)
        try:
            options = self._options(seeds, explorer, gaps, max_inconclusive_percent)
            if file is None:
                name = re.sub(r"\W+", "_", self._test.name.split("[")[0], flags=re.ASCII)[:80]
                path = scratch / f"{name}.json"
                stated = scenario.from_fields(roles, fields, assignments, folder, path)
            elif roles or fields:
                raise Failure("file=... is the whole scenario: change its fields with set=[...]")
            else:
                stated = scenario.from_file(file, assignments, folder)
            self._run(stated, options)
            return
        except Failure as failure:
            message = str(failure)
        pytest.fail(message, pytrace=False)

    def _run(self, stated: scenario.Scenario, options: list[str]) -> None:
        test, folder = self._test, self._test.path.parent
        path = find_command(test.config.getoption("seedbed_command"))
        classes = [node.name for node in test.listchain() if isinstance(node, pytest.Class)]
        names = [*classes, test.name]
        kept_as = ".".join(names) + (f".{self.calls}" if self.calls > 1 else "")
        kept = f"--reproducers={_kept_folder(test.path, kept_as)}"
        command = Command(path, folder, programs.environment(stated.text))
        try:
            result = command.test([*options, kept, *stated.arguments()])
        except BadInput as error:
            raise Failure(stated.explain_refusal(str(error))) from None
        test.user_properties += [(_PROPERTY + name, n) for name, n in counts_of(result).items()]
        if result["outcome"] == "pass":
            for warning in result["warnings"]:
                _warn(test, warning)
            test.user_properties += [(_NOTE, line) for line in reservations_of(result)]
            return
        file = os.path.relpath(test.path, test.config.invocation_params.dir)
        message = failure_message(result, folder, "::".join([file, *names]))
        raise Failure("\nwarning:     ".join([message, *result["warnings"]]))

    def _options(
        self, count: object, explorer: str, gaps: object, inconclusive: object
    ) -> list[str]:
        """What the test and the command line ask of `seedbed test`."""
        if type(count) is not int or not 1 <= count < 2**63:
            raise Failure(f"seeds={count!r}: expected a number of seeds, at least 1")
        if gaps not in ("fail", "warn"):
            raise Failure(f'gaps={gaps!r}: expected "fail" or "warn"')
        if not isinstance(inconclusive, (int, float)) or not 0 <= inconclusive <= 100:
            raise Failure(f"max_inconclusive_percent={inconclusive!r}: expected 0 to 100")
        option = self._test.config.getoption
        seed = option("seedbed_seed")
        seeds = range(seed, seed + 1) if seed is not None else option("seedbed_seeds")
        seeds = seeds or range(1, count + 1)
        if seed is not None:
            gaps = "warn"  # a single run may have any gap by chance
        elif gaps == "fail" and seeds.stop - seeds.start < count:
            gaps = "warn-coverage"  # the test does not promise its coverage with fewer seeds
        options = [
            f"--seeds={seeds[0]}..{seeds[-1]}" if seed is None else f"--seed={seed}",
            f"--gaps={option('seedbed_gaps') or gaps}",
            f"--max-inconclusive={float(inconclusive)}",
        ]
        if shrink_time := option("seedbed_shrink_time"):
            options.append(f"--shrink-time={shrink_time}")
        if seed is None:  # a single seed is always its ordinary run
            options.append(f"--explorer={option('seedbed_explorer') or explorer}")
        under_xdist = hasattr(self._test.config, "workerinput")
        if workers := option("seedbed_workers") or (1 if under_xdist else None):
            options.append(f"--workers={workers}")
        return options


def _kept_folder(test_file: Path, test_name: str) -> Path:
    """Relative to the test's folder. Different names give different folders, also on a file system
    that ignores letter case."""
    name = re.sub(r"[^\w.-]+", "_", test_name, flags=re.ASCII).strip("_")[:_MAX_FOLDER_NAME]
    if name != test_name.lower():
        name += "-" + hashlib.sha256(os.fsencode(test_name)).hexdigest()[:6]
    return Path("seedbed_reproducers", test_file.stem, name)


def _warn(test: pytest.Item, message: str) -> None:
    """A JUnit file has no warnings, so the message is also a property of the test."""
    test.user_properties.append(("seedbed warning", message))
    warnings.warn(SeedbedWarning(message), stacklevel=1)


def _seed(text: str) -> int:
    if re.fullmatch(r"[0-9]{1,20}|0x[0-9a-fA-F]{1,16}", text):
        seed = int(text, 16 if text.startswith("0x") else 10)
        if seed < _SEED_LIMIT:
            return seed
    raise argparse.ArgumentTypeError(f"{text!r} is no seed: expected a number such as 42 or 0x2a")


def _seeds(text: str) -> range:
    first, separator, last = text.partition("..")
    seeds = range(_seed(first), _seed(last) + 1) if separator else range(1, _count(text) + 1)
    if not seeds:
        raise argparse.ArgumentTypeError(f"the range {text} is empty")
    return seeds


def _count(text: str) -> int:
    if not re.fullmatch(r"[0-9]{1,18}", text) or int(text) == 0:
        raise argparse.ArgumentTypeError(f"expected a number of at least 1, and not {text!r}")
    return int(text)


def _time(text: str) -> str:
    if not re.fullmatch(r"[1-9][0-9]*(ms|s|m|h)", text):
        raise argparse.ArgumentTypeError(f"expected a time such as 30s or 5m, and not {text!r}")
    return text
