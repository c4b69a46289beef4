"""Lists and runs the tests that CMake has registered in a build."""

import json
import re
import subprocess
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

from suite.builds import JOBS, folder_of
from suite.results import Outcome, Results, Test

FINISHED_TEST = re.compile(r" *(\d+)/(\d+) Test +#\d+: (\S+) \.* *(\*\*\*(?!Skipped))?")
BYTES_OF_OUTPUT = "100000"  # that ctest keeps of a test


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


def start_ctest(folder: Path, names: set[str], report: Path) -> subprocess.Popen[str]:
    # Before CMake 3.29, ctest takes a list of tests only as their numbers.
    numbers = [str(n) for n, test in enumerate(registered_in(folder), 1) if test.name in names]
    selection = folder / "selected_tests.txt"
    selection.write_text(",".join(["0", "0", "0", *numbers]) + "\n")
    return subprocess.Popen(
        ["ctest", "-j", str(JOBS), "-I", selection, "--no-tests=error", "--output-on-failure",
         "--output-junit", report, "--test-output-size-failed", BYTES_OF_OUTPUT,
         "--test-output-truncation", "head"],
        cwd=folder, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
        text=True, errors="replace")


def follow(ctest: subprocess.Popen[str], results: Results) -> None:
    assert ctest.stdout is not None
    for line in ctest.stdout:
        results.log(line)
        if finished := FINISHED_TEST.match(line):
            results.state = f"{finished[1]} of {finished[2]}"
            if finished[4]:
                results.say("failing", finished[3])


def run_tests(preset: str, tests: list[Test], results: Results) -> None:
    """Adds an outcome for each test. One about which ctest says nothing has failed."""
    report = folder_of(preset) / "junit.xml"
    report.unlink(missing_ok=True)
    by_name = {test.name: test for test in tests}
    with results.stage(f"the tests of {preset}"):
        with start_ctest(folder_of(preset), set(by_name), report) as ctest:
            follow(ctest, results)
        for case in ElementTree.parse(report).iter("testcase") if report.exists() else []:
            name, output = case.get("name", ""), case.findtext("system-out", "")
            outcome = outcome_of(case)
            # ctest adds the tests that prepare a fixture for a selected one.
            results.add(by_name.pop(name, Test(name)), outcome,
                        reason_for_skip(output) if outcome is Outcome.SKIPPED else output)
        for test in by_name.values():
            results.add(test, Outcome.FAILED, "ctest did not run it")
