"""A digest of everything outside the repository on which a test's result may depend."""

import hashlib
import os
import platform
import re
import subprocess
from pathlib import Path

from suite.tree import ROOT

# Debian's packages include the libraries. The others are often launchers, whose own files stay the
# same when the version changes.
VERSION_COMMANDS = (
    "dpkg-query --show", "go version", "python3 --version", "rustc --version", "node --version",
)
VARIABLES = re.compile(r"SEEDBED_(?!JOBS$).*|GTEST_.*|CI|CC|CXX|CXXFLAGS|LDFLAGS|LD_.*")
BUILD_SETTINGS = re.compile(
    r"^(?:CMAKE_BUILD_TYPE|CMAKE_CXX_COMPILER|CMAKE_CXX_FLAGS\w*|SEEDBED_\w+):.*", re.MULTILINE)


def output_of(command: str) -> str:
    try:
        return subprocess.run(command.split(), capture_output=True, text=True, check=False).stdout
    except OSError:
        return ""


def text_of(path: Path) -> str:
    return path.read_text() if os.access(path, os.R_OK) else ""


def programs_on_the_path() -> list[str]:
    """The name, real place and size of the program that each command would start."""
    programs: dict[str, str] = {}
    for folder in os.get_exec_path():
        for file in Path(folder).glob("*"):
            if file.name not in programs and os.path.isfile(file):
                programs[file.name] = f"{file.name} {file.resolve()} {file.stat().st_size}"
    return sorted(programs.values())


def digest_of_machine() -> str:
    """Call it after build/release is configured. The result is the same in every clone."""
    system = platform.uname()
    facts = [
        text_of(Path("/etc/machine-id")),
        *re.findall(r"^(?:model name|flags).*", text_of(Path("/proc/cpuinfo")), re.MULTILINE)[:2],
        f"{system.release} {system.machine} {os.geteuid()}",
        *map(output_of, VERSION_COMMANDS),
        *programs_on_the_path(),
        *sorted(f"{name}={os.environ[name]}" for name in os.environ if VARIABLES.fullmatch(name)),
        *BUILD_SETTINGS.findall(text_of(ROOT / "build/release/CMakeCache.txt")),
    ]
    return hashlib.sha256(os.fsencode("\n".join(facts).replace(f"{ROOT}/", ""))).hexdigest()
