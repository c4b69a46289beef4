"""The checks of --ci and --full that are commands of their own, rather than tests of a build."""

import os
import subprocess
from concurrent.futures import ThreadPoolExecutor, as_completed
from dataclasses import dataclass

from suite.builds import JOBS, folder_of
from suite.groups import CASE_OF_A_PROGRAM
from suite.results import Outcome, Results, Test
from suite.systems import built_in_systems, scenario_names
from suite.tree import ROOT

CANNOT_RUN = 4  # the exit status of the scripts in tools/dev when something is missing
SECONDS_UNTIL_HUNG = 3600


@dataclass(frozen=True)
class Check:
    test: Test
    command: list[str]
    may_be_skipped: bool = False  # otherwise a check that cannot run fails


def succeeds(*command: str) -> bool:
    try:
        return subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True,
                              check=False).returncode == 0
    except OSError:
        return False


def skipped(test: Test, reason: str) -> Check:
    return Check(test, ["sh", "-c", f'echo "$0"; exit {CANNOT_RUN}', reason], may_be_skipped=True)


def runner_of(preset: str) -> str:
    return str(folder_of(preset) / "bin/determinism_runner")


def comparisons(what: str, command: list[str], place: str, scenarios: list[str]) -> list[Check]:
    """One check for each folder of scenarios. The runner compares its runs with the baseline."""
    by_folder: dict[str, list[str]] = {}
    for name in scenarios:
        by_folder.setdefault(name.partition("/")[0], []).append(name)
    return [
        Check(Test(f"determinism of {folder} {what}",
                   "programs" if CASE_OF_A_PROGRAM.fullmatch(folder) else "systems", place),
              [*command, *names])
        for folder, names in by_folder.items()
    ]


def determinism_of_release(is_full: bool) -> list[Check]:
    runner, place = runner_of("release"), "release/tests/determinism/"
    checks = [Check(Test("determinism of the last of 1,000 runs in a process", "systems", place),
                    [runner, "--last-of", "1000", "crdt/counter"])]
    fixed_addresses = ["setarch", os.uname().machine, "--addr-no-randomize"]
    unrandomised = comparisons("without address randomisation",
                               [*fixed_addresses, runner, "--seeds", "1"], place, scenario_names())
    if not succeeds(*fixed_addresses, "true"):
        unrandomised = [skipped(check.test, "not permitted here") for check in unrandomised]
    if is_full:
        checks += comparisons("with ten seeds", [runner, "--seeds", "10"], place, scenario_names())
    return checks + unrandomised


def instruction_counts() -> list[Check]:
    rows = {"engine": ["engine"], "systems": built_in_systems(), "programs": ["programs"]}
    return [Check(Test(f"the instruction counts of {group}", group, "release/tests/budget/"),
                  ["tools/dev/instructions", *names], may_be_skipped=True)
            for group, names in rows.items()]


def known_bugs() -> Check:
    """Two cheap rows of the benchmark of public bugs, which share a hunt and a control."""
    test = Test("two known bugs", "programs")
    if os.environ.get("SEEDBED_NO_INSTALL") == "1":
        return skipped(test, "their packages may not be installed")
    script = f"""
        "$SEEDBED" exec --seeds 1 -- true ||
            {{ echo the supervisor cannot run; exit {CANNOT_RUN}; }}
        tools/dev/known_bugs pysyncobj-166 pysyncobj-169 || exit 1"""
    return Check(test, ["env", f"SEEDBED={folder_of('release')}/bin/seedbed",
                        f"XDG_CACHE_HOME={ROOT}/build/cache", "sh", "-c", script],
                 may_be_skipped=True)


def thorough_checks(is_full: bool) -> list[Check]:
    """The long ones come first, so that the short ones fill the processors at the end."""
    return [
        Check(Test("the linters", "tree"), ["tools/dev/lint"]),
        # The test Tree.IsFormatted skips itself without this version.
        Check(Test("clang-format-14 is installed", "tree"), ["clang-format-14", "--version"]),
        Check(Test("the site", "tree"), ["tools/dev/site", "--test"]),
        known_bugs(),
        *instruction_counts(),
        Check(Test("the mutation tool", "systems"), ["tools/dev/blind_spots", "--test"]),
        Check(Test("the pins of the release resolve", "pins"), ["tools/dev/release", "--resolve"],
              may_be_skipped=True),
        *determinism_of_release(is_full),
    ]


def run_check(check: Check) -> tuple[Outcome, str]:
    command = ["timeout", "--foreground", "--verbose", str(SECONDS_UNTIL_HUNG), *check.command]
    done = subprocess.run(command, cwd=ROOT, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, errors="replace", check=False)
    if done.returncode == CANNOT_RUN and check.may_be_skipped:
        return Outcome.SKIPPED, done.stdout.strip().rpartition("\n")[2]
    return Outcome.PASSED if done.returncode == 0 else Outcome.FAILED, done.stdout


def run_checks(what: str, checks: list[Check], results: Results) -> None:
    if not checks:
        return
    pool = ThreadPoolExecutor(JOBS)
    try:
        with results.stage(what):
            results.state = f"0 of {len(checks)}"
            running = {pool.submit(run_check, check): check for check in checks}
            for count, future in enumerate(as_completed(running), 1):
                outcome, output = future.result()
                results.log(output)
                results.add(running[future].test, outcome, output)
                results.state = f"{count} of {len(checks)}"
    finally:
        pool.shutdown(cancel_futures=True)
