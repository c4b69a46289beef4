"""Runs a command within a limit of processor time, and counts that of all its descendants.

The calling process adopts orphans, and must have no other children.
"""
import contextlib
import ctypes
import os
import signal
import subprocess
import time
from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from .runner import processor_seconds

PR_SET_CHILD_SUBREAPER = 36
SAMPLE_SECONDS = 0.25
REAL_TIME_FACTOR = 10  # a command that mostly sleeps gets that many times its limit
NOBODY = 65534


@dataclass(frozen=True)
class Place:
    """Where and as whom a command runs."""

    directory: Path
    environment: Mapping[str, str]
    user: int | None = None


@dataclass(frozen=True)
class Sample:
    seconds: float  # user and system time
    status: int | None  # None: it was stopped at the limit


def place_in(directory: Path, scratch: Path, user: int | None = None) -> Place:
    """Caches and temporary files go into `scratch`, which this creates."""
    scratch.mkdir(exist_ok=True)
    if user is not None:
        os.chown(scratch, user, user)
    folders = dict.fromkeys(("TMPDIR", "XDG_CACHE_HOME"), str(scratch))
    return Place(directory, {**os.environ, **folders}, user)


def start(command: Sequence[str], place: Place, output: int) -> "subprocess.Popen[bytes]":
    return subprocess.Popen(
        command, cwd=place.directory, env=place.environment, stdin=subprocess.DEVNULL,
        stdout=output, stderr=subprocess.DEVNULL, start_new_session=True, user=place.user,
        group=place.user, extra_groups=None if place.user is None else [])


def descendants() -> dict[int, float]:
    """The processor time of each, with that of the children that it has waited for."""
    children = defaultdict(list)
    for path in Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError, IndexError):
            fields = path.read_text(errors="replace").rpartition(")")[2].split()
            seconds = sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")
            children[int(fields[1])].append((int(path.parent.name), seconds))
    found = children.pop(os.getpid(), [])
    for process, _ in found:  # the list grows meanwhile
        found.extend(children.pop(process, []))
    return dict(found)


def end_descendants() -> None:
    """Waits for all of them, so that their time counts."""
    with contextlib.suppress(ChildProcessError):
        while True:
            if os.waitpid(-1, os.WNOHANG)[0] != 0:
                continue
            for process in descendants():
                with contextlib.suppress(ProcessLookupError):
                    os.kill(process, signal.SIGKILL)
            os.wait()


def measure(command: Sequence[str], place: Place, limit: float) -> Sample:
    """Discards the command's output. `limit` is in seconds of processor time."""
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    before = processor_seconds()
    deadline = time.monotonic() + REAL_TIME_FACTOR * max(limit, 1)
    process = start(command, place, subprocess.DEVNULL)
    status = None
    try:
        while status is None and time.monotonic() < deadline:
            try:
                status = process.wait(SAMPLE_SECONDS)
            except subprocess.TimeoutExpired:
                if sum(descendants().values()) > limit:
                    break
    finally:
        process.kill()
        process.wait()
        end_descendants()
    return Sample(processor_seconds() - before, status)


def verdict_of(sample: Sample) -> str:
    """Names the exit status of `seedbed run` or `seedbed exec`."""
    if sample.status is None:
        return "no end"
    names = {0: "pass", 1: "fail", 2: "inconclusive", 124: "limit", 125: "inconclusive"}
    return names.get(sample.status, f"exit {sample.status}")
