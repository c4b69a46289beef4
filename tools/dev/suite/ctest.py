"""Lists and runs the tests that CMake has registered in a build."""

import json
import os
import re
import subprocess
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

from suite.builds import JOBS, folder_of
from suite.costs import read_costs
from suite.results import Outcome, Results

FINISHED_TEST = re.compile(r" *(\d+)/(\d+) Test +#\d+: (\S+) \.* *(\*\*\*(?!Skipped))?")
BYTES_OF_OUTPUT = "100000"  # that ctest keeps of a test
LABELS_LEFT_OUT = {"quick": {"slow", "full"}, "ci": {"full"}, "full": set()}


@dataclass(frozen=True)
class Registered:
    name: str
    labels: list[str]


def registered_in(folder: Path) -> list[Registered]:
    """In the order of ctest's numbers."""
    listing = subprocess.run(["ctest", "--show-only=json-v1"], cwd=folder, stdout=subprocess.PIPE,
                             check=True).stdout
    tests = []
    for test in json.loads(listing)["tests"]:
        properties = {entry["name"]: entry["value"] for entry in test.get("properties", [])}
        tests.append(Registered(test["name"], properties.get("LABELS", [])))
    return tests


def tests_in(preset: str, folders: Iterable[str], mode: str) -> list[str]:
    """The names of the tests that a mode runs in these folders of tests/."""
    return [test.name for folder in sorted(folders)
            for test in registered_in(folder_of(preset) / "tests" / folder)
            if LABELS_LEFT_OUT[mode].isdisjoint(test.labels)]


def reason_for_skip(output: str) -> str:
    gtest = re.search(r": Skipped\n(.+)", output)
    unittest = re.search(r"\bskipped ['\"](.+)['\"]$", output, re.MULTILINE)
    if found := gtest or unittest:
        return found[1]
    return output.strip().rpartition("\n")[2]


def outcome_of(case: ElementTree.Element) -> Outcome:
    if case.get("status") == "run":
        return Outcome.PASSED
    # ctest also calls skipped what it could not start. That is a failure.
    skipped = case.find("skipped")
    chose_to_skip = skipped is not None and skipped.get("message", "").startswith("SKIP_")
    return Outcome.SKIPPED if chose_to_skip or case.get("status") == "disabled" else Outcome.FAILED


def start_ctest(folder: Path, names: set[str], report: Path, times: Path) -> subprocess.Popen[str]:
    # Before CMake 3.29, ctest takes a list of tests only as their numbers.
    numbers = [str(n) for n, test in enumerate(registered_in(folder), 1) if test.name in names]
    selection = folder / "selected_tests.txt"
    selection.write_text(",".join(["0", "0", "0", *numbers]) + "\n")
    return subprocess.Popen(
        ["ctest", "-j", str(JOBS), "-I", selection, "--no-tests=error", "--output-on-failure",
         "--output-junit", report, "--test-output-size-failed", BYTES_OF_OUTPUT,
         "--test-output-truncation", "head"],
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
    """Adds an outcome and a cost for each test. One about which ctest says nothing has failed."""
    if not results.expect(f"build/{preset} has tests for this stage", bool(tests)):
        return
    report, times = folder_of(preset) / "junit.xml", folder_of(preset) / "processor_time.txt"
    report.unlink(missing_ok=True)
    times.unlink(missing_ok=True)
    unreported = set(tests)
    with results.step(f"{len(tests)} tests of {preset}"):
        with start_ctest(folder_of(preset), unreported, report, times) as ctest:
            follow(ctest, results)
        for case in ElementTree.parse(report).iter("testcase") if report.exists() else []:
            name, output = case.get("name", ""), case.findtext("system-out", "")
            outcome = outcome_of(case)
            unreported.discard(name)  # ctest adds the tests that prepare a fixture for ours
            results.add(name, outcome,
                        reason_for_skip(output) if outcome is Outcome.SKIPPED else output)
        for name in sorted(unreported):
            results.add(name, Outcome.FAILED, "ctest did not run it")
    results.costs += read_costs(times, preset)
