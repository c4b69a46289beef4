#!/usr/bin/python3 -B
"""How a test that has many cases reports them.

Its framework writes them as JUnit XML into the file that $SEEDBED_CASE_REPORT names, and tools/test
counts each. unittest_cases.py does that for unittest. The other frameworks run through this script:

    tools/dev/suite/cases.py node|pytest PROGRAM [ARGUMENT...]

The exit status is 1 if the test failed or had no case, 77 if every case was skipped, and else 0.
"""

import os
import subprocess
import sys
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

REPORT_VARIABLE = "SEEDBED_CASE_REPORT"
ALL_SKIPPED = 77
REPORT_OPTIONS = {
    "node": ["--test-reporter=spec", "--test-reporter-destination=stdout",
             "--test-reporter=junit", "--test-reporter-destination={}"],
    "pytest": ["--junitxml={}"],
}


@dataclass(frozen=True)
class Case:
    name: str
    has_failed: bool = False
    reason_for_skip: str | None = None


def read_cases(report: Path) -> list[Case]:
    """A missing or damaged report has no cases."""
    try:
        elements = ElementTree.parse(report).iter("testcase")
    except (OSError, ElementTree.ParseError):
        return []
    cases = []
    for element in elements:
        name = element.get("name", "")
        if any(child.tag in {"failure", "error"} for child in element):
            cases.append(Case(name, has_failed=True))
        elif (skipped := element.find("skipped")) is not None:
            cases.append(Case(name, reason_for_skip=" ".join(skipped.get("message", "").split())))
        else:
            cases.append(Case(name))
    return cases


def write_cases(report: Path, cases: list[Case]) -> None:
    suite = ElementTree.Element("testsuite")
    for case in cases:
        element = ElementTree.SubElement(suite, "testcase", name=printable(case.name))
        if case.has_failed:
            ElementTree.SubElement(element, "failure")
        elif case.reason_for_skip is not None:
            ElementTree.SubElement(element, "skipped", message=printable(case.reason_for_skip))
    ElementTree.ElementTree(suite).write(report)


def printable(text: str) -> str:
    """A reason may be the output of a program, and XML cannot hold control characters."""
    return "".join(letter if letter.isprintable() else " " for letter in text)


def run_with_report(run: Callable[[Path], bool]) -> int:
    """`run` writes the report and returns whether it succeeded. Returns the test's exit status."""
    with tempfile.TemporaryDirectory() as scratch:
        # The variable is removed, or a test inside a case would write the same file.
        report = Path(os.environ.pop(REPORT_VARIABLE, "") or f"{scratch}/cases.xml")
        report.parent.mkdir(parents=True, exist_ok=True)
        report.unlink(missing_ok=True)
        has_succeeded = run(report)
        cases = read_cases(report)
    if not cases:
        print("the test has reported no case", file=sys.stderr)
    if not has_succeeded or not cases or any(case.has_failed for case in cases):
        return 1
    return ALL_SKIPPED if all(case.reason_for_skip is not None for case in cases) else 0


def main(framework: str, program: str, *arguments: str) -> int:
    def run(report: Path) -> bool:
        options = [option.format(report) for option in REPORT_OPTIONS[framework]]
        return subprocess.run([program, *options, *arguments], check=False).returncode == 0

    return run_with_report(run)


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
