"""The built-in systems, their scenarios, and which of them a change has touched."""

import re
import subprocess
from functools import cache

from suite.tree import ROOT, git_paths, untracked_files

PROTOCOLS_OF_PROGRAMS = ("maelstrom", "servers")


@cache
def protocols() -> list[str]:
    return re.findall(r"^\w+", (ROOT / "protocols/list.txt").read_text(), re.MULTILINE)


def built_in_systems() -> list[str]:
    return [name for name in protocols() if name not in PROTOCOLS_OF_PROGRAMS]


def scenario_names() -> list[str]:
    """Those of the baseline. The hashes of real servers depend on the machine's programs."""
    files = sorted(ROOT.glob("scenarios/*/*.textproto"))
    return [f"{file.parent.name}/{file.stem}" for file in files if file.parent.name != "servers"]


@cache
def protocols_of(scenario: str) -> frozenset[str]:
    """The protocols that a scenario or one of its components names."""
    text = (ROOT / f"scenarios/{scenario}.textproto").read_text()
    return frozenset(re.findall(r"\bprotocol *[:=] *\W*(\w+)", text)) & frozenset(protocols())


def own_folders(system: str) -> set[str]:
    """The system's folder, and those of the shared parts that it includes, directly or not."""
    found, unread = set(), {f"protocols/{system}/"}
    while unread:
        found.add(folder := unread.pop())
        for file in (ROOT / folder).rglob("*.[ch]*"):
            unread |= set(re.findall(r'#include "(protocols/parts/\w+/)', file.read_text())) - found
    return found


def changed_files() -> list[str] | None:
    """Since the base revision of the linters (docs/STYLE.md). None if git cannot tell."""
    script = "source tools/dev/linters/files.sh && default_base"
    base = subprocess.run(["bash", "-c", script], cwd=ROOT, capture_output=True, text=True,
                          check=False).stdout.strip()
    changed = git_paths("diff", "-z", "--name-only", "--no-renames", base, "--")
    return None if changed is None else changed + untracked_files()


def scenarios_of(system: str) -> list[str]:
    """Those that need the fewest other systems, each of which would have to be compiled."""
    others = {name: len(protocols_of(name) - {system, "raft"})
              for name in scenario_names() if system in protocols_of(name)}
    return [name for name, count in others.items() if count == min(others.values())]


def changed_systems() -> list[str]:
    """Those other than Raft whose code changed, in the order of most changed files."""
    files = changed_files()
    others = [system for system in built_in_systems() if system != "raft"]
    if files is None:
        return others
    counts = {}
    for system in others:
        folders = tuple(own_folders(system))
        counts[system] = sum(file.startswith(folders) for file in files)
    return sorted(filter(counts.get, others), key=lambda system: -counts[system])
