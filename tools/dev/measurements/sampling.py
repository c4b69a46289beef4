"""Divides the processor time of a function by sampling its stacks, so the program is unchanged."""
import tempfile
from pathlib import Path

from .pages import MeasurementError
from .runner import run

SAMPLES_PER_SECOND = 500
MIN_SAMPLES = 100


def share_of_callee(command: list[object], *, caller: str, callee: str) -> float:
    """Runs `command` under perf. Returns the share of the time in `caller` that `callee` takes."""
    with tempfile.TemporaryDirectory() as folder:
        data = Path(folder) / "perf.data"
        run("perf", "record", "--quiet", "--event=cpu-clock", f"--freq={SAMPLES_PER_SECOND}",
            "--call-graph=dwarf,16384", "--mmap-pages=16M", f"--output={data}", *command)
        samples = run("perf", "script", f"--input={data}", "--fields=ip,sym", "--no-inline").text
    stacks = [stack for stack in samples.split("\n\n") if caller in stack]
    if len(stacks) < MIN_SAMPLES:
        raise MeasurementError(f"perf has only {len(stacks)} samples in {caller}")
    if not (inside := sum(callee in stack for stack in stacks)):
        raise MeasurementError(f"perf has no sample in {callee}; was it renamed or inlined?")
    return inside / len(stacks)
