"""The files of the working tree, as git lists them."""

import hashlib
import os
import subprocess
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]


def git_paths(*arguments: str) -> list[str] | None:
    """The paths that a git command prints with -z. None if it fails."""
    done = subprocess.run(["git", *arguments], cwd=ROOT, capture_output=True, check=False)
    return os.fsdecode(done.stdout).split("\0")[:-1] if done.returncode == 0 else None


def digest_of(path: Path) -> str:
    """Covers what git tracks: the contents or a link's target, and the permission to execute."""
    if path.is_symlink():
        content = b"link " + os.fsencode(os.readlink(path))
    elif path.is_file():
        content = (b"program " if path.stat().st_mode & 0o100 else b"file ") + path.read_bytes()
    else:
        content = b"missing"
    return hashlib.sha256(content).hexdigest()[:32]


@dataclass(frozen=True)
class Tree:
    digests: dict[str, str]  # by relative path, also of untracked files, which a build may read
    untracked: list[str]


def read_tree() -> Tree | None:
    """None if the sources are not a git clone."""
    tracked = git_paths("ls-files", "-z")
    untracked = git_paths("ls-files", "-z", "--others", "--exclude-standard")
    if not tracked or untracked is None:
        return None
    return Tree({path: digest_of(ROOT / path) for path in tracked + untracked}, untracked)
