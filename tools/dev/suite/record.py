"""The record of the groups that have passed on this machine.

It lies in the user's cache folder, so that it serves every clone. Each pass is a file whose name is
a digest of the group's sources, the mode and the machine.
"""

import hashlib
import json
import os
from dataclasses import asdict, dataclass
from pathlib import Path

from suite.groups import Group
from suite.tree import Tree

PASSES_KEPT = 20  # of each group in each mode


@dataclass(frozen=True)
class Pass:
    machine: str
    files: dict[str, str]  # digests by relative path
    passed: int
    skipped: dict[str, list[str]]  # the names of tests, by their place


def files_of(group: Group, tree: Tree) -> dict[str, str]:
    return {path: digest for path, digest in tree.digests.items() if group.depends_on(path)}


def read_pass(file: Path) -> Pass | None:
    """A missing or damaged file is no pass."""
    try:
        return Pass(**json.loads(file.read_text()))
    except (OSError, ValueError, TypeError):
        return None


class Record:
    def __init__(self, mode: str, machine: str) -> None:
        cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
        self.folder = cache / "seedbed/passed_tests" / mode
        self.machine = machine

    def find(self, group: Group, files: dict[str, str]) -> Pass | None:
        return read_pass(self._file(group, files))

    def why_it_runs(self, group: Group, files: dict[str, str]) -> str:
        """Says how `files` and the machine differ from the group's latest pass."""
        latest = next(filter(None, map(read_pass, self._newest_first(group))), None)
        if latest is None:
            return "no pass is recorded"
        changed = sorted({path for path, _ in files.items() ^ latest.files.items()})
        if not changed:
            return "the machine's tools or settings have changed"
        others = f" and {len(changed) - 1} more" if len(changed) > 1 else ""
        return f"{changed[0]}{others} changed"

    def add(self, group: Group, files: dict[str, str], passed: int,
            skipped: dict[str, list[str]]) -> None:
        """Raises OSError if the cache folder cannot be written."""
        file = self._file(group, files)
        self.folder.mkdir(parents=True, exist_ok=True)
        unfinished = file.with_suffix(f".{os.getpid()}")
        unfinished.write_text(json.dumps(asdict(Pass(self.machine, files, passed, skipped))))
        unfinished.replace(file)
        for old in self._newest_first(group)[PASSES_KEPT:]:
            old.unlink(missing_ok=True)

    def _file(self, group: Group, files: dict[str, str]) -> Path:
        key = json.dumps([self.machine, files], sort_keys=True)
        return self.folder / f"{group.name}-{hashlib.sha256(key.encode()).hexdigest()[:32]}.json"

    def _newest_first(self, group: Group) -> list[Path]:
        return sorted(self.folder.glob(f"{group.name}-*.json"), key=os.path.getmtime, reverse=True)
