"""Lists and runs the tests that CMake has registered in a build."""

import json
import os
import re
import subprocess
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

from suite.builds import TEST_JOBS, folder_of
from suite.cases import REPORT_VARIABLE, read_cases
from suite.costs import read_costs
from suite.results import Outcome, Results

FINISHED_TEST = re.compile(r" *(\d+)/(\d+) Test +#\d+: (\S+) \.* *(\*\*\*(?!Skipped))?")
BYTES_OF_OUTPUT = "100000"  # that ctest keeps of a test
LABELS_LEFT_OUT = {"quick": {"slow", "full"}, "ci": {"full"}, "full": set()}


@dataclass(frozen=True)
class Registered:
    name: str
    labels: list[str]
    case_report: Path | None  # if the test has cases


def registered_in(folder: Path) -> list[Registered]:
    """In the order of ctest's numbers."""
    listing = subprocess.run(["ctest", "--show-only=json-v1"], cwd=folder, stdout=subprocess.PIPE,
                             check=True).stdout
    tests = []
    for test in json.loads(listing)["tests"]:
        properties = {entry["name"]: entry["value"] for entry in test.get("properties", [])}
        settings = dict(change.partition("=set:")[::2]
                        for change in properties.get("ENVIRONMENT_MODIFICATION", []))
        report = Path(settings[REPORT_VARIABLE]) if REPORT_VARIABLE in settings else None
        tests.append(Registered(test["name"], properties.get("LABELS", []), report))
    return tests


def tests_in(preset: str, folders: Iterable[str], mode: str) -> list[str]:
    """The names of the tests that a mode runs in these folders of tests/."""
    return [test.name for folder in sorted(folders)
            for test in registered_in(folder_of(preset) / "tests" / folder)
            if LABELS_LEFT_OUT[mode].isdisjoint(test.labels)]


def reason_for_skip(output: str) -> str:
    if gtest := re.search(r": Skipped\n(.+)", output):
        return gtest[1]
    return output.strip().rpartition("\n")[2]


def outcome_of(case: ElementTree.Element) -> Outcome:
    if case.get("status") == "run":
        return Outcome.PASSED
    # ctest also calls skipped what it could not start. That is a failure.
    skipped = case.find("skipped")
    chose_to_skip = skipped is not None and skipped.get("message", "").startswith("SKIP_")
    return Outcome.SKIPPED if chose_to_skip or case.get("status") == "disabled" else Outcome.FAILED


def start_ctest(folder: Path, numbers: list[int], report: Path,
                times: Path) -> subprocess.Popen[str]:
    """Before CMake 3.29, ctest takes a list of tests only as their numbers."""
    selection = folder / "selected_tests.txt"
    selection.write_text(",".join(map(str, [0, 0, 0, *numbers])) + "\n")
    return subprocess.Popen(
        ["ctest", "-j", str(TEST_JOBS), "-I", selection, "--no-tests=error",
         "--output-on-failure", "--output-junit", report,
         "--test-output-size-failed", BYTES_OF_OUTPUT, "--test-output-truncation", "head"],
        cwd=folder, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
        text=True, errors="replace", env={**os.environ, "SEEDBED_PROCESSOR_TIME": str(times)})


def follow(ctest: subprocess.Popen[str], results: Results) -> None:
    assert ctest.stdout is not None
    for line in ctest.stdout:
        results.log(line)
        if finished := FINISHED_TEST.match(line):
            results.state = f"{finished[1]} of {finished[2]}"
            if finished[4]:
                results.say("failing", finished[3])


def run_tests(preset: str, tests: list[str], results: Results) -> None:
    """Adds the outcomes and the cost of each test. One that ctest does not mention has failed."""
    if not results.expect(f"build/{preset} has tests for this stage", bool(tests)):
        return
    report, times = folder_of(preset) / "junit.xml", folder_of(preset) / "processor_time.txt"
    registered = registered_in(folder_of(preset))
    case_reports = {test.name: test.case_report for test in registered if test.case_report}
    for stale in report, times, *case_reports.values():
        stale.unlink(missing_ok=True)
    unreported = set(tests)
    numbers = [number for number, test in enumerate(registered, 1) if test.name in unreported]
    with results.step(f"{len(tests)} tests of {preset}"):
        with start_ctest(folder_of(preset), numbers, report, times) as ctest:
            follow(ctest, results)
        for case in ElementTree.parse(report).iter("testcase") if report.exists() else []:
            name, output = case.get("name", ""), case.findtext("system-out", "")
            outcome = outcome_of(case)
            unreported.discard(name)  # ctest adds the tests that prepare a fixture for ours
            if outcome is Outcome.SKIPPED:
                output = reason_for_skip(output)
            if name in case_reports:
                results.add_cases(name, read_cases(case_reports[name]), outcome, output)
            else:
                results.add(name, outcome, output)
        for name in sorted(unreported):
            results.add(name, Outcome.FAILED, "ctest did not run it")
    results.costs += read_costs(times, preset)
