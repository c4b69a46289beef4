"""The builds with sanitizers.

A sanitizer ends a process with status 1, which is also the status of a finding. So every program of
these builds writes its reports into one folder (tests/sanitizers), and a file there is a failure.
"""

import shutil
import subprocess
from pathlib import Path

from suite import builds
from suite.checks import comparisons, run_checks, runner_of
from suite.ctest import run_tests, tests_in
from suite.results import Results
from suite.systems import scenario_names
from suite.tree import ROOT

BOTH_SANITIZERS = "clang-asan"
# Snapshots of programs are off under AddressSanitizer.
UNDEFINED_BEHAVIOR_ALONE = "clang-ubsan"
SNAPSHOT_TESTS = "servers:Snapshots."
# The kernel, and the readers of other tools' histories. They need only a small part of the build.
TESTS_OF_CI = ("core", "fuzz", "history", "trace", "world")
# The rest of the code that reads what other programs wrote, and a short list of commands.
FURTHER_TESTS = ("compose", "guest", "images", "smoke", "traffic")
# A sanitized build has no arena, and has its own versions of the functions that the guard replaces.
# The other two tests touch a stack's guard page on purpose, which a sanitizer reports.
NOT_UNDER_SANITIZERS = ("core:RunArenaTest.", "core:GuardTest.", "core:GuardTable.",
                        "core:FiberDeathTest.AnOverflowHitsTheGuard",
                        "core:StackPoolDeathTest.TheByteBelowAStack")


def reports_folder(preset: str) -> Path:
    return builds.folder_of(preset) / "sanitizer_reports"


def forget_reports(preset: str) -> None:
    shutil.rmtree(reports_folder(preset), ignore_errors=True)
    reports_folder(preset).mkdir()
    reports_folder(preset).chmod(0o1777)  # some tests run as another user


def expect_planted_report(preset: str, mistake: str, results: Results) -> None:
    """Shows that a report arrives from a program without an environment, whose status is lost."""
    forget_reports(preset)
    subprocess.run([builds.folder_of(preset) / "bin/planted_mistake", mistake], env={},
                   capture_output=True, check=False)
    results.expect(f"the sanitizers of {preset} report a planted {mistake}",
                   any(reports_folder(preset).iterdir()))
    forget_reports(preset)


def expect_no_reports(preset: str, results: Results) -> None:
    reports = sorted(reports_folder(preset).iterdir())
    for report in reports:
        results.log(f"{report.name}:\n{report.read_text(errors='replace')}")
    beginning = reports[0].read_text(errors="replace").splitlines()[:30] if reports else []
    results.expect(f"the sanitizers of {preset} report nothing", not reports, "\n".join(
        [*beginning, f"{len(reports)} reports are in {reports_folder(preset).relative_to(ROOT)}"]))


def expect_planted_difference(results: Results) -> None:
    """Compilers differ in the order in which they evaluate arguments.

    A comparison that does not notice a protocol that depends on that order is worth nothing.
    """
    builds.build_release(["determinism_runner"], results)
    gcc, clang = (subprocess.run([runner_of(preset), "--planted"], capture_output=True,
                                 check=False).stdout for preset in ("release", BOTH_SANITIZERS))
    results.expect("the two compilers differ on a planted order of evaluation",
                   bool(gcc and clang and gcc != clang))


def compare_hashes(preset: str, results: Results) -> None:
    run_checks(f"the comparison of hashes in {preset}",
               comparisons(f"in {preset}", [runner_of(preset), "--seeds", "3"], scenario_names()),
               results)
    expect_planted_difference(results)


def run_under_both_sanitizers(is_full: bool, results: Results) -> bool:
    preset = BOTH_SANITIZERS
    if not builds.has_clang(preset, results):
        return False
    folders = TESTS_OF_CI + FURTHER_TESTS if is_full else TESTS_OF_CI
    targets = ["planted_mistake", "timed_test", *(f"tests/{folder}/all" for folder in folders),
               *(["determinism_runner"] if is_full else [])]
    # The tables of source lines take an eighth of the build, and only add to reports' call stacks.
    settings = {"CMAKE_CXX_FLAGS_DEBUG": "-O0 -g1" if is_full else "-O0"}
    if (builds.configure(preset, settings, results)
            and builds.build_without_warnings(preset, targets, results)):
        expect_planted_report(preset, "read", results)
        expect_planted_report(preset, "overflow", results)
        run_tests(preset, [test for test in tests_in(preset, folders, "quick")
                           if not test.startswith(NOT_UNDER_SANITIZERS)], results)
        if is_full:
            compare_hashes(preset, results)
        expect_no_reports(preset, results)
    return True


def run_snapshots_under_one_sanitizer(results: Results) -> bool:
    preset = UNDEFINED_BEHAVIOR_ALONE
    if not builds.has_clang(preset, results):
        return False
    if builds.build_without_warnings(preset, ["planted_mistake", "servers_test"], results):
        expect_planted_report(preset, "overflow", results)
        run_tests(preset, [test for test in tests_in(preset, ["servers"], "full")
                           if test.startswith(SNAPSHOT_TESTS)], results)
        expect_no_reports(preset, results)
    return True
