"""Configures and builds the presets, through the functions of tools/dev/setup.sh."""

import os
import re
import subprocess
from pathlib import Path

from suite.results import Outcome, Results
from suite.tree import ROOT

JOBS = int(os.environ.get("SEEDBED_JOBS") or len(os.sched_getaffinity(0)))
# Tests wait for a tenth of their time, so one more job keeps the processors busy.
TEST_JOBS = JOBS if os.environ.get("SEEDBED_JOBS") else JOBS + 1


class BrokenReleaseError(Exception):
    """The release build has failed, which is already among the results."""


def folder_of(preset: str) -> Path:
    return ROOT / "build" / preset


def is_absent(package: str) -> bool:
    """Whether tools/test could not install an optional package."""
    return package in os.environ.get("ABSENT_PACKAGES", "").split()


def call_setup(function: str, *arguments: str) -> bool:
    script = 'root=$PWD; source tools/dev/setup.sh; "$@"'
    command = ["bash", "-uo", "pipefail", "-c", script, "bash", function, *arguments]
    return subprocess.run(command, cwd=ROOT, stdin=subprocess.DEVNULL, check=False).returncode == 0


def configure(preset: str, settings: dict[str, str], results: Results) -> bool:
    """Gives the variables of CMake in `settings` their values."""
    definitions = [f"-D{name}={value}" for name, value in settings.items()]
    return results.expect(f"build/{preset} can be configured",
                          call_setup("configure", preset, *definitions))


def has_clang(preset: str, results: Results) -> bool:
    """Otherwise the preset counts as skipped."""
    absent = next(filter(is_absent, ["clang", "libclang-rt-dev"]), None)
    if absent:
        results.add(f"build/{preset}", Outcome.SKIPPED, f"package {absent} is not installed")
    return absent is None


def build(preset: str, targets: list[str], results: Results) -> bool:
    with results.step(f"building {preset}"):
        return results.expect(f"build/{preset} builds", call_setup("build", preset, *targets))


def build_release(targets: list[str], results: Results) -> None:
    if not build("release", targets, results):
        raise BrokenReleaseError


def products_of(preset: str, targets: list[str]) -> set[str]:
    """The files that compilers and linkers write for `targets`, relative to the build's folder."""
    commands = subprocess.run(["ninja", "-t", "commands", *targets], cwd=folder_of(preset),
                              stdout=subprocess.PIPE, text=True, check=True).stdout
    return set(re.findall(r" -o (\S+)", commands))


def expect_no_warnings(preset: str, targets: list[str], results: Results) -> None:
    """Reads what tools/dev/cmake/keep_warnings has kept, whichever build compiled the files."""
    files = [folder_of(preset) / f"{product}.warnings" for product in products_of(preset, targets)]
    warnings = [line for file in sorted(files) if file.exists()
                for line in re.findall(r".*\bwarning: .*", file.read_text(errors="replace"))]
    results.expect(f"build/{preset} has no warnings", not warnings, "\n".join(warnings))


def expect_declared_dependencies(preset: str, targets: list[str], results: Results) -> None:
    """A unit that includes a generated header of another target builds only if that came first.

    A whole build hides this, but the first run of a new clone builds only a few targets.
    """
    missing = subprocess.run(["ninja", "-t", "missingdeps", *targets], cwd=folder_of(preset),
                             capture_output=True, text=True, check=False)
    results.expect(f"build/{preset} declares its dependencies on generated headers",
                   missing.returncode == 0, missing.stdout + missing.stderr)


def build_without_warnings(preset: str, targets: list[str], results: Results) -> bool:
    """Returns whether the targets were built. A warning is a failure, but they can still run."""
    is_built = build(preset, targets, results)
    if is_built:
        expect_no_warnings(preset, targets, results)
    return is_built
