"""The plugin of `seedbed exec --suite` for pytest. It runs inside the simulation.

After the collection it asks Seedbed for a test, runs that one, and reports how it ended. If Seedbed
names none, it reports the list of tests. It has no asserts: PYTEST_DONT_REWRITE.
"""

from __future__ import annotations

import collections
import os
import sys
import threading
import traceback
from collections.abc import Generator
from json import dumps
from os import _exit, write  # a test may replace the modules' attributes
from time import sleep
from typing import Any, NoReturn

import pytest

CHOICE_FILE = "/proc/seedbed/test"
REPORT_FILE = "/proc/seedbed/report"

# A pytest that a test starts must not load this plugin.
os.environ["PYTEST_PLUGINS"] = ",".join(
    name for name in os.environ.get("PYTEST_PLUGINS", "").split(",") if name != __name__)


def ask_for_test() -> str:
    while not os.path.exists(CHOICE_FILE):
        sleep(0.003)
    with open(CHOICE_FILE, encoding="utf-8") as file:
        return file.read()


def without_parameters(node_id: str) -> str:
    file, separator, name = node_id.partition("::")
    return file + separator + name.partition("[")[0]


def describe_exception(error: BaseException, file: str) -> dict[str, str]:
    """The site is the innermost frame in the test's own file, if there is one."""
    frames = traceback.extract_tb(error.__traceback__)
    fields = {"exception": type(error).__name__}
    for frame in ([frame for frame in frames if frame.filename == file] or frames)[-1:]:
        name = os.path.basename(frame.filename)
        fields.update(site=f"{name}, {frame.name}: {frame.line}", place=f"{name}:{frame.lineno}")
    return fields


def file_of(item: pytest.Item) -> str:
    return str(getattr(item, "path", None) or item.fspath)


class OneTest:
    def __init__(self) -> None:
        self.report_file = os.open(REPORT_FILE, os.O_WRONLY)
        self.uncollected: dict[str, dict[str, object]] = {}  # --doctest-modules has each file twice
        # The items of each function, before any plugin shuffles or deselects them.
        self.cases: dict[str, list[pytest.Item]] = collections.defaultdict(list)
        self.result = {"outcome": "absent"}
        self.failed_report: pytest.TestReport | None = None
        self.failure_text = ""
        self.status: int | None = None

    def send(self, report: object) -> None:
        write(self.report_file, dumps(report).encode())

    def leave(self) -> NoReturn:
        sys.stdout.flush()
        _exit(self.status or 0)

    def pytest_itemcollected(self, item: pytest.Item) -> None:
        self.cases[without_parameters(item.nodeid)].append(item)

    def pytest_collectreport(self, report: pytest.CollectReport) -> None:
        if not report.passed:
            self.uncollected[report.nodeid] = {
                "group": report.nodeid, "name": "(all tests)", "skipped": report.skipped,
                "error": report.longreprtext if report.failed else ""}

    def list_tests(self, items: list[pytest.Item]) -> list[dict[str, object]]:
        suffixes = {id(item): f" #{position}" for name, cases in self.cases.items()
                    for position, item in enumerate(cases) if item.nodeid != name}
        return list(self.uncollected.values()) + [
            {"group": os.path.relpath(file_of(item)), "name": item.nodeid.partition("::")[2],
             "id": item.nodeid + suffixes.get(id(item), "")} for item in items]

    def find(self, test: str, by_id: dict[str, pytest.Item]) -> list[pytest.Item]:
        """Parameters may be random. A case then has another name in each seed, but one position."""
        name, _, position = test.rpartition(" #")
        item = by_id.get(test) or by_id.get(name)
        if item:
            return [item]
        cases = self.cases[without_parameters(name)]
        return cases[int(position):][:1] if position.isdigit() else []

    @pytest.hookimpl(hookwrapper=True, trylast=True)
    def pytest_runtestloop(self, session: pytest.Session) -> Generator[None, Any, None]:
        if session.testsfailed and not session.config.option.continue_on_collection_errors:
            yield  # pytest reports the errors of its collection
            return
        # Freeing the other items would cost each test as much as the suite is long.
        collected = session.items
        by_id = {item.nodeid: item for item in collected}
        test = ask_for_test()
        if not test:
            self.send({"tests": self.list_tests(collected)})
            self.leave()
        session.items = self.find(test, by_id)
        loop = yield
        if loop.excinfo and not self.failure_text:
            return  # pytest.exit(), or an error of pytest itself
        self.send(self.result)
        self.status = int(self.result["outcome"] == "failed")
        print("\n" + self.failure_text)
        # The end of the session is about the whole suite. Only a thread that keeps Python from
        # exiting, and that a hook may still stop, is this test's business.
        if self.status or sum(not thread.daemon for thread in threading.enumerate()) == 1:
            self.leave()

    # This sees each attempt after xfail has had its say, and before any plugin decides to retry.
    @pytest.hookimpl(hookwrapper=True)
    def pytest_runtest_makereport(self, item: pytest.Item,
                                  call: pytest.CallInfo[None]) -> Generator[None, Any, None]:
        report = (yield).get_result()
        if report.failed and not self.failure_text:
            self.note_failure(report)
            if call.excinfo:
                self.result.update(describe_exception(call.excinfo.value, file_of(item)))

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        if report is self.failed_report and report.skipped:  # a later hook has excused it
            self.failure_text = ""
        if self.failure_text:
            return
        if report.failed:
            self.note_failure(report)
        elif report.when == "call" or report.skipped:
            self.result = {"outcome": "skipped" if report.skipped else "passed"}

    def note_failure(self, report: pytest.TestReport) -> None:
        self.failed_report = report
        self.result = {"outcome": "failed", "test": without_parameters(report.nodeid)}
        captured = "".join(f"--- {title} ---\n{text}\n" for title, text in report.sections)
        self.failure_text = f"{captured}{report.longreprtext}\nFAILED {report.nodeid}"

    @pytest.hookimpl(hookwrapper=True, tryfirst=True)
    def pytest_sessionfinish(self, session: pytest.Session) -> Generator[None, Any, None]:
        yield
        if self.status is not None:
            session.exitstatus = self.status


@pytest.hookimpl(hookwrapper=True, tryfirst=True)
def pytest_cmdline_main(config: pytest.Config) -> Generator[None, Any, None]:
    if hasattr(config.option, "numprocesses"):  # pytest-xdist would collect in other processes
        vars(config.option).update(numprocesses=0, dist="no", distload=False, tx=[])
    yield


@pytest.hookimpl(trylast=True)
def pytest_sessionstart(session: pytest.Session) -> None:
    session.config.pluginmanager.register(OneTest())
