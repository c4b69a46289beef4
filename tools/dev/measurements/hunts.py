"""The pages that report hunts and sweeps of the built-in systems."""
import re
import tempfile
from collections import Counter
from functools import cache
from pathlib import Path
from statistics import median

from .pages import RESULTS, ROOT, MeasurementError, Row, fill, table, write_csv
from .runner import JUDGED, SEEDBED, Options, Output, hunt, run

VERDICTS = ["pass", "expected-weakness", "assumption-broken", "inconclusive", "violation",
            "liveness"]
FIRST_SEED = 80_000_001  # far from the seeds that tests pin
EVERYTHING_SEEDS = 50
OTHER_SEEDS = 4


def scenarios(pattern: str) -> list[str]:
    return [f"{path.parent.name}/{path.stem}"
            for path in sorted(ROOT.glob(f"scenarios/{pattern}.textproto"))]


@cache
def campaign_hunt(scenario: str, seeds: int) -> Output:
    """The pages `speed` and `false_alarms` share these hunts."""
    return hunt(scenario, f"{FIRST_SEED}..{FIRST_SEED + seeds - 1}")


def speed(options: Options) -> None:
    seeds = options.size(EVERYTHING_SEEDS)
    hunts = {name: campaign_hunt(name, seeds) for name in scenarios("*/everything*")}
    rates = [seeds / one.seconds for one in hunts.values()]
    fill("speed", hunts=table(
        ["scenario", "events in a run", "seeds per core-second"],
        ([name, one.json["events"] / seeds, round(seeds / one.seconds)]
         for name, one in hunts.items()),
        f"With {seeds} seeds each, the median is {median(rates):.0f} seeds per core-second."))


def campaign(options: Options) -> None:
    many, few = options.size(EVERYTHING_SEEDS), options.size(OTHER_SEEDS)
    total = Counter[str]()
    rows: list[Row] = []
    findings = []
    for name in scenarios("*/*"):
        if name.startswith("servers/"):
            continue
        result = campaign_hunt(name, many if "/everything" in name else few).json
        counts = Counter(result["verdicts"])
        total += counts
        weaknesses = [probe for probe, hits in result["probes"].items()
                      if hits and re.fullmatch(r"\w+-[WAL]\d+", probe)]
        rows.append([name, *(counts[verdict] for verdict in VERDICTS), " ".join(weaknesses)])
        findings += [f"- `{name}`, seed {one['seed']}: {one['verdict']}, `{one['check']}`"
                     for one in result["groups"]]
    seen = [verdict for verdict in VERDICTS if total[verdict]]
    write_csv("campaign", ["scenario", *VERDICTS, "weaknesses"], rows)
    fill("false_alarms", verdicts=table(
        seen, [[total[verdict] for verdict in seen]],
        f"{total.total():,} runs of {len(rows)} scenarios had **{total['violation']} violations "
        f"and {total['liveness']} liveness failures**.\nEach `everything` ran {many} seeds and "
        f"each other scenario {few}, from seed {FIRST_SEED}.") + "\n\n" + "\n".join(findings))


def elections(options: Options) -> None:
    seeds = options.size(100)
    cases = [("partial_partitions", "", ""),
             ("rejoin", "", ": three servers, two links lost"),
             ("star_partitions", "", ": only one server reaches the others"),
             ("quorum_loss", "", ": the same without CheckQuorum"),
             ("ring_partitions", "", ": neither PreVote nor CheckQuorum"),
             ("partial_partitions", "raft.b13-no-pre-vote", ""),
             ("partial_partitions", "raft.b13-no-check-quorum", "")]
    rows = []
    for name, mutant, note in cases:
        flags = ["--mutant", mutant] if mutant else []
        counts = Counter(hunt(f"raft/{name}", seeds, *flags).json["verdicts"])
        stable, excused = counts["pass"], counts["expected-weakness"]
        rows.append([f"`{' '.join([name, *flags])}`{note}", stable, excused,
                     seeds - stable - excused])
    fill("elections", verdicts=table(["scenario", "stable leader", "RAFT-L1", "failed"], rows,
                                     f"`seedbed hunt raft/SCENARIO --seeds {seeds}`:"))


def hundred_nodes(_: Options) -> None:
    carts, deletes = (
        run(SEEDBED, "run", "dynamo/hundred_nodes", "--seed", 1, *flags, accept=JUDGED).seconds
        for flags in ([], ["--set", "workload.kind=key_value"]))
    fill("dynamo", time=f"Seed 1 takes {carts:.1f} core-seconds, and {deletes:.1f} with deletes.")


def printed_commands(page: str) -> None:
    """Runs each `sh` block of the page. A measured block right after it receives its output."""
    blocks = re.findall(r"```sh\n(.*?)```\n(?:\n<!-- (\w+) -->)?",
                        (RESULTS / f"{page}.md").read_text(), re.DOTALL)
    if not blocks:
        raise MeasurementError(f"results/{page}.md has no commands")
    with tempfile.TemporaryDirectory() as folder:
        (Path(folder) / "results").symlink_to(RESULTS)  # for plots
        for commands, name in blocks:
            text = run("sh", "-ec", commands, cwd=Path(folder)).text
            if name:
                # The last table of `compare` has the measures that the command asks for.
                tables = [part for part in text.split("\n\n") if part.startswith("|")]
                fill(page, **{name: tables[-1] if text.startswith("|") else f"```\n{text}```"})


def mode_latencies(options: Options) -> None:
    seeds = options.size(20)
    spans = ["target_read", "target_query", "target_write", "target_transaction", "degraded_read",
             "degraded_write", "floor_read", "recovery_read"]
    kinds = ["span", "p99-span"]
    points = run(SEEDBED, "compare", "modes/latency", "--seeds", seeds, "--json",
                 "--sweep", "network.latency_mean_us=250us,1ms",
                 *(f"--measure={kind}:{span}" for span in spans for kind in kinds)).json
    rows = []
    for span in spans:
        times = [point["measures"][f"{kind}:{span}"] for point in points for kind in kinds]
        rows.append([f"`{span}`", *("-" if time is None else time / 1e6 for time in times)])
    fill("modes", latency=table(
        ["span", "median at 250 µs", "p99", "median at 1 ms", "p99"], rows,
        f"Milliseconds over {seeds} seeds of `modes/latency`, by the mean latency of a message:"))
