"""Seedbed with other compilers and libraries, and for another processor."""

import json
import re
import shlex
import shutil
import subprocess
from pathlib import Path

from suite import builds
from suite.checks import CANNOT_RUN, Check, comparisons, run_checks, runner_of
from suite.results import Outcome, Results
from suite.systems import scenario_names
from suite.tree import ROOT

NEWEST = "newest/build"  # where tools/dev/newest builds
AARCH64_COMPILER = "aarch64-linux-gnu-g++"
# Code depends on the processor through these macros and headers, and through system calls' numbers.
DEPENDS_ON_PROCESSOR = re.compile(
    r"__x86_64__|__aarch64__|__builtin_ia32_|\b(SYS|__NR)_[a-z]|\basm\b"
    r"|<(sys/(mman|ptrace|reg|user)|(sys/)?ucontext|cpuid|\w+intrin)\.h>")


def hashes_in(preset: str) -> list[Check]:
    return comparisons(f"in {preset}", [runner_of(preset), "--seeds", "3"], scenario_names())


def compare_with_clang(results: Results) -> bool:
    if not builds.has_clang("clang", results):
        return False
    if builds.build_without_warnings("clang", ["determinism_runner"], results):
        run_checks("the comparison of hashes in clang", hashes_in("clang"), results)
    return True


def compare_with_newest_toolchain(results: Results) -> bool:
    """Warnings do not fail this build, because any release of a compiler may add some."""
    name = "Seedbed builds with the newest toolchain of conda-forge"
    with results.step("building with the newest toolchain"):
        status = subprocess.run([ROOT / "tools/dev/newest"], stdin=subprocess.DEVNULL,
                                check=False).returncode
    if status == CANNOT_RUN:
        results.add(name, Outcome.SKIPPED, "tools/dev/newest has said what is missing")
        return False
    if results.expect(name, status == 0):
        smoke = Check(f"the smoke tests in {NEWEST}",
                      ["env", f"SEEDBED={builds.folder_of(NEWEST)}/bin/seedbed",
                       "python3", "-B", "tools/dev/cmake/python_cases.py",
                       "tests/smoke/smoke_test.py"], has_cases=True)
        run_checks(f"the commands and hashes of {NEWEST}", [smoke, *hashes_in(NEWEST)], results)
    return True


def test_static_site(results: Results) -> bool:
    """Warnings do not fail this build, whose sizes have 32 bits."""
    name = "the static site of play builds"
    with results.step("building for WebAssembly"):
        status = subprocess.run([ROOT / "tools/dev/play_site"], stdin=subprocess.DEVNULL,
                                check=False).returncode
    if status == CANNOT_RUN:
        results.add(name, Outcome.SKIPPED, "tools/dev/play_site has said what is missing")
        return False
    if results.expect(name, status == 0):
        builds.build_release(["seedbed"], results)
        seedbed = f"{builds.folder_of('release')}/bin/seedbed"
        run_checks("the static site", [
            Check("hashes and fibers in WebAssembly",
                  ["env", f"SEEDBED={seedbed}", "tools/dev/suite/cases.py", "node",
                   "build/wasm/toolchain/bin/node", "tests/wasm/simulator_test.mjs"],
                  has_cases=True),
            Check("the static site in Chromium",
                  ["env", f"SEEDBED_SITE={ROOT}/build/play", "tests/commands/page/with_packages",
                   f"{ROOT}/build/wasm/browser", "site", seedbed], has_cases=True),
            Check("the exercises in Chromium",
                  ["env", f"SEEDBED_SITE={ROOT}/build/play", "tests/commands/page/with_packages",
                   f"{ROOT}/build/wasm/browser", "exercises", seedbed], has_cases=True),
        ], results)
    return True


def depends_on_processor(unit: Path) -> bool:
    """Reads the unit and the files that it includes itself, which are its parts if it combines."""
    included = re.findall(r'^#include "(.+)"', unit.read_text(), re.MULTILINE)
    return any(file.exists() and DEPENDS_ON_PROCESSOR.search(file.read_text())
               for file in [unit, *(ROOT / path for path in included)])


def units_of_the_command() -> dict[Path, list[str]]:
    """Each unit of the product that the release build has compiled, with its macros and paths."""
    folder = builds.folder_of("release")
    products = builds.products_of("release", ["seedbed"])
    units = {}
    for entry in json.loads((folder / "compile_commands.json").read_text()):
        words = shlex.split(entry["command"])
        if words[words.index("-o") + 1] in products and entry["file"].endswith(".cc"):
            units[Path(entry["file"])] = [word for word in words if word.startswith(("-D", "-I"))]
    return units


def check_syntax_for_aarch64(is_full: bool, results: Results) -> bool:
    """The headers of libraries are those of this machine. tools/dev/aarch64 also links and runs."""
    if not shutil.which(AARCH64_COMPILER):
        results.add("the syntax for aarch64", Outcome.SKIPPED,
                    "package g++-aarch64-linux-gnu is not installed")
        return False
    builds.build_release(["seedbed"], results)
    checks = [Check(f"the syntax of {unit.relative_to(ROOT)} for aarch64",
                    [AARCH64_COMPILER, "-std=c++20", "-fsyntax-only", "-w", *flags,
                     "-idirafter", "/usr/include", str(unit)])
              for unit, flags in units_of_the_command().items()
              if is_full or depends_on_processor(unit)]
    results.expect("some code depends on the processor", bool(checks))
    run_checks("the syntax for aarch64", checks, results)
    return True
