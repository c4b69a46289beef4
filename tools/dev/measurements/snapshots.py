"""The page on hunts of real servers: uniform seeds beside the explorer `auto`."""
import contextlib
import ctypes
import os
import tempfile
from dataclasses import dataclass
from pathlib import Path
from statistics import geometric_mean

from .pages import ROOT, MeasurementError, Row, fill, table, write_csv
from .runner import JUDGED, SEEDBED, Options, Output, processor_seconds, run

PR_SET_CHILD_SUBREAPER = 36
FIRST_SEED = 60_001
SEEDS_OF_A_RANGE = 1000
EXPLORERS = ("uniform", "auto")


@dataclass(frozen=True)
class Bug:
    name: str
    scenario: str
    check: str
    variable: str  # NAME=VALUE, which selects the faulty version


def known_bug(folder: str) -> str:
    return str(ROOT / "tests/programs/known_bugs" / folder / "scenario.textproto")


def public_bugs(options: Options) -> list[Bug]:
    def path(folder: str) -> str:
        return f"PATH={options.input(folder)}/bin:{os.environ['PATH']}"

    def of_python(name: str, check: str) -> Bug:
        return Bug(name, known_bug(name), check, f"PYTHONPATH={options.input(name)}/lib")

    return [Bug("etcd_14370", "servers/etcd_single", "Linearizable", path("etcd-3.4.16")),
            of_python("pysyncobj_commit", "the commit index never falls"),
            of_python("redis_py_cancel", "Linearizable"),
            of_python("rq_lost_job", "no job vanishes")]


def run_with_orphans(*command: object) -> Output:
    """Also counts the programs and snapshots of a worker that the command has killed."""
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1)
    before = processor_seconds()
    with tempfile.TemporaryDirectory() as folder:
        text = run(*command, "--json", cwd=Path(folder), accept=JUDGED).text
    with contextlib.suppress(ChildProcessError):
        while True:
            os.wait()
    return Output(text, processor_seconds() - before)


def seeds(first: int, count: int) -> str:
    return f"--seeds={first}..{first + count - 1}"


def find(bug: Bug, explorer: str, first_seed: int) -> float:
    """Returns the core-seconds until a hunt shows the bug."""
    spent = 0.0
    while True:
        output = run_with_orphans("env", bug.variable, SEEDBED, "hunt", bug.scenario, "--fail-fast",
                                  f"--explorer={explorer}", "--workers=1", "--twice=0",
                                  "--store=none", seeds(first_seed, SEEDS_OF_A_RANGE), "--time=5m")
        spent += output.seconds
        if not output.json["failures"] or spent > 600:
            raise MeasurementError(f"{explorer} has not found {bug.name}")
        finding = output.json["failures"][0]
        if finding["check"] == bug.check and finding["verdict"] == "violation":
            return spent
        first_seed = finding["seed"] + 1


def first_findings(options: Options) -> None:
    firsts = [FIRST_SEED + i * SEEDS_OF_A_RANGE for i in range(options.size(2))]
    samples: list[Row] = []
    rows: list[Row] = []
    ratios = []
    for bug in public_bugs(options):
        times = {first: [round(find(bug, explorer, first), 2) for explorer in EXPLORERS]
                 for first in firsts}
        samples += [[bug.name, first, *pair] for first, pair in times.items()]
        uniform, auto = map(geometric_mean, zip(*times.values(), strict=True))
        ratios.append(auto / uniform)
        rows.append([f"`{bug.name}`", uniform, auto, round(ratios[-1], 2)])
    write_csv("snapshots", ["bug", "first_seed", "uniform_core_seconds", "auto_core_seconds"],
              samples)
    fill("snapshots", findings=table(
        ["bug", "uniform", "`auto`", "ratio"], rows,
        f"Geometric means over {len(firsts)} ranges of seeds. The geometric mean of the "
        f"ratios is {geometric_mean(ratios):.2f}."))
