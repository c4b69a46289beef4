"""The page on hunts, shrinking and explanations of real servers, beside an earlier build."""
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
# The seeds of the uniform hunt, and the trials of `auto`.
SERVERS = {"etcd": (14, 80), "redis_cluster": (8, 54), "postgres": (30, 106),
           "sqlite_extra": (40, 210), "zookeeper": (6, 54)}
BUSY_SHOP = ("workload.operations=240", "network.loss_permille=30", "role[customer].count=4")


@dataclass(frozen=True)
class Bug:
    name: str
    scenario: str
    check: str
    variable: str  # NAME=VALUE, which selects the faulty version
    settings: tuple[str, ...] = ()

    def arguments(self) -> list[str]:
        return [self.scenario, *(f"--set={setting}" for setting in self.settings)]


def known_bug(folder: str) -> str:
    return str(ROOT / "tests" / "known_bugs" / folder / "scenario.textproto")


SHOP_BUGS = [
    Bug("double_charge", known_bug("shop"), "charged once", "SHOP_BUG=double_charge"),
    Bug("lost_job", known_bug("shop"), "shipped", "SHOP_BUG=lost_job"),
    Bug("stale_cache", known_bug("shop"), "fresh price", "SHOP_BUG=stale_cache", BUSY_SHOP)]


def public_bugs(options: Options) -> list[Bug]:
    def path(folder: str) -> str:
        return f"PATH={options.input(folder)}/bin:{os.environ['PATH']}"

    def of_python(name: str, check: str) -> Bug:
        return Bug(name, known_bug(name), check, f"PYTHONPATH={options.input(name)}/lib")

    return [Bug("etcd_14370", "servers/etcd_single", "Linearizable", path("etcd-3.4.16")),
            Bug("etcd_14685", known_bug("etcd_14685"), "members agree on the revision",
                path("etcd-3.5.2")),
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


def hunts(options: Options) -> list[list[object]]:
    """The commands of the baseline's uniform hunt, and of this build's `auto`."""
    hunt = ["hunt", "--workers=1", "--twice=0", "--store=none"]
    return [[options.input("baseline/bin/seedbed"), *hunt], [SEEDBED, *hunt, "--explorer=auto"]]


def seeds(first: int, count: int) -> str:
    return f"--seeds={first}..{first + count - 1}"


def speed(options: Options) -> None:
    rows: list[Row] = []
    for name, sizes in SERVERS.items():
        counts, rates = [], []
        for hunt, size in zip(hunts(options), sizes, strict=True):
            output = run_with_orphans(*hunt, f"servers/{name}",
                                      seeds(FIRST_SEED, options.size(size)))
            if failures := output.json["failures"]:
                raise MeasurementError(f"servers/{name} has a finding: {failures[0]}")
            counts.append(sum(strategy["runs"] for strategy in output.json["strategies"]
                              if strategy["name"] != "branch"))
            rates.append(counts[-1] / output.seconds)
        rows.append([f"`{name}`", *rates, round(rates[1] / rates[0], 1), *counts])
    fill("snapshots", speed=table(
        ["scenario", "baseline", "`auto`", "ratio", "runs of the baseline", "of `auto`"], rows))


def find(bug: Bug, hunt: list[object], first_seed: int) -> tuple[int, float]:
    """Returns the seed that shows the bug, and the core-seconds until then."""
    spent = 0.0
    while True:
        output = run_with_orphans("env", bug.variable, *hunt, *bug.arguments(), "--fail-fast",
                                  seeds(first_seed, SEEDS_OF_A_RANGE), "--time=5m")
        spent += output.seconds
        if not output.json["failures"] or spent > 600:
            raise MeasurementError(f"{hunt[0]} has not found {bug.name}")
        finding = output.json["failures"][0]
        if finding["check"] == bug.check and finding["verdict"] == "violation":
            return finding["seed"], spent
        first_seed = finding["seed"] + 1


def first_findings(options: Options) -> None:
    firsts = [FIRST_SEED + i * SEEDS_OF_A_RANGE for i in range(options.size(4))]
    samples: list[Row] = []
    rows: list[Row] = []
    ratios = []
    for bug in [*public_bugs(options), *SHOP_BUGS]:
        times = {first: [round(find(bug, hunt, first)[1], 2) for hunt in hunts(options)]
                 for first in firsts}
        samples += [[bug.name, first, *pair] for first, pair in times.items()]
        before, after = map(geometric_mean, zip(*times.values(), strict=True))
        ratios.append(after / before)
        rows.append([f"`{bug.name}`", before, after, round(ratios[-1], 2)])
    write_csv("snapshots", ["bug", "first_seed", "baseline_core_seconds", "auto_core_seconds"],
              samples)
    fill("snapshots", findings=table(
        ["bug", "baseline", "`auto`", "ratio"], rows,
        f"Geometric means over {len(firsts)} ranges of seeds. That of all ratios is "
        f"{geometric_mean(ratios):.2f}."))


def diagnosis(bug: Bug, seed: int, program: Path, folder: Path) -> Row:
    seedbed = ["env", bug.variable, program]
    whole = folder / "whole.repro"
    run_with_orphans(*seedbed, "run", *bug.arguments(), f"--seed={seed}", f"--record={whole}")
    one_worker = ["--workers=1"] if program == SEEDBED else []
    shrunk = run_with_orphans(*seedbed, "shrink", whole, "--time=115s", "--out=small", *one_worker)
    explained = run_with_orphans(*seedbed, "explain", whole, "--time=57s")
    causes = [fault["line"].split()[0] for fault in explained.json["faults"]
              if fault["decisive"] and not fault["substitute"]]
    size = shrunk.json["to"]
    return [f"{size['faults']} of {shrunk.json['from']['faults']}", size["operations"],
            shrunk.seconds, ", ".join(causes) or "none", explained.seconds]


def diagnoses(options: Options) -> None:
    programs = {"baseline": options.input("baseline/bin/seedbed"), "now": SEEDBED}
    rows: list[Row] = []
    for bug in SHOP_BUGS:
        seed, _ = find(bug, hunts(options)[0], 1)
        for name, program in programs.items():
            with tempfile.TemporaryDirectory() as folder:
                rows.append([f"`{bug.name}`, seed {seed}", name,
                             *diagnosis(bug, seed, program, Path(folder))])
    fill("snapshots", diagnoses=table(
        ["bug", "build", "faults and choices left", "operations left", "`shrink`, core-seconds",
         "decisive faults", "`explain`, core-seconds"], rows))
