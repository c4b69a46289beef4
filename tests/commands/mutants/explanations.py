#!/usr/bin/env python3
"""Measures `seedbed explain` on failing seeds that were not shrunk.

    tests/commands/mutants/explanations.py SEEDBED [--count 100] [--skip 0]

Takes planted bugs from reproducers.txt, one system after the other, and records the run of each
pinned seed. Every claim of the explanation is then checked with `replay` of an edited reproducer.
Prints a line for each seed, and the tables of results/explanations.md.
"""

import argparse
import itertools
import json
import resource
import statistics
import subprocess
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import Any

Json = dict[str, Any]

# The outcomes in which a claim was confirmed.
CAUSES_NEEDED = "passes without the faults that are named as causes"
NONE_NEEDED = "fails without any fault"
NONE_NEEDED_OTHER_TIMING = "fails without any fault, with the named timing"
CONFIRMED = (CAUSES_NEEDED, NONE_NEEDED, NONE_NEEDED_OTHER_TIMING)


@dataclass
class Measured:
    outcome: str
    faults: int
    causes: int
    named: int  # the causes and their substitutes
    sufficient_confirmed: bool
    has_nearest_pass: bool
    seconds: float


def planted_bugs() -> list[list[str]]:
    """Mutant, scenario and seed: the first bug of each system, then the second, and so on."""
    systems: dict[str, list[list[str]]] = {}
    for line in (Path(__file__).parent / "reproducers.txt").read_text().splitlines():
        if line and not line.startswith("#"):
            systems.setdefault(line.split(".")[0], []).append(line.split()[:3])
    return [bug for bugs in itertools.zip_longest(*systems.values()) for bug in bugs if bug]


def ask(program: str, *arguments: str) -> Json:
    command = [program, *arguments, "--json"]
    answer: Json = json.loads(subprocess.run(command, capture_output=True, check=False).stdout)
    return answer


def processor_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def is_fault(line: str) -> bool:
    return line.startswith(("  fault {", "  choice {"))


def replay_with(program: str, path: Path, kept: set[str], timing: int = 0) -> Json:
    """Replays the reproducer with only the `kept` lines of its faults."""
    lines = []
    for line in path.read_text(errors="replace").splitlines():
        if not is_fault(line) or line.strip() in kept:
            lines.append(line)
        if line == "script {" and timing != 0:
            lines.append(f'  branch {{ from: "0s" seed: {timing} }}')
    edited = path.with_name("edited.repro")
    edited.write_text("\n".join(lines) + "\n")
    return ask(program, "replay", str(edited))


def shows(result: Json, failure: Json) -> bool:
    broken = {(check["name"], check["status"]) for check in result["checks"]}
    broken.add((result["check"], result["verdict"]))
    return (failure["check"], failure["verdict"]) in broken


def measure(program: str, bug: list[str], folder: Path) -> Measured:
    mutant, scenario, seed = bug
    path = folder / "run.repro"
    failure = ask(
        program, "run", scenario, "--mutant", mutant, "--seed", seed, "--record", str(path)
    )
    lines = path.read_text(errors="replace").splitlines()
    faults = {line.strip() for line in lines if is_fault(line)}
    before = processor_seconds()
    # Only the budget of events ends the searches, however busy the machine is.
    found = ask(program, "explain", str(path), "--time", "1h")
    seconds = processor_seconds() - before

    decisive = {fault["source"] for fault in found["faults"]
                if fault["decisive"] or fault["substitute"]}
    sufficient = {fault["source"] for fault in found["faults"] if fault["sufficient"]}
    timing = found.get("sufficient_timing", 0)
    sufficient_confirmed = shows(replay_with(program, path, sufficient, timing), failure)
    if "faults_needed" not in found:
        outcome = "no answer"
    elif not found["faults_needed"]:
        confirmed = NONE_NEEDED if timing == 0 else NONE_NEEDED_OTHER_TIMING
        outcome = confirmed if sufficient_confirmed else "wrong"
    else:
        result = replay_with(program, path, faults - decisive)
        verdict = result["verdict"]
        outcome = CAUSES_NEEDED if verdict == "pass" else f"ends in {verdict}"
        if shows(result, failure):
            outcome = "wrong"
    return Measured(
        outcome=outcome,
        faults=len(faults),
        causes=sum(fault["decisive"] for fault in found["faults"]),
        named=len(decisive),
        sufficient_confirmed=sufficient_confirmed,
        has_nearest_pass=(found["nearest_pass"] or {}).get("verdict") == "pass",
        seconds=seconds,
    )


def print_spread(quantity: str, values: list[float]) -> None:
    ninth_decile = sorted(values)[len(values) * 9 // 10]
    print(f"| {quantity} | {statistics.median(values):g} | {ninth_decile:g} | {max(values):g} |")


def summarise(results: list[Measured]) -> None:
    print(f"\n| outcome | runs, of {len(results)} |\n|---|---|")
    for outcome in dict.fromkeys([*CONFIRMED, *(one.outcome for one in results)]):
        print(f"| {outcome} | {sum(one.outcome == outcome for one in results)} |")
    print(f"\nThe sufficient set was confirmed in {sum(o.sufficient_confirmed for o in results)} "
          f"runs, and a passing run was found near {sum(o.has_nearest_pass for o in results)}.")
    print("\n| for one run | median | 90th percentile | maximum |\n|---|---|---|---|")
    if with_causes := [one for one in results if one.outcome == CAUSES_NEEDED]:
        print_spread("faults", [one.faults for one in with_causes])
        print_spread("faults that are named as causes", [one.causes for one in with_causes])
        print_spread("the same, with their substitutes", [one.named for one in with_causes])
    print_spread("core-seconds of `explain`", [round(one.seconds, 1) for one in results])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("--count", type=int, default=100)
    parser.add_argument("--skip", type=int, default=0)
    arguments = parser.parse_args()
    results = []
    with tempfile.TemporaryDirectory() as folder:
        for bug in planted_bugs()[arguments.skip : arguments.skip + arguments.count]:
            one = measure(arguments.program, bug, Path(folder))
            results.append(one)
            print(
                f"{bug[0]:<50} {one.causes}+{one.named - one.causes} of {one.faults}, "
                f"{one.seconds:.1f} s: {one.outcome}",
                flush=True,
            )
    summarise(results)


if __name__ == "__main__":
    main()
