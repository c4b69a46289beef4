"""Runs clang-tidy over C++ files, many of them in each translation unit.

    clang_tidy.py CLANG_TIDY BUILD JOBS FILE...

Called by tools/dev/lint from the root of the repository. BUILD has compile_commands.json, and the
generated headers in generated/. Exits with 1 if there are findings.

A file alone takes about 8 s, nearly all of it in library headers; one more file in a unit takes
about half a second. Files that do not compile together are separated and linted again, so the
grouping affects only the time. Findings are reported for the named files only.
"""

import json
import re
import shlex
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor, as_completed
from dataclasses import dataclass, field
from pathlib import Path

MAX_SOURCES_PER_UNIT = 32
MIN_SOURCES_PER_UNIT = 8  # a smaller unit is not worth a processor of its own
COMMON_FLAGS = ["-std=c++20", "-Wall", "-Wextra", "-Wno-missing-field-initializers"]
LIBRAFT = "docs/examples/libraft"  # a project whose includes are rooted in its own folder
TEMPLATE = "nodes/cpp/protocol"  # another one
ANONYMOUS_NAMESPACE = re.compile(r"^namespace \{$(.*?)^\}  // namespace$", re.M | re.S)
# In formatted code, a declaration at namespace scope begins in the first column.
DECLARED_NAME = re.compile(
    r"^(?=[\w\[])[^\n(={;]*?(\w+)(?: final)?(?:\[\w*\])? ?(?:[(={;]|: )", re.M
)


@dataclass
class Unit:
    """Files that are linted together, and the file-local names that they define."""

    files: list[str] = field(default_factory=list)
    local_names: set[tuple[str, str]] = field(default_factory=set)

    def sources(self) -> int:
        return sum(file.endswith(".cc") for file in self.files)


def read_flags(build: Path) -> dict[str, list[str]]:
    """Returns the definitions and include paths of each file that the build compiles."""
    flags = {}
    for entry in json.loads((build / "compile_commands.json").read_text()):
        file = entry["file"].removeprefix(f"{Path.cwd()}/")
        flags[file] = [w for w in shlex.split(entry["command"]) if w.startswith(("-D", "-I"))]
    return flags


def local_names(file: str) -> set[tuple[str, str]]:
    """Estimates the (namespace, name) pairs that no other file of a unit may define."""
    text = Path(file).read_text()
    names = {("", "main")} if "\nint main(" in text else set()
    if not file.endswith("_test.cc"):
        outer = re.search(r"^namespace ([\w:]+) \{", text, re.M)
        for body in ANONYMOUS_NAMESPACE.findall(text):
            names |= {(outer[1] if outer else "", name) for name in DECLARED_NAME.findall(body)}
    return names


