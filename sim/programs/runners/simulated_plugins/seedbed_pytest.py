"""The plugin of `seedbed exec --suite` for pytest. It runs inside the simulation.

After the collection it asks Seedbed for a test, runs that one, and reports how it ended. If Seedbed
names none, it reports the list of tests. With SEEDBED_TEST_ORDER, it runs several tests as the
command would, and reports the result of each. It has no asserts: PYTEST_DONT_REWRITE.
"""

from __future__ import annotations

import collections
import gc
import os
import random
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
RESULTS_FILE = "/proc/seedbed/results"

# A pytest that a test starts must not load this plugin.
VARIABLES = {name: os.environ.get(name, "") for name in ("PYTEST_PLUGINS", "SEEDBED_TEST_ORDER")}
ORDER = os.environ.pop("SEEDBED_TEST_ORDER", None)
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


class Attempts:
    """What the phases and attempts of one test have shown."""

    def __init__(self) -> None:
        self.result = {"outcome": "absent"}
        self.failed_report: pytest.TestReport | None = None
        self.failure_text = ""

    def note_failure(self, report: pytest.TestReport) -> None:
        self.failed_report = report
        self.result = {"outcome": "failed", "test": without_parameters(report.nodeid)}
        captured = "".join(f"--- {title} ---\n{text}\n" for title, text in report.sections)
        self.failure_text = f"{captured}{report.longreprtext}\nFAILED {report.nodeid}"

    def note(self, report: pytest.TestReport) -> None:
        if report is self.failed_report and report.skipped:  # a later hook has excused it
            self.failure_text = ""
        if self.failure_text:
            return
        if report.failed:
            self.note_failure(report)
        elif report.when == "call" or report.skipped:
            self.result = {"outcome": "skipped" if report.skipped else "passed"}


class Plugin:
    def __init__(self) -> None:
        # The items of each function, before any plugin shuffles or deselects them.
        self.cases: dict[str, list[pytest.Item]] = collections.defaultdict(list)
        self.positions: dict[pytest.Item, int] = {}  # among the cases of its function
        self.attempts: dict[str, Attempts] = collections.defaultdict(Attempts)

    def pytest_itemcollected(self, item: pytest.Item) -> None:
        cases = self.cases[without_parameters(item.nodeid)]
        self.positions[item] = len(cases)
        cases.append(item)

    def id_of(self, item: pytest.Item) -> str:
        if item.nodeid == without_parameters(item.nodeid) or item not in self.positions:
            return item.nodeid
        return f"{item.nodeid} #{self.positions[item]}"

    def find(self, test: str, by_id: dict[str, pytest.Item]) -> list[pytest.Item]:
        """Parameters may be random. A case then has another name in each seed, but one position."""
        name, _, position = test.rpartition(" #")
        item = by_id.get(test) or by_id.get(name)
        if item:
            return [item]
        cases = self.cases[without_parameters(name)]
        return cases[int(position):][:1] if position.isdigit() else []

    # This sees each attempt after xfail has had its say, and before any plugin decides to retry.
    @pytest.hookimpl(hookwrapper=True)
    def pytest_runtest_makereport(self, item: pytest.Item,
                                  call: pytest.CallInfo[None]) -> Generator[None, Any, None]:
        report = (yield).get_result()
        attempts = self.attempts[report.nodeid]
        if report.failed and not attempts.failure_text:
            attempts.note_failure(report)
            if call.excinfo:
                attempts.result.update(describe_exception(call.excinfo.value, file_of(item)))

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        self.attempts[report.nodeid].note(report)


def shuffled(items: list[pytest.Item], seed: str) -> list[pytest.Item]:
    """Modules and classes stay together, and two tests have the same order in any part."""
    return sorted(items, key=lambda item: [random.Random(seed + node.nodeid).random()
                                           for node in item.listchain()])


class SeveralTests(Plugin):
    """With pytest-xdist, each worker selects and reports, and the first process does neither."""

    def __init__(self) -> None:
        super().__init__()
        self.results_file = os.open(RESULTS_FILE, os.O_WRONLY)
        self.names: dict[pytest.Item, str] = {}  # as Seedbed has given them
        write(self.results_file, b"{}\n")

    @pytest.hookimpl(hookwrapper=True, tryfirst=True)
    def pytest_collection_modifyitems(self, items: list[pytest.Item]) -> Generator[None, Any, None]:
        by_id = {item.nodeid: item for item in items}
        yield
        tests = ask_for_test().splitlines()
        self.names = {item: test for test in tests for item in self.find(test, by_id)}
        if tests:
            items[:] = [item for item in items if item in self.names]
        if ORDER != "0":
            items[:] = shuffled(items, str(ORDER))

    @pytest.hookimpl(hookwrapper=True, tryfirst=True)
    def pytest_runtest_protocol(self, item: pytest.Item) -> Generator[None, Any, None]:
        yield
        result = {"id": self.names.get(item) or self.id_of(item),
                  **self.attempts[item.nodeid].result}
        write(self.results_file, dumps(result).encode() + b"\n")

    @pytest.hookimpl(hookwrapper=True, tryfirst=True)
    def pytest_sessionfinish(self, session: pytest.Session) -> Generator[None, Any, None]:
        yield
        has_failure = any(attempts.failure_text for attempts in self.attempts.values())
        if session.exitstatus == pytest.ExitCode.TESTS_FAILED and not has_failure:
            session.exitstatus = 0  # as at a threshold of coverage


