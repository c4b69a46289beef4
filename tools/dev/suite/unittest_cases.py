"""Runs cases of unittest, and reports them as cases.py describes.

    sys.exit(run_cases(unittest.defaultTestLoader.loadTestsFromName("reports_test")))
"""

import unittest
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING

from suite.cases import Case, run_with_report, write_cases

if TYPE_CHECKING:
    from _typeshed import OptExcInfo


class Result(unittest.TextTestResult):
    """Also keeps the ids of the cases that passed, or of which a subtest passed."""

    passed: frozenset[str] = frozenset()

    def addSuccess(self, test: unittest.TestCase) -> None:
        super().addSuccess(test)
        self.passed |= {test.id()}

    def addSubTest(self, test: unittest.TestCase, subtest: unittest.TestCase,
                   err: "OptExcInfo | None") -> None:
        super().addSubTest(test, subtest, err)
        if err is None:
            self.passed |= {test.id()}


def tests_of(suite: unittest.TestSuite) -> Iterator[unittest.TestCase]:
    for test in suite:
        yield from tests_of(test) if isinstance(test, unittest.TestSuite) else [test]


def fixtures_of(test: unittest.TestCase) -> set[str]:
    """The ids under which unittest reports a skip of the test's whole class or module."""
    module, name = type(test).__module__, type(test).__qualname__
    return {f"setUpClass ({module}.{name})", f"setUpModule ({module})"}


def cases_of(tests: list[unittest.TestCase], result: Result) -> list[Case]:
    failed = [test for test, _ in result.failures + result.errors] + result.unexpectedSuccesses
    # A subtest fails its case, but is skipped on its own.
    failed_ids = {getattr(test, "test_case", test).id() for test in failed}
    passed_ids = {*result.passed, *(test.id() for test, _ in result.expectedFailures)} - failed_ids
    skips = []
    for skipped, reason in result.skipped:
        affected = [test for test in tests if skipped.id() in fixtures_of(test)] or [skipped]
        skips += [(test.id(), reason) for test in affected]

    def name_of(test_id: str) -> str:
        """Without the name of the module, which every id of a case begins with."""
        return test_id.removeprefix(f"{type(tests[0]).__module__}.")

    return [*(Case(name_of(test_id)) for test_id in sorted(passed_ids)),
            *(Case(name_of(test_id), has_failed=True) for test_id in sorted(failed_ids)),
            *(Case(name_of(test_id), reason_for_skip=reason) for test_id, reason in skips)]


def run_cases(suite: unittest.TestSuite) -> int:
    """Returns the exit status of the test."""
    tests = list(tests_of(suite))  # a suite forgets the tests that it has run

    def run(report: Path) -> bool:
        runner = unittest.TextTestRunner(verbosity=2)
        vars(runner)["resultclass"] = Result  # mypy refuses this class as the argument
        result = runner.run(suite)
        assert isinstance(result, Result)
        write_cases(report, cases_of(tests, result))
        return result.wasSuccessful()

    return run_with_report(run)
