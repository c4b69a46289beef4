"""The pages on planted bugs, from the scripts of tests/commands/mutants."""
import math
from statistics import median

from .pages import ROOT, fill, table, write_csv
from .runner import SEEDBED, Options, run

SCRIPTS = ROOT / "tests/commands/mutants"
LIMIT = 1  # core-seconds of one range


def pinned_scenarios() -> dict[str, str]:
    """The scenario of each planted bug's first reproducer."""
    scenarios: dict[str, str] = {}
    for line in (SCRIPTS / "reproducers.txt").read_text().splitlines():
        if line.strip() and not line.startswith("#"):
            mutant, scenario, *_ = line.split()
            scenarios.setdefault(mutant, scenario)
    return scenarios


def mutants(options: Options) -> None:
    ranges = options.size(1)
    times: dict[str, float] = {}
    for mutant, scenario in sorted(pinned_scenarios().items()):
        result = run(SEEDBED, "hunt", scenario, "--mutant", mutant, "--explorer", "uniform",
                     "--detections", ranges, "--time", f"{LIMIT}s", "--workers", 1,
                     "--store", "none", "--json", accept=(0, 1)).json
        times[mutant] = median(math.inf if one is None else one for one in result["core_seconds"])

    def shown(seconds: float) -> str:
        return f"over {LIMIT}" if seconds > LIMIT else f"{seconds:.2g}"

    write_csv("mutants", ["mutant", "uniform_core_seconds"],
              ([name, shown(time)] for name, time in times.items()))
    bounds = (0.1, LIMIT)
    fill("mutants", named=table(
        ["planted bugs", "median time", *(f"caught within {bound}" for bound in bounds)],
        [[len(times), shown(median(times.values())),
          *(sum(time <= bound for time in times.values()) for bound in bounds)]],
        f"Core-seconds of `seedbed hunt SCENARIO --mutant NAME --detections {ranges} "
        f"--time {LIMIT}s`:"))


def explanations(options: Options) -> None:
    text = run(SCRIPTS / "explanations.py", SEEDBED, "--count", options.size(23)).text
    fill("explanations", summary=text.partition("\n\n")[2])
