"""The cost of other projects' tests, natively and under `seedbed exec`.

They run without privileges, in namespaces whose only network is a loopback of their own.
"""
import ctypes
import os
import re
import shlex
import shutil
import subprocess
import sys
import time
import tomllib
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from pathlib import Path
from statistics import median

from .limited import NOBODY, REAL_TIME_FACTOR, Place, Sample, measure, place_in, start, verdict_of
from .pages import MeasurementError, Row, cell, table

IS_INSIDE = "SEEDBED_BENCH_IN_NAMESPACES"  # a variable of the environment
PR_CAP_AMBIENT, PR_CAP_AMBIENT_CLEAR_ALL, PR_SET_NO_NEW_PRIVS = 47, 4, 38
MAX_SEEDS = 1_000_000
LISTING_SECONDS = 60
ONE_SEED_OF_EACH_TEST = ["--suite", "--seeds", "1", "--workers", "1", "--no-shrink"]
# The arguments that list the tests of a binary, and those that run one.
FRAMEWORKS = {"go": (["-test.list", "^Test"], ["-test.run", "^{}$"]),
              "rust": (["--list", "--format", "terse"], ["--exact", "{}"]),
              "googletest": (["--gtest_list_tests"], ["--gtest_filter={}"])}


@dataclass(frozen=True)
class Suite:
    """A table [[suite]] of the list."""

    name: str
    directory: str = "."  # relative to the list
    commands: list[str] = field(default_factory=list)  # each runs one test
    binary: str = ""  # a command that runs all tests of `framework`
    framework: str = ""
    only: str = ""  # a regular expression for the names of the binary's tests
    flaky: bool = False
    whole: bool = False  # each of `commands` runs many tests, for `exec --suite`


def enter_namespaces() -> int | None:
    """Starts this program again inside them. There it returns the user for tests, if another."""
    if os.getpid() != 1 or IS_INSIDE not in os.environ:
        os.environ[IS_INSIDE] = "1"
        own_user = [] if os.geteuid() == 0 else ["--map-current-user", "--keep-caps"]
        os.execvp("unshare", ["unshare", *own_user, "--net", "--ipc", "--uts", "--pid", "--fork",
                              "--kill-child", "--mount-proc", sys.executable, *sys.orig_argv[1:]])
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True,
                   env={"PATH": f"{os.environ['PATH']}:/usr/sbin:/sbin"})
    libc = ctypes.CDLL(None)
    if (libc.prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_CLEAR_ALL, 0, 0, 0) != 0
            or libc.prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0):
        raise MeasurementError("the tests would keep privileges")
    return NOBODY if os.geteuid() == 0 else None


def read_suites(path: Path) -> list[Suite]:
    try:
        suites = [Suite(**fields) for fields in tomllib.loads(path.read_text()).get("suite", [])]
    except (tomllib.TOMLDecodeError, TypeError) as error:
        raise MeasurementError(f"{path}: {error}") from error
    for suite in suites:
        if suite.binary and suite.framework not in FRAMEWORKS:
            raise MeasurementError(f"{suite.name}: the frameworks are {', '.join(FRAMEWORKS)}")
    return suites


def names_in(listing: str, framework: str) -> Iterator[str]:
    group = ""
    for line in listing.splitlines():
        if framework == "go" and re.fullmatch(r"Test\w*", line):
            yield line
        elif framework == "rust" and line.endswith(": test"):
            yield line.removesuffix(": test")
        elif framework == "googletest" and line.strip():
            if line.startswith(" "):
                yield group + line.split()[0]
            else:
                group = line.split()[0]


def tests_of(suite: Suite, place: Place) -> dict[str, list[str]]:
    """The command of each test, by its name."""
    tests = {command: shlex.split(command) for command in suite.commands}
    if suite.binary:
        binary, (to_list, to_run) = shlex.split(suite.binary), FRAMEWORKS[suite.framework]
        lister = start([*binary, *to_list], place, subprocess.PIPE)
        listing = lister.communicate(timeout=LISTING_SECONDS)[0].decode(errors="replace")
        tests |= {name: [*binary, *(word.format(name) for word in to_run)]
                  for name in names_in(listing, suite.framework) if re.search(suite.only, name)}
    if not tests:
        raise MeasurementError(f"{suite.name} has no tests")
    return tests


