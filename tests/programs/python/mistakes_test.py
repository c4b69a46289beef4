"""A correct workload passes, and none of the mistakes that users make in it passes silently.

The workload is in mistakes/. It runs under `seedbed hunt`, pytest and `go test`. A front end
that would only repeat what another one shows of a mistake runs with SEEDBED_FULL=1.
"""

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

import pytest
from harness import IS_FULL_SUITE, SEEDBED, require_supervisor, run

HERE = Path(__file__).parent
COMMAND, PYTEST, GO = "command", "pytest", "go"
ALL, PYTHON, TESTS = (COMMAND, PYTEST, GO), (COMMAND, PYTEST), (PYTEST, GO)
# With these settings each seed has a crash, and the crash loses all that was not synced.
SETTINGS = [
    "faults.dose[0].odds_percent=100",
    "faults.dose[0].duration_ms=150..250",
    "disk.lose_unsynced_percent=100",
    "workload.minimum_ok_percent=20",
    "limits.progress_ms=2000",
    "limits.settle_ms=0",
]


class Mistake(NamedTuple):
    name: str  # the programs read it from the variable MISTAKE
    message: str  # what the user must be told
    front_ends: tuple[str, ...] = ALL
    settings: tuple[str, ...] = ()
    options: tuple[str, ...] = ()  # of `seedbed hunt`
    only_if_full: tuple[str, ...] = ()  # among the front ends


MISTAKES = [
    Mistake("server_never_syncs", "reads are fresh"),
    Mistake("data_outside_the_disk", "register.log", only_if_full=TESTS),
    Mistake("server_exits_at_once", "Progress", only_if_full=PYTHON),
    Mistake("slow_setup", "after_setup", settings=("role[register].setup=sleep 1.9",),
            only_if_full=TESTS),
    Mistake("unknown_fault", "crush", settings=("faults.dose[0].fault=crush",),
            only_if_full=PYTHON),
    Mistake("missing_program", "absent", settings=("role[register].command=./absent",),
            only_if_full=PYTHON),
    Mistake("wrong_port", "Progress", only_if_full=(PYTEST,)),
    Mistake("writes_raise", "invalid", only_if_full=(PYTEST,)),
    Mistake("writes_are_refused", "HTTP 401", only_if_full=(PYTEST,)),
    Mistake("operations_never_end", "inconclusive", only_if_full=(PYTEST,)),
    Mistake("goal_is_never_met", "a miracle", only_if_full=(PYTEST,)),
    Mistake("client_gives_up", "final turns", only_if_full=(PYTEST,)),
    Mistake("client_takes_no_turns", "inconclusive"),
    Mistake("client_crashes", "a typo"),
    Mistake("client_crashes_in_a_thread", "a typo", (GO,)),
    Mistake("client_asserts", "an expectation fails"),
    Mistake("client_asserts_in_a_thread", "an expectation fails"),
    Mistake("client_fails_the_test", "an expectation fails", TESTS),
    Mistake("client_skips_the_test", "not today", TESTS),
    Mistake("client_swaps_arguments", "no text", PYTHON),
    Mistake("no_check", "inconclusive"),
    Mistake("no_check", "inconclusive", (COMMAND,), options=("--explorer=dense",)),
    Mistake("checker_examines_nothing", "examined nothing", only_if_full=(PYTEST,)),
    Mistake("checker_crashes", "a typo"),
    Mistake("checker_crashes_in_a_thread", "a typo", (GO,)),
    Mistake("checker_exits", "printed nothing"),
    Mistake("checker_asserts", "an expectation fails"),
    Mistake("checker_asserts_in_a_thread", "an expectation fails"),
    Mistake("checker_fails_the_test", "an expectation fails", TESTS),
    Mistake("checker_skips_the_test", "not today", TESTS),
    Mistake("checker_swaps_arguments", "no text", PYTHON),
    Mistake("checker_returns_false", "run.always()", PYTHON),
    Mistake("checker_returns_findings", "run.report()", PYTHON),
    Mistake("checker_yields_findings", "generator", PYTHON),
    Mistake("checker_is_async", "async", PYTHON),
]


@pytest.fixture(scope="module")
def go_test(tmp_path_factory):
    if shutil.which("go") is None:
        pytest.skip("package golang-go is not installed")
    binary = tmp_path_factory.mktemp("go") / "workload.test"
    build = ["go", "test", "-vet=off", "-c", "-o", binary]
    subprocess.run(build, cwd=HERE / "mistakes", check=True)
    return binary


@pytest.fixture
def run_workload(request, tmp_path):
    """Returns the exit code, and the output on one line."""
    require_supervisor()

    def run_in(front_end, mistake):
        folder = shutil.copytree(HERE / "mistakes", tmp_path / "project")
        settings = [*SETTINGS, *mistake.settings]
        if front_end == COMMAND:
            scenario = folder / "workload.textproto"
            if mistake.name == "no_check":
                scenario.write_text(scenario.read_text().replace("checker {", "# checker {"))
            command = [SEEDBED, "hunt", scenario.name, "--seeds=2", "--workers=1", "--store=none"]
            command += [*mistake.options, *(f"--set={setting}" for setting in settings)]
        elif front_end == PYTEST:
            command = [sys.executable, "-m", "pytest", "-p", "pytest_seedbed.plugin", "workload.py"]
            command += [f"--seedbed-command={SEEDBED}", f"--basetemp={tmp_path / 'temporary'}"]
            command += ["--seedbed-workers=1", "--seedbed-shrink-time=1ms"]
        else:
            command = [request.getfixturevalue("go_test"), f"-seedbed.command={SEEDBED}"]
            command += ["-seedbed.workers=1", "-seedbed.shrink-time=1ms"]
        variables = {
            **os.environ,
            "MISTAKE": mistake.name,
            "SETTINGS": json.dumps(settings),
            "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}",
        }
        ended = run(None, *command, cwd=folder, env=variables)
        return ended.returncode, ended.text

    return run_in


@pytest.mark.parametrize("front_end", ALL)
def test_the_correct_workload_passes_without_a_warning(run_workload, front_end):
    code, output = run_workload(front_end, Mistake("none", ""))
    assert code == 0 and "warning" not in output.lower(), output


@pytest.mark.parametrize(
    ("front_end", "mistake"),
    [
        pytest.param(front_end, mistake, id="-".join([front_end, mistake.name, *mistake.options]))
        for mistake in MISTAKES
        for front_end in mistake.front_ends
        if IS_FULL_SUITE or front_end not in mistake.only_if_full
    ],
)
def test_a_mistake_fails_and_is_named(run_workload, front_end, mistake):
    code, output = run_workload(front_end, mistake)
    assert code != 0 and mistake.message in output, output
