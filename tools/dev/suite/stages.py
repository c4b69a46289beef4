"""The stages of each mode. A stage builds what it needs, so it can also run alone."""

import re
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from suite import builds, checks, platforms, sanitizers
from suite.ctest import run_tests, tests_in
from suite.results import Outcome, Results
from suite.tree import ROOT

# Folders of tests/, without their groups.
SMOKE = {"smoke"}
PAGES = {"docs", "tidy"}
PACKAGES = {"consumer", "released", "setup"}
OUTSIDE_SUITES = {"outside_suites"}


@dataclass(frozen=True)
class Stage:
    name: str
    run: Callable[[Results], bool]  # returns False if the machine lacks what the stage needs
    reads_pages: bool = False
    is_remembered: bool = True  # otherwise it always runs


def test_release(mode: str, folders: set[str], results: Results, *, builds_all: bool = True,
                 wanted: Callable[[str], bool] = lambda _: True) -> bool:
    """Runs the tests of `folders` that belong to the mode, and whose names are `wanted`."""
    targets = ["all"] if builds_all else [
        "seedbed", "timed_test", *(f"tests/{folder}/all" for folder in sorted(folders))]
    builds.build_release(targets, results)
    if mode != "quick":
        builds.expect_no_warnings("release", targets, results)
        builds.expect_declared_dependencies("release", targets, results)
    tests = list(filter(wanted, tests_in("release", folders, mode)))
    numbered = [test for test in tests if re.search(r"/\d+$", test)]
    results.expect("every case of a parameterised test has a name", not numbered,
                   "\n".join(numbered))
    run_tests("release", tests, results)
    return True


def test_pages(mode: str, results: Results) -> bool:
    test_release(mode, PAGES, results, builds_all=False)
    if mode != "quick":
        checks.run_checks("the site", checks.checks_of_pages(), results)
    return True


def check_code(is_full: bool, results: Results) -> bool:
    builds.build_release(["seedbed", "counted_work", "determinism_runner"], results)
    if builds.is_absent("libbenchmark-dev"):
        results.add("benchmarks", Outcome.SKIPPED, "package libbenchmark-dev is not installed")
    checks.run_checks("linters, counts and other checks", checks.checks_of_code(is_full), results)
    return True


def run_in_other_worlds(results: Results) -> bool:
    builds.build_release(["seedbed"], results)
    check = checks.Check("correct systems on other networks, disks and loads",
                         ["env", f"SEEDBED={builds.folder_of('release')}/bin/seedbed",
                          "tools/dev/other_worlds", "--draws=3000", "--first=300001"])
    checks.run_checks("3,000 runs in other worlds", [check], results)
    return True


def compare_with_engine(results: Results) -> bool:
    builds.build_release(["seedbed"], results)
    check = checks.Check("containers behave as under Podman",
                         ["tools/dev/compare_engine", "tests/containers",
                          f"--seedbed={builds.folder_of('release')}/bin/seedbed"])
    checks.run_checks("Compose cases under a container engine", [check], results)
    return True


def is_compiled(test: str) -> bool:
    """seedbed_test() gives its tests the names PROGRAM:Suite.Test. The others are scripts."""
    return ":" in test


def stages_of(mode: str) -> list[Stage]:
    """In the order in which they run. Together they have every folder of tests."""
    tops = {file.parent for file in ROOT.glob("tests/*/CMakeLists.txt")}
    grouped = {file.parent for file in ROOT.glob("tests/*/*/CMakeLists.txt")
               if file.parents[1] not in tops}
    folders = {folder.name for folder in tops | grouped} - PAGES
    is_full = mode == "full"
    test = partial(test_release, mode)
    if is_full:
        folders -= PACKAGES | OUTSIDE_SUITES
        stages = [
            Stage("compiled", partial(test, folders, wanted=is_compiled)),
            Stage("scripts", partial(test, folders, wanted=lambda name: not is_compiled(name))),
            Stage("packages", partial(test, PACKAGES, builds_all=False)),
            Stage("outside", partial(test, OUTSIDE_SUITES, builds_all=False)),
        ]
    else:
        stages = [
            Stage("tests", partial(test, folders - SMOKE)),
            Stage("smoke", partial(test, SMOKE, builds_all=False), is_remembered=False),
        ]
    stages.append(Stage("pages", partial(test_pages, mode), reads_pages=True))
    if mode != "quick":
        stages += [
            Stage("checks", partial(check_code, is_full)),
            Stage("aarch64", partial(platforms.check_syntax_for_aarch64, is_full)),
            Stage("sanitizers", partial(sanitizers.run_under_both_sanitizers, is_full)),
        ]
    if is_full:
        stages += [Stage("snapshots", sanitizers.run_snapshots_under_one_sanitizer),
                   Stage("worlds", run_in_other_worlds),
                   Stage("engine", compare_with_engine),
                   Stage("clang", platforms.compare_with_clang),
                   Stage("wasm", platforms.test_static_site),
                   Stage("newest", platforms.compare_with_newest_toolchain)]
    return stages
