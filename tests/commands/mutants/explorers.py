#!/usr/bin/env python3
"""Measures `hunt --explorer auto` beside uniform hunting, for results/mutants.md.

    tests/commands/mutants/explorers.py SEEDBED RESULTS.jsonl [--jobs 1] [--only PREFIX] [--print]
        [--named-only] [--ranges N] [--limit SECONDS] [--rivals EXPLORER,... [--every N]]

Hunts each planted bug of reproducers.txt with both explorers, by its named check and by the checks
of clients. Each measurement is appended to RESULTS.jsonl, and one that is there is not repeated.
Prints the table and the figures in Markdown. --rivals instead hunts every Nth slow bug by its named
check, with those explorers too.
"""

import argparse
import json
import math
import statistics
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
EXPLORERS = ("uniform", "auto")
# A bug is slow if uniform hunting needs more seeds than this, by the median in medians.txt.
SLOW_SEEDS = 20
# No client can see these, whatever the faults; results/mutants.md says why.
INVISIBLE = (
    "outbox.",
    "crdt.b05-",
    "crdt.absent-is-not-zero",
    "crdt.receipt-counted-twice",
    "crdt.clock",
    "crdt.prunes-live-entries",
    "raft.rsm-b03-",
)

# The core-seconds until each range showed the bug; None if it did not within its limit.
Times = list[float | None]


@dataclass(frozen=True)
class Bug:
    mutant: str
    scenario: str
    is_slow: bool
    was_unseen: bool  # listed in unseen_by_clients.txt


@dataclass(frozen=True)
class Hunt:
    bug: Bug
    clients_only: bool
    explorer: str
    given_ranges: int = 0  # 0: depends on the bug
    given_limit: int = 0

    def key(self) -> str:
        return f"{self.bug.mutant} {'clients' if self.clients_only else 'named'} {self.explorer}"

    def urgency(self) -> int:
        """The measurements that the figures rest on come first."""
        if not self.clients_only:
            return 0 if self.bug.is_slow else 2
        if not self.bug.was_unseen:
            return 4
        return 1 if self.explorer == "auto" else 3

    def ranges(self) -> int:
        if self.given_ranges:
            return self.given_ranges
        if self.clients_only:
            return 1
        return 10 if self.bug.is_slow else 1

    def limit(self) -> int:
        """The core-seconds of one range, at most."""
        if self.given_limit:
            return self.given_limit
        if not self.clients_only:
            return 10
        return 30 if self.bug.was_unseen and not self.bug.mutant.startswith(INVISIBLE) else 1


def rows_of(name: str) -> list[list[str]]:
    lines = (HERE / name).read_text().splitlines()
    return [line.split() for line in lines if line.strip() and not line.startswith("#")]


def planted_bugs() -> list[Bug]:
    medians = {row[0]: row[4] for row in rows_of("medians.txt")}
    unseen = {row[0] for row in rows_of("unseen_by_clients.txt")}
    bugs: dict[str, Bug] = {}
    for mutant, scenario, *_ in rows_of("reproducers.txt"):
        median = medians.get(mutant, "")
        is_slow = median.isdigit() and int(median) > SLOW_SEEDS
        bugs.setdefault(mutant, Bug(mutant, scenario, is_slow, mutant in unseen))
    return list(bugs.values())


def measure(seedbed: str, hunt: Hunt) -> Times:
    command = [seedbed, "hunt", hunt.bug.scenario, "--mutant", hunt.bug.mutant, "--json"]
    command += ["--explorer", hunt.explorer, "--workers", "1", "--store", "none"]
    command += ["--detections", str(hunt.ranges()), "--time", f"{hunt.limit()}s"]
    command += ["--clients-only"] if hunt.clients_only else []
    ran = subprocess.run(command, capture_output=True, text=True, check=False)
    if "no check of it goes by what clients see" in ran.stderr:
        return []
    if ran.returncode not in (0, 1):
        raise RuntimeError(f"{' '.join(command)}: {ran.stderr}")
    times: Times = json.loads(ran.stdout)["core_seconds"]
    return times


def median_of(times: Times) -> float:
    return statistics.median(math.inf if time is None else time for time in times)


def cell(hunt: Hunt, times: Times | None) -> str:
    if times is None:
        return "-"
    if not times:
        return "no check"
    median = median_of(times)
    return f"over {hunt.limit()}" if median == math.inf else f"{median:.2g}"


