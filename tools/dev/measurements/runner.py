"""Runs the programs of a release build, and counts their processor time."""
import json
import os
import resource
import shlex
import subprocess
import sys
from collections import defaultdict
from collections.abc import Container
from dataclasses import dataclass
from pathlib import Path
from statistics import median
from typing import Any

from .pages import ROOT, MeasurementError

FINISHED_BUILD = os.environ.get("SEEDBED_BUILD_DIR")
BUILD = Path(FINISHED_BUILD or ROOT / "build" / "release").resolve()
SEEDBED = BUILD / "bin" / "seedbed"
BENCH = BUILD / "bin" / "seedbed_bench"
# Exit codes that come with a result: expected, another verdict, inconclusive, gaps in a hunt.
JUDGED = (0, 1, 2, 7)
NANOSECONDS = {"ns": 1, "us": 1e3, "ms": 1e6, "s": 1e9}


@dataclass(frozen=True)
class Options:
    scale: float
    inputs: Path

    def size(self, default: int) -> int:
        """Scales a number of seeds or rounds."""
        return max(1, round(default * self.scale))

    def input(self, name: str) -> Path:
        if not (self.inputs / name).exists():
            raise MeasurementError(f"{self.inputs / name} is missing; see results/README.md")
        return self.inputs / name


@dataclass(frozen=True)
class Output:
    text: str
    seconds: float  # user and system time, with all child processes

    @property
    def json(self) -> Any:
        return json.loads(self.text)


def processor_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def run(*command: object, cwd: Path = ROOT, accept: Container[int] = (0,)) -> Output:
    """Shows the command as progress. Raises MeasurementError for an exit code not in `accept`."""
    words = [str(word) for word in command]
    line = shlex.join([Path(words[0]).name, *words[1:]])
    print(f"  {line.splitlines()[0][:96]}", file=sys.stderr)
    before = processor_seconds()
    done = subprocess.run(words, cwd=cwd, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          text=True, check=False,
                          env={**os.environ, "PATH": f"{SEEDBED.parent}:{os.environ['PATH']}"})
    if done.returncode not in accept:
        raise MeasurementError(f"{line} exited with {done.returncode}\n{done.stdout[-2000:]}")
    return Output(done.stdout, processor_seconds() - before)


def hunt(scenario: object, seeds: object, *flags: object) -> Output:
    return run(SEEDBED, "hunt", scenario, "--seeds", seeds, *flags, "--workers", 1,
               "--store", "none", "--json", accept=JUDGED)


def benchmarks(pattern: str, rounds: int, *, warm_up: bool = True) -> dict[str, dict[str, float]]:
    """Returns each benchmark's median counters, with the processor time of an iteration as `ns`."""
    report = run(BENCH, f"--benchmark_filter={pattern}", f"--benchmark_repetitions={rounds}",
                 "--benchmark_enable_random_interleaving=true", "--benchmark_min_time=0.1",
                 f"--benchmark_min_warmup_time={0.05 if warm_up else 0}",
                 "--benchmark_format=json").json
    samples = defaultdict(list)
    for row in report["benchmarks"]:
        if row.get("error_occurred"):
            raise MeasurementError(f"{row['name']}: {row['error_message']}")
        if row["run_type"] == "iteration":
            row["ns"] = row["cpu_time"] * NANOSECONDS[row["time_unit"]]
            samples[row["name"].split("/iterations")[0]].append(row)
    return {name: {key: median(row[key] for row in rows)
                   for key, value in rows[0].items() if isinstance(value, float)}
            for name, rows in samples.items()}
