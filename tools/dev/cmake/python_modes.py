"""Reads the suites of unittest scripts and their modes, without running the scripts.

    python_modes.py FOLDER    prints CMake code that lists the tests of each *_test.py below it

A class or a method has the decorator `quick`, `slow` or `full` of tests/harness. A class without
one is quick, and a method without one has the mode of its class. The cases of a suite that have
its mode are the test SUITE. Those of another mode are the test SUITE.MODE.
"""

import ast
import contextlib
import sys
from dataclasses import dataclass
from pathlib import Path

MODES = ("quick", "slow", "full")


@dataclass(frozen=True)
class Test:
    mode: str
    cases: list[str]


def mark_of(definition: ast.ClassDef | ast.FunctionDef) -> str | None:
    return next((name for name in map(ast.unparse, definition.decorator_list) if name in MODES),
                None)


def tests_of(script: Path) -> dict[str, Test]:
    """Follows only the base classes that the script defines. A class without bases is a mixin."""
    marks_by_class: dict[str, dict[str, str | None]] = {}
    tests: dict[str, Test] = {}
    for suite in ast.parse(script.read_bytes(), script).body:
        if not isinstance(suite, ast.ClassDef):
            continue
        marks = marks_by_class[suite.name] = {}
        for base in reversed(suite.bases):
            marks |= marks_by_class.get(ast.unparse(base), {})
        marks |= {method.name: mark_of(method) for method in suite.body
                  if isinstance(method, ast.FunctionDef) and method.name.startswith("test")}
        if not suite.bases:
            continue
        suite_mode = mark_of(suite) or "quick"
        for case, mark in sorted(marks.items()):
            mode = mark or suite_mode
            name = suite.name if mode == suite_mode else f"{suite.name}.{mode}"
            tests.setdefault(name, Test(mode, [])).cases.append(case)
    return tests


def main(folder: str) -> None:
    for script in Path(folder).rglob("*_test.py"):
        # A script that is not listed is registered as one test, which then reports its error.
        with contextlib.suppress(SyntaxError):
            entries = " ".join(f"{name}={test.mode}" for name, test in tests_of(script).items())
            print(f"set_property(GLOBAL PROPERTY [[seedbed_tests_of_{script}]] {entries})")


if __name__ == "__main__":
    main(*sys.argv[1:])
