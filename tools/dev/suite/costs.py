"""Reports the processor time of the tests, children included.

Seconds depend on the machine, so they never fail the suite.
"""

import re
from collections import defaultdict
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from suite.systems import protocols
from suite.tree import ROOT

DEAREST_TESTS_SHOWN = 30


@dataclass(frozen=True)
class Cost:
    test: str
    folder: str
    seconds: float
    protocol: str = ""  # whose budget pays for the test


def read_costs(file: Path, preset: str) -> list[Cost]:
    """Reads the rows of tests/budget/processor_time.h. Only the release build has budgets."""
    text = file.read_text(errors="replace") if file.exists() else ""
    where = "" if preset == "release" else f" in {preset}"
    return [Cost(test + where, folder + where, float(seconds), "" if where else protocol)
            for folder, protocol, seconds, test
            in re.findall(r"^(\S+) (\S+) ([\d.]+) (.+)", text, re.MULTILINE)]


def totals(costs: list[Cost], key: Callable[[Cost], str]) -> list[tuple[str, float]]:
    """The seconds for each key, the dearest first."""
    seconds: dict[str, float] = defaultdict(float)
    for cost in costs:
        seconds[key(cost)] += cost.seconds
    return sorted(seconds.items(), key=lambda total: -total[1])


def budget_of(protocol: str) -> int:
    text = (ROOT / "tests/budget/budgets.txt").read_text()
    budgets = dict(re.findall(r"^(\w+) (\d+)$", text, re.MULTILINE))
    return int(budgets.get(protocol, budgets["others"]))


def by_protocol(costs: list[Cost]) -> list[tuple[str, float]]:
    return totals([cost for cost in costs if cost.protocol in protocols()],
                  lambda cost: cost.protocol)


def over_budget(costs: list[Cost]) -> list[str]:
    return [protocol for protocol, seconds in by_protocol(costs) if seconds > budget_of(protocol)]


def report(costs: list[Cost]) -> str:
    tables = {
        "each protocol": [(f"{protocol}, with a budget of {budget_of(protocol)}", seconds)
                          for protocol, seconds in by_protocol(costs)],
        "each folder": totals(costs, lambda cost: cost.folder),
        "the dearest tests": totals(costs, lambda cost: cost.test)[:DEAREST_TESTS_SHOWN],
    }
    lines = []
    for subject, rows in tables.items():
        lines.append(f"seconds of processor time for {subject}:")
        lines += [f"{seconds:9.1f}  {name}" for name, seconds in rows]
    return "\n".join(lines)
