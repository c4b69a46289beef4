"""Runs a command of unittest inside the simulation, and reports the result of each test.

    python3 seedbed_unittest.py -m unittest ARGUMENTS
    python3 seedbed_unittest.py SCRIPT ARGUMENTS
"""

from __future__ import annotations

import json
import os
import runpy
import sys
import unittest
from typing import Any

# A failure outside of a test bears one of these names, or that of a module that cannot be imported.
FIXTURES = ("setUpClass", "tearDownClass", "setUpModule", "tearDownModule")
OUTCOMES = {"addSuccess": "passed", "addSubTest": "passed", "addFailure": "failed",
            "addError": "failed", "addUnexpectedSuccess": "failed", "addSkip": "skipped",
            "addExpectedFailure": "skipped"}

results = os.open("/proc/seedbed/results", os.O_WRONLY)


def send(result: dict[str, str]) -> None:
    os.write(results, json.dumps(result).encode() + b"\n")


def watch(method: str, outcome: str) -> None:
    original = getattr(unittest.TestResult, method)

    def report(result: unittest.TestResult, test: unittest.TestCase, *details: Any) -> Any:
        # The tests of doctest, and those that stand for a fixture, have no method of their own.
        names = [getattr(test, "_testMethodName", ""), test.id().rpartition(".")[2]]
        if outcome == "passed":
            names += [*FIXTURES, type(test).__module__.rpartition(".")[2]]
        for name in filter(None, names):
            send({"id": name, "outcome": outcome})
        return original(result, test, *details)

    setattr(unittest.TestResult, method, report)


def main() -> None:
    send({})
    for method, outcome in OUTCOMES.items():
        watch(method, outcome)
    if sys.argv[1] == "-m":
        sys.argv, sys.path[0] = sys.argv[2:], os.getcwd()
        runpy.run_module("unittest", run_name="__main__", alter_sys=True)
    else:
        sys.argv, sys.path[0] = sys.argv[1:], os.path.dirname(os.path.abspath(sys.argv[1]))
        runpy.run_path(sys.argv[0], run_name="__main__")


if __name__ == "__main__":
    main()