def run_finalizers(session: pytest.Session, attempts: Attempts) -> None:
    """From 8.4 on, pytest collects garbage as it exits, and fails if a `__del__` raises an error.

    Older objects would cost too much here. They are left to the runs of several tests."""
    plugin = session.config.pluginmanager.get_plugin("unraisableexception")
    check = getattr(plugin, "collect_unraisable", None)
    if check is None or not session.items:
        return
    gc.collect(1)
    try:
        check(session.config)
    except Exception as error:
        item = session.items[0]
        attempts.failure_text = f"{traceback.format_exc()}\nFAILED {item.nodeid}"
        attempts.result = {"outcome": "failed", "test": without_parameters(item.nodeid),
                           **describe_exception(error.__cause__ or error, file_of(item))}


class OneTest(Plugin):
    is_parallel = False  # the command has asked for pytest-xdist

    def __init__(self) -> None:
        super().__init__()
        self.report_file = os.open(REPORT_FILE, os.O_WRONLY)
        self.uncollected: dict[str, dict[str, object]] = {}  # --doctest-modules has each file twice
        self.status: int | None = None
        self.ended_threads: list[str] = []  # pytest has these only in its summary of warnings

    def pytest_warning_recorded(self, warning_message: Any) -> None:
        if warning_message.category.__name__ == "PytestUnhandledThreadExceptionWarning":
            self.ended_threads.append(str(warning_message.message))

    def send(self, report: object) -> None:
        write(self.report_file, dumps(report).encode())

    def leave(self) -> NoReturn:
        sys.stdout.flush()
        _exit(self.status or 0)

    def pytest_collectreport(self, report: pytest.CollectReport) -> None:
        if not report.passed:
            self.uncollected[report.nodeid] = {
                "group": report.nodeid, "name": "(all tests)", "skipped": report.skipped,
                "error": report.longreprtext if report.failed else ""}

    def listing(self, items: list[pytest.Item]) -> dict[str, object]:
        kept = set(items)
        is_reordered = items != [item for item in self.positions if item in kept]
        return {"varies": self.is_parallel or is_reordered, "tests": [
            *self.uncollected.values(),
            *({"group": os.path.relpath(file_of(item)), "name": item.nodeid.partition("::")[2],
               "id": self.id_of(item)} for item in items)]}

    @pytest.hookimpl(hookwrapper=True, trylast=True)
    def pytest_runtestloop(self, session: pytest.Session) -> Generator[None, Any, None]:
        if session.testsfailed and not session.config.option.continue_on_collection_errors:
            yield  # pytest reports the errors of its collection
            return
        # Freeing the other items would cost each test as much as the suite is long.
        collected = session.items
        by_id = {item.nodeid: item for item in collected}
        gc.collect(1)
        test = ask_for_test()
        if not test:
            self.send(self.listing(collected))
            self.leave()
        session.items = self.find(test, by_id)
        loop = yield
        attempts = self.attempts[session.items[0].nodeid if session.items else ""]
        if loop.excinfo and not attempts.failure_text:
            return  # pytest.exit(), or an error of pytest itself
        if not attempts.failure_text:
            run_finalizers(session, attempts)
        self.send(attempts.result)
        self.status = int(attempts.result["outcome"] == "failed")
        print("", *self.ended_threads, attempts.failure_text, sep="\n")
        # The end of the session is about the whole suite. Only a thread that keeps Python from
        # exiting, and that a hook may still stop, is this test's business.
        if self.status or sum(not thread.daemon for thread in threading.enumerate()) == 1:
            self.leave()

    @pytest.hookimpl(hookwrapper=True, tryfirst=True)
    def pytest_sessionfinish(self, session: pytest.Session) -> Generator[None, Any, None]:
        yield
        if self.status is not None:
            session.exitstatus = self.status


@pytest.hookimpl(hookwrapper=True, tryfirst=True)
def pytest_cmdline_main(config: pytest.Config) -> Generator[None, Any, None]:
    OneTest.is_parallel = bool(getattr(config.option, "numprocesses", 0))
    if ORDER is not None and OneTest.is_parallel:
        os.environ.update(VARIABLES)  # for the workers of pytest-xdist
    elif ORDER is None and hasattr(config.option, "numprocesses"):  # they would collect the tests
        vars(config.option).update(numprocesses=0, dist="no", distload=False, tx=[])
    yield


@pytest.hookimpl(trylast=True)
def pytest_sessionstart(session: pytest.Session) -> None:
    session.config.pluginmanager.register(OneTest() if ORDER is None else SeveralTests())
