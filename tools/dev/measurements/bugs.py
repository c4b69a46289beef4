"""The pages on planted bugs, from the scripts of tests/mutants."""
import json
import math
import tempfile
from pathlib import Path
from statistics import median

from .pages import ROOT, fill, table, write_csv
from .runner import SEEDBED, Options, run

SCRIPTS = ROOT / "tests" / "mutants"
EXPLORERS = ("uniform", "auto")
LIMIT = 1  # core-seconds of one range


def mutants(options: Options) -> None:
    ranges = options.size(1)
    times: dict[str, dict[str, float]] = {explorer: {} for explorer in EXPLORERS}
    with tempfile.TemporaryDirectory() as folder:
        log = Path(folder) / "hunts.jsonl"
        run(SCRIPTS / "explorers.py", SEEDBED, log, "--named-only", "--ranges", ranges,
            "--limit", LIMIT)
        for line in log.read_text().splitlines():
            ((key, seconds),) = json.loads(line).items()
            mutant, _, explorer = key.split()
            times[explorer][mutant] = median(math.inf if one is None else one for one in seconds)

    def shown(seconds: float) -> str:
        return f"over {LIMIT}" if seconds > LIMIT else f"{seconds:.2g}"

    names = sorted(times["uniform"])
    write_csv("mutants", ["mutant", *(f"{explorer}_core_seconds" for explorer in EXPLORERS)],
              ([name, *(shown(times[explorer][name]) for explorer in EXPLORERS)] for name in names))
    bounds = (0.1, LIMIT)
    fill("mutants", named=table(
        ["explorer", "median", *(f"bugs caught within {bound}" for bound in bounds), "total time"],
        ([explorer, shown(median(found.values())),
          *(sum(time <= bound for time in found.values()) for bound in bounds),
          sum(min(time, LIMIT) for time in found.values())] for explorer, found in times.items()),
        f"{len(names)} bugs, `--detections {ranges} --time {LIMIT}s`. Times are core-seconds; a "
        f"miss adds {LIMIT} to the total."))


def explanations(options: Options) -> None:
    text = run(SCRIPTS / "explanations.py", SEEDBED, "--count", options.size(23)).text
    summary = text.split("\n\n")[-1]
    fill("explanations", summary=f"```\n{summary}```")