def print_table(bugs: list[Bug], results: dict[str, Times], limit: int) -> None:
    print("| mutant | scenario | named check: uniform | auto | clients: uniform | auto |")
    print("|---|---|---|---|---|---|")
    for bug in bugs:
        hunts = [Hunt(bug, clients, name, given_limit=limit)
                 for clients in (False, True) for name in EXPLORERS]
        cells = " | ".join(cell(hunt, results.get(hunt.key())) for hunt in hunts)
        print(f"| {bug.mutant} | {bug.scenario} | {cells} |")


def print_figures(bugs: list[Bug], results: dict[str, Times], limit: int) -> None:
    for explorer in EXPLORERS:
        keys = [Hunt(bug, True, explorer).key() for bug in bugs if bug.was_unseen]
        unseen = [results[key] for key in keys if key in results]
        shown = sum(any(time is not None for time in times) for times in unseen)
        print(f"\n{explorer}: clients see {shown} of {len(unseen)} bugs that they had not seen")
    ratios: dict[str, float] = {}
    totals = dict.fromkeys(EXPLORERS, 0.0)
    for bug in (bug for bug in bugs if bug.is_slow):
        spent: dict[str, float] = {}
        for explorer in EXPLORERS:
            hunt = Hunt(bug, False, explorer, given_limit=limit)
            times = [hunt.limit() if time is None else time for time in results[hunt.key()]]
            spent[explorer] = statistics.mean(times)
            totals[explorer] += spent[explorer]
        ratios[bug.mutant] = spent["auto"] / spent["uniform"]
    if ratios:
        print(f"\n{len(ratios)} slow bugs, sum of the mean core-seconds: {totals}")
        mean = statistics.geometric_mean(ratios.values())
        print(f"auto over uniform, geometric mean: {mean:.2f}")
        print({mutant: round(ratio, 2) for mutant, ratio in ratios.items()})


def print_rivals(hunts: list[Hunt], explorers: list[str], results: dict[str, Times]) -> None:
    print(f"| mutant | {' | '.join(explorers)} |")
    print("|---" * (len(explorers) + 1) + "|")
    for first in range(0, len(hunts), len(explorers)):
        row = hunts[first:first + len(explorers)]
        cells = " | ".join(cell(hunt, results.get(hunt.key())) for hunt in row)
        print(f"| {row[0].bug.mutant} | {cells} |")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("seedbed")
    parser.add_argument("results", type=Path)
    parser.add_argument("--jobs", type=int, default=1)
    parser.add_argument("--only", default="", help="the mutants whose names begin with this")
    parser.add_argument("--print", action="store_true", help="only print what has been measured")
    parser.add_argument("--named-only", action="store_true", help="skip the checks of clients")
    parser.add_argument("--ranges", type=int, default=0, help="the ranges of every hunt")
    parser.add_argument("--limit", type=int, default=0, help="the core-seconds of every range")
    parser.add_argument("--rivals", default="", help="further explorers, between commas")
    parser.add_argument("--every", type=int, default=1, help="with --rivals: of the slow bugs")
    arguments = parser.parse_args()
    bugs = [bug for bug in planted_bugs() if bug.mutant.startswith(arguments.only)]
    results: dict[str, Times] = {}
    arguments.results.touch()
    for line in arguments.results.read_text().splitlines():
        results.update(json.loads(line))
    explorers = [*EXPLORERS, *filter(None, arguments.rivals.split(","))]
    if arguments.rivals:
        bugs = [bug for bug in bugs if bug.is_slow][::arguments.every]
    kinds = (False,) if arguments.named_only or arguments.rivals else (False, True)
    wanted = [Hunt(bug, only, name, arguments.ranges, arguments.limit)
              for bug in bugs for only in kinds for name in explorers]
    hunts = [hunt for hunt in wanted if hunt.key() not in results and not arguments.print]
    hunts.sort(key=Hunt.urgency)
    with ThreadPoolExecutor(arguments.jobs) as pool, arguments.results.open("a") as file:
        measured = pool.map(lambda hunt: measure(arguments.seedbed, hunt), hunts)
        for done, (hunt, times) in enumerate(zip(hunts, measured, strict=True), 1):
            results[hunt.key()] = times
            print(json.dumps({hunt.key(): times}), file=file, flush=True)
            print(f"[{done}/{len(hunts)}] {hunt.key()}: {cell(hunt, times)}", file=sys.stderr)
    if arguments.rivals:
        print_rivals(wanted, explorers, results)
        return
    print_table(bugs, results, arguments.limit)
    print_figures(bugs, results, arguments.limit)


if __name__ == "__main__":
    main()