def native_loop(command: list[str], place: Place, limit: float) -> tuple[Sample, int]:
    """Runs `command` until it fails or has used `limit`. Returns the sum, and the runs.

    A run that is stopped does not count, because it may have hung.
    """
    total, runs = Sample(0, 0), 0
    deadline = time.monotonic() + REAL_TIME_FACTOR * limit
    while total.status == 0 and total.seconds < limit and time.monotonic() < deadline:
        sample = measure(command, place, limit - total.seconds)
        if sample.status is None:
            break
        total, runs = Sample(total.seconds + sample.seconds, sample.status), runs + 1
    return total, runs


def row_of_flaky(command: list[str], seedbed: str, place: Place, limit: float) -> Row:
    native, runs = native_loop(command, place, limit)
    hunt = measure([seedbed, "exec", "--seeds", str(MAX_SEEDS), "--workers", "1", "--no-shrink",
                    "--", *command], place, limit)
    failures = {name: sample.seconds for name, sample, has_failed in (
        ("native", native, bool(native.status)), ("exec", hunt, hunt.status == 1)) if has_failed}
    without_failure = "none" if hunt.status is None else verdict_of(hunt)
    sooner = min(failures, key=lambda name: failures[name], default="neither")
    # The loop has run out of elapsed time, or its last run has hung.
    if sooner == "exec" and native.seconds < hunt.seconds:
        sooner = "undecided"
    return [failures.get("native", f"none in {cell(native.seconds)}"), runs,
            failures.get("exec", f"{without_failure} in {cell(hunt.seconds)}"), sooner]


def summary_of(name: str, samples: list[tuple[Sample, Sample]]) -> Row:
    """A test that does not end under `exec` counts with the time at which it was stopped."""
    verdicts = [verdict_of(simulated) for _, simulated in samples]
    return [name, len(samples), len(samples) - verdicts.count("no end"), verdicts.count("pass"),
            median(simulated.seconds / native.seconds for native, simulated in samples)]


def compare(path: Path, build: Path, pattern: str, scratch: Path, *, user: int | None,
            limit: float) -> None:
    """Prints the tables for the list at `path`. Call enter_namespaces() first, for `user`."""
    scratch.chmod(0o755)
    seedbed = str(shutil.copy(build, scratch / "seedbed"))  # where that user can read it
    costs: list[Row] = []
    summaries: list[Row] = []
    flaky: list[Row] = []
    for suite in read_suites(path):
        place = place_in(path.parent / suite.directory, scratch / "home", user)
        place = replace(place, environment={**place.environment, "HOME": str(scratch / "home")})
        samples = []
        for name, command in tests_of(suite, place).items():
            if not re.search(pattern, f"{suite.name} {name}"):
                continue
            print(f"  {suite.name} {name}", file=sys.stderr)
            title = [suite.name, "`{}`".format(name.replace("|", r"\|"))]
            if suite.flaky:
                flaky.append([*title, *row_of_flaky(command, seedbed, place, limit)])
                continue
            native = measure(command, place, limit)
            options = ONE_SEED_OF_EACH_TEST if suite.whole else ["--seed", "1"]
            simulated = measure([seedbed, "exec", *options, "--", *command], place, limit)
            samples.append((native, simulated))
            costs.append([*title, native.seconds, verdict_of(native), simulated.seconds,
                          verdict_of(simulated), simulated.seconds / native.seconds])
        if samples:
            summaries.append(summary_of(suite.name, samples))
    if not costs and not flaky:
        raise MeasurementError("no test matches")
    tables = [
        (["suite", "test", "native", "verdict", "exec", "verdict", "ratio"], costs,
         "Core-seconds of one run:"),
        (["suite", "tests", "ended", "passed", "median ratio"], summaries, "Under `exec`:"),
        (["suite", "test", "native loop", "its runs", "exec", "sooner"], flaky,
         "Core-seconds until the first failure:")]
    print("\n\n".join(table(head, rows, caption) for head, rows, caption in tables if rows))
