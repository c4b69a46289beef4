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
from suite.systems import changed_systems, protocols_of, scenario_names, scenarios_of
from suite.tree import ROOT

BOTH_SANITIZERS = "clang-asan"
# Snapshots of programs are off under AddressSanitizer.
UNDEFINED_BEHAVIOR_ALONE = "clang-ubsan"
SNAPSHOT_TESTS = "servers:Snapshots."
# The code that reads what other programs wrote, and a short list of commands.
SANITIZED_TESTS = ("compose", "fuzz", "guest", "history", "images", "smoke", "traffic")
CHANGED_SYSTEMS_IN_CI = 3  # each takes over a core-minute, and a shared part changes most systems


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


def broadest(scenarios: list[str]) -> list[str]:
    """A system's `everything` scenarios draw the faults and options of its other ones."""
    return [name for name in scenarios if "/everything" in name] or scenarios


def scenarios_of_ci(results: Results) -> list[str]:
    changed = changed_systems()
    if others := changed[CHANGED_SYSTEMS_IN_CI:]:
        results.say("note", f"these changed too, but only --full sanitizes: {', '.join(others)}")
    systems = ["raft", "maelstrom", *changed[:CHANGED_SYSTEMS_IN_CI]]
    return sorted({name for system in systems for name in broadest(scenarios_of(system))})


def run_under_both_sanitizers(is_full: bool, results: Results) -> bool:
    preset = BOTH_SANITIZERS
    if not builds.has_clang(preset, results):
        return False
    scenarios = scenario_names() if is_full else scenarios_of_ci(results)
    linked = sorted({"servers"}.union(*map(protocols_of, scenarios)))
    results.say("runs", f"under sanitizers: {', '.join(linked)}")
    targets = ["planted_mistake", "determinism_runner", "timed_test",
               *(f"tests/{folder}/all" for folder in SANITIZED_TESTS)]
    # The tables of source lines take an eighth of the build, and only add to reports' call stacks.
    settings = {"SEEDBED_PROTOCOLS": ";".join(linked),
                "CMAKE_CXX_FLAGS_DEBUG": "-O0 -g1" if is_full else "-O0"}
    if (builds.configure(preset, settings, results)
            and builds.build_without_warnings(preset, targets, results)):
        expect_planted_report(preset, "read", results)
        expect_planted_report(preset, "overflow", results)
        run_tests(preset, tests_in(preset, SANITIZED_TESTS, "quick"), results)
        command = [runner_of(preset), "--seeds", "3" if is_full else "1"]
        run_checks(f"the comparison of hashes in {preset}",
                   comparisons(f"in {preset}", command, scenarios), results)
        expect_planted_difference(results)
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
