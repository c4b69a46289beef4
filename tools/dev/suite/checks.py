"""The checks of --ci and --full that are commands of their own, rather than tests of a build."""

import os
import subprocess
import tempfile
from concurrent.futures import ThreadPoolExecutor, as_completed
from dataclasses import dataclass
from pathlib import Path

from suite.builds import JOBS, folder_of
from suite.cases import ALL_SKIPPED, REPORT_VARIABLE, Case, read_cases
from suite.costs import Cost
from suite.results import Outcome, Results
from suite.systems import built_in_systems, scenario_names
from suite.tree import ROOT

CANNOT_RUN = 4  # the exit status of the scripts in tools/dev when something is missing
SECONDS_UNTIL_HUNG = 3600
SCENARIOS_IN_A_CHECK = 6


@dataclass(frozen=True)
class Check:
    test: str
    command: list[str]
    may_be_skipped: bool = False  # otherwise a check that cannot run fails
    has_cases: bool = False  # which it reports as cases.py describes


@dataclass(frozen=True)
class Finished:
    outcome: Outcome
    output: str  # of a skipped check, the reason
    seconds: float  # of processor time
    cases: list[Case]


def succeeds(*command: str) -> bool:
    try:
        return subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True,
                              check=False).returncode == 0
    except OSError:
        return False


def skipped(test: str, reason: str) -> Check:
    return Check(test, ["sh", "-c", f'echo "$0"; exit {CANNOT_RUN}', reason], may_be_skipped=True)


def runner_of(preset: str) -> str:
    return str(folder_of(preset) / "bin/determinism_runner")


def comparisons(what: str, command: list[str], scenarios: list[str]) -> list[Check]:
    """The runner compares its runs with the baseline. Small checks keep all processors busy."""
    batches = [scenarios[first:first + SCENARIOS_IN_A_CHECK]
               for first in range(0, len(scenarios), SCENARIOS_IN_A_CHECK)]
    return [Check(f"determinism of {names[0]} to {names[-1]} {what}", [*command, *names])
            for names in batches]


def determinism_of_release(is_full: bool) -> list[Check]:
    runner = runner_of("release")
    checks = [Check("determinism of the last of 1,000 runs in a process",
                    [runner, "--last-of", "1000", "crdt/counter"])]
    if not is_full:
        return checks
    fixed_addresses = ["setarch", os.uname().machine, "--addr-no-randomize"]
    unrandomised = comparisons("without address randomisation",
                               [*fixed_addresses, runner, "--seeds", "1"], scenario_names())
    if not succeeds(*fixed_addresses, "true"):
        unrandomised = [skipped(check.test, "not permitted here") for check in unrandomised]
    checks += comparisons("with ten seeds", [runner, "--seeds", "10"], scenario_names())
    return checks + unrandomised


def instruction_counts() -> list[Check]:
    rows = {"engine": ["engine"], "systems": built_in_systems(), "programs": ["programs"]}
    return [Check(f"the instruction counts of {part}", ["tools/dev/instructions", *names],
                  may_be_skipped=True)
            for part, names in rows.items()]


def known_bugs() -> Check:
    """Two cheap rows of the benchmark of public bugs, which share a hunt and a control."""
    test = "two known bugs"
    if os.environ.get("SEEDBED_NO_INSTALL") == "1":
        return skipped(test, "their packages may not be installed")
    script = f"""
        "$SEEDBED" exec --seeds 1 -- true ||
            {{ echo the supervisor cannot run; exit {CANNOT_RUN}; }}
        tools/dev/known_bugs pysyncobj-166 pysyncobj-169 || exit 1"""
    return Check(test, ["env", f"SEEDBED={folder_of('release')}/bin/seedbed",
                        f"XDG_CACHE_HOME={ROOT}/build/cache", "sh", "-c", script],
                 may_be_skipped=True)


def checks_of_code(is_full: bool) -> list[Check]:
    """The long ones come first, so that the short ones fill the processors at the end."""
    release_pins = Check("the pins of the release resolve", ["tools/dev/release", "--resolve"],
                         may_be_skipped=True)
    return [
        Check("the linters", ["tools/dev/lint"]),
        # The test Tree.IsFormatted skips itself without this version.
        Check("clang-format-14 is installed", ["clang-format-14", "--version"]),
        *([known_bugs()] if is_full else []),
        *instruction_counts(),
        Check("the mutation tool", ["tools/dev/blind_spots", "--test"]),
        *([release_pins] if is_full else []),
        *determinism_of_release(is_full),
    ]


def checks_of_pages() -> list[Check]:
    return [Check("the site", ["tools/dev/site", "--test"]),
            Check("the changelog has the version", ["tools/dev/release", "--check"])]


def run_check(check: Check) -> Finished:
    command = ["timeout", "--foreground", "--verbose", str(SECONDS_UNTIL_HUNG), *check.command]
    with tempfile.TemporaryDirectory() as scratch:
        report = Path(scratch) / "cases.xml"
        variables = {**os.environ, REPORT_VARIABLE: str(report)} if check.has_cases else None
        with subprocess.Popen(command, cwd=ROOT, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, errors="replace",
                              env=variables) as process:
            assert process.stdout is not None
            output = process.stdout.read()
            _, status, usage = os.wait4(process.pid, 0)
            code = process.returncode = os.waitstatus_to_exitcode(status)
        cases = read_cases(report)
    seconds = usage.ru_utime + usage.ru_stime
    if (code == CANNOT_RUN and check.may_be_skipped) or (code == ALL_SKIPPED and cases):
        return Finished(Outcome.SKIPPED, output.strip().rpartition("\n")[2], seconds, cases)
    return Finished(Outcome.PASSED if code == 0 else Outcome.FAILED, output, seconds, cases)


def run_checks(what: str, checks: list[Check], results: Results) -> None:
    pool = ThreadPoolExecutor(JOBS)
    try:
        with results.step(what):
            results.state = f"0 of {len(checks)}"
            running = {pool.submit(run_check, check): check for check in checks}
            for count, future in enumerate(as_completed(running), 1):
                check, done = running[future], future.result()
                results.costs.append(Cost(check.test, what, done.seconds))
                results.log(done.output)
                if check.has_cases:
                    results.add_cases(check.test, done.cases, done.outcome, done.output)
                else:
                    results.add(check.test, done.outcome, done.output)
                results.state = f"{count} of {len(checks)}"
    finally:
        pool.shutdown(cancel_futures=True)