def group(files: list[str], jobs: int) -> list[Unit]:
    """Packs files of one top-level folder into units whose local names do not collide."""
    share = -(-sum(file.endswith(".cc") for file in files) // jobs)
    limit = max(MIN_SOURCES_PER_UNIT, min(MAX_SOURCES_PER_UNIT, share))
    units: dict[str, list[Unit]] = {}
    for file in sorted(files):
        names = local_names(file)
        candidates = units.setdefault(file.split("/")[0], [])
        fitting = (u for u in candidates if u.sources() < limit and not u.local_names & names)
        unit = next(fitting, None)
        if unit is None:
            unit = Unit()
            candidates.append(unit)
        unit.files.append(file)
        unit.local_names |= names
    return [unit for candidates in units.values() for unit in candidates]


def includable(file: str, scratch: Path) -> Path:
    """Returns the path to include for `file`.

    Tests may reuse each other's names. As in the build (combine_tests.cmake), a copy of each gets a
    namespace of its own. The copy has the line numbers of the original.
    """
    if not file.endswith("_test.cc"):
        return Path.cwd() / file
    name = re.sub(r"\W", "_", file)
    copy = scratch / file
    copy.parent.mkdir(parents=True, exist_ok=True)
    wrapped = rf"namespace {{ namespace {name} {{\1}} }}"
    copy.write_text(ANONYMOUS_NAMESPACE.sub(wrapped, Path(file).read_text()))
    return copy


@dataclass
class Linter:
    command: str
    build: Path
    flags: dict[str, list[str]]

    def run(self, files: list[str]) -> tuple[bool, str]:
        """Runs clang-tidy once. Returns whether it succeeded, and what it printed."""
        root = Path.cwd()
        flags = dict.fromkeys(flag for file in files for flag in self.flags.get(file, []))
        # The unit lies below the root, where clang-tidy finds .clang-tidy. With --config-file the
        # naming rules would be applied to the system's headers too, which takes much longer.
        with tempfile.TemporaryDirectory(dir=self.build) as folder:
            unit = Path(folder) / "unit.cc"
            headers_first = sorted(files, key=lambda file: file.endswith(".cc"))
            paths = [includable(file, Path(folder)) for file in headers_first]
            unit.write_text("".join(f'#include "{path}"\n' for path in paths))
            line_filter = json.dumps([{"name": f"/{file}"} for file in files])
            result = subprocess.run(
                [self.command, "--quiet", "--header-filter=.*", f"--line-filter={line_filter}"]
                + [str(unit), "--", *COMMON_FLAGS, *flags, f"-I{root}", f"-I{root}/nodes/cpp"]
                + [f"-isystem{self.build}/generated"]
                + [f"-I{root}/{LIBRAFT}", f"-isystem{self.build}/generated/{LIBRAFT}"]
                + [f"-I{root}/{TEMPLATE}", f"-isystem{self.build}/generated/{TEMPLATE}"]
                + ['-DLEASE_COMMAND="lease"'],  # as the template's own build defines it
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                text=True,
                errors="replace",
                check=False,
            )
        output = result.stdout.replace(f"{folder}/", "").replace(f"{root}/", "")
        noise = r"^(\d+ (warning|error).* generated\.|Error while processing .*)\n"
        return result.returncode == 0, re.sub(noise, "", output, flags=re.M)

    def findings(self, files: list[str]) -> list[str]:
        """Returns the findings in `files`. A compile error counts only if a file has it alone."""
        clean, output = self.run(files)
        if clean:
            return []
        broken = set(re.findall(r"^(\S+?):\d+:\d+: .*\[clang-diagnostic-error\]$", output, re.M))
        if not broken or len(files) == 1:
            return [output or f"clang-tidy failed without a message on {' '.join(files)}\n"]
        apart = [file for file in files if file in broken]
        if len(apart) in (0, len(files)):
            apart = files[: len(files) // 2]
        print(f"clang-tidy: linting apart from their unit: {' '.join(apart)}", flush=True)
        return self.findings(apart) + self.findings([file for file in files if file not in apart])


def main() -> int:
    command, build, jobs, *files = sys.argv[1:]
    linter = Linter(command, Path(build), read_flags(Path(build)))
    if f"{LIBRAFT}/main.cc" not in linter.flags:  # its optional library is not installed
        files = [file for file in files
                 if not file.startswith((LIBRAFT, "tests/commands/libraft/"))]
    # Files that the build does not compile are programs for learners, each with its own main().
    alone = [f for f in files if f.startswith(("nodes/", "tests/commands/learn/solutions/"))]
    units = group([file for file in files if file not in alone], int(jobs))
    units += [Unit([file]) for file in alone]
    units.sort(key=Unit.sources, reverse=True)
    status, done = 0, 0
    with ThreadPoolExecutor(int(jobs)) as pool:
        running = {pool.submit(linter.findings, unit.files): unit for unit in units}
        for future in as_completed(running):
            for text in future.result():
                print(text, end="")
                status = 1
            done += len(running[future].files)
            print(f"clang-tidy: {done} of {len(files)} files", flush=True)
    return status


if __name__ == "__main__":
    sys.exit(main())
