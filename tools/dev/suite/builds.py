"""Configures and builds the presets, through the functions of tools/dev/setup.sh."""

import os
import re
import subprocess
from pathlib import Path

from suite.results import Results, Test
from suite.tree import ROOT

JOBS = int(os.environ.get("SEEDBED_JOBS") or len(os.sched_getaffinity(0)))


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
    return results.expect(Test(f"build/{preset} can be configured"),
                          call_setup("configure", preset, *definitions))


def build(preset: str, targets: list[str], results: Results) -> bool:
    with results.stage(f"building {preset}"):
        return results.expect(Test(f"build/{preset} builds"), call_setup("build", preset, *targets))


def expect_no_warnings(preset: str, results: Results) -> None:
    """Judges the preset's last build."""
    log = (folder_of(preset) / "build.log").read_text(errors="replace")
    warnings = re.findall(r".* warning: .*", log)
    results.expect(Test(f"build/{preset} has no warnings"), not warnings, "\n".join(warnings))
