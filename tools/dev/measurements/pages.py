"""Rewrites the measured blocks of the pages in results/.

A block lies between the lines `<!-- NAME -->` and `<!-- end -->`. The prose around it is kept.
"""
import csv
import re
from collections.abc import Iterable, Sequence
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
RESULTS = ROOT / "results"

Row = Sequence[object]


class MeasurementError(Exception):
    """A page cannot be measured. The message says why."""


def fill(page: str, **blocks: str) -> None:
    path = RESULTS / f"{page}.md"
    text = path.read_text()
    for name, content in blocks.items():
        block = re.search(rf"<!-- {name} -->\n((?:(?!<!--).)*)<!-- end -->", text, re.DOTALL)
        if not block:
            raise MeasurementError(f"results/{page}.md has no block '{name}'")
        text = f"{text[:block.start(1)]}\n{content.strip()}\n\n{text[block.end(1):]}"
    path.write_text(text)


def cell(value: object) -> str:
    """Formats counts exactly, and measured values with three significant digits."""
    if isinstance(value, float):
        rounded = float(f"{value:.3g}")
        return f"{rounded:,.0f}" if rounded >= 100 else f"{rounded:g}"
    return f"{value:,}" if isinstance(value, int) else str(value)


def table(head: Row, rows: Iterable[Row], caption: str = "") -> str:
    lines = ["| " + " | ".join(map(cell, row)) + " |" for row in [head, *rows]]
    lines.insert(1, "|" + "---|" * len(head))
    return "\n".join([caption, "", *lines]).strip()


def write_csv(name: str, head: Row, rows: Iterable[Row]) -> None:
    with (RESULTS / "data" / f"{name}.csv").open("w", newline="") as file:
        csv.writer(file, lineterminator="\n").writerows([head, *rows])


def cells_of(markdown: str) -> list[list[str]]:
    """Parses a table that `seedbed compare` printed. The first row is its head."""
    return [[text.strip() for text in line.split("|")[1:-1]]
            for line in markdown.splitlines() if line.startswith("| ")]
