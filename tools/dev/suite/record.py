"""The record of the stages that have passed on this machine.

It lies in the user's cache folder, so that it serves every clone. Each pass is a file whose name is
a digest of the sources and the machine.
"""

import hashlib
import json
import os
from dataclasses import asdict, dataclass
from pathlib import Path

from suite.machine import digest_of_machine
from suite.stages import Stage
from suite.tree import read_tree, untracked_files

PASSES_KEPT = 20  # of each stage in each mode


@dataclass(frozen=True)
class Pass:
    passed: int
    skipped: list[tuple[str, str]]  # each test or case with its reason; names may repeat


class Record:
    def __init__(self, mode: str) -> None:
        cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
        self._folder = cache / "seedbed/passed_tests" / mode
        self._machine = digest_of_machine()

    def file_for(self, stage: Stage) -> Path | None:
        """Where a pass of the stage on the present sources belongs. None outside a git clone."""
        tree = read_tree()
        if tree is None:
            return None
        key = f"{self._machine} {tree.code} {tree.pages if stage.reads_pages else ''}"
        return self._folder / stage.name / f"{hashlib.sha256(key.encode()).hexdigest()[:32]}.json"

    def add(self, stage: Stage, file: Path, new: Pass) -> str | None:
        """`file` is what file_for() gave before the stage ran. Returns why nothing was recorded."""
        if untracked := untracked_files():
            return f"{untracked[0]} is untracked"  # some tests read only the files that git knows
        if file != self.file_for(stage):
            return "a file changed while it ran"
        try:
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(json.dumps(asdict(new)))
            for old in sorted(file.parent.iterdir(), key=os.path.getmtime)[:-PASSES_KEPT]:
                old.unlink(missing_ok=True)
        except OSError as error:
            return str(error)
        return None


def read_pass(file: Path) -> Pass | None:
    """A missing or damaged file is no pass."""
    try:
        return Pass(**json.loads(file.read_text()))
    except (OSError, ValueError, TypeError):
        return None
