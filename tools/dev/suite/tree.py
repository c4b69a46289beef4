"""Two digests of the working tree: one of the manual's pages, and one of everything else."""

import hashlib
import os
import re
import subprocess
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
PAGE = re.compile(r"[^/]+\.md|(docs|results)/.+\.(md|png|svg)")
# Tests of the code run or compare these pages, so they count as code. tests/suite checks the list.
TESTED_WITH_THE_CODE = {
    "docs/guide/install.md",
    "docs/guide/long_runs.md",
    "docs/guide/outside_services.md",
    "docs/guide/real_servers.md",
    "docs/reference/defaults.md",
    "docs/reference/faults.md",
    "docs/reference/isolation.md",
    "docs/reference/libraries/pytest.md",
    "docs/reference/libraries/server_clients.md",
    "docs/reference/syscalls.md",
}


@dataclass(frozen=True)
class Tree:
    pages: str
    code: str


def git_paths(*arguments: str) -> list[str] | None:
    """The paths that a git command prints with -z. None if it fails."""
    done = subprocess.run(["git", *arguments], cwd=ROOT, capture_output=True, check=False)
    return os.fsdecode(done.stdout).split("\0")[:-1] if done.returncode == 0 else None


def is_page(path: str) -> bool:
    return bool(PAGE.fullmatch(path)) and path not in TESTED_WITH_THE_CODE


def digest_of(paths: Iterable[str]) -> str:
    """Covers what git tracks: names, contents or links' targets, and the permission to execute."""
    digest = hashlib.sha256()
    for path in sorted(paths):
        file = ROOT / path
        if file.is_symlink():
            content = b"link " + os.fsencode(os.readlink(file))
        elif file.is_file():
            content = (b"program " if file.stat().st_mode & 0o100 else b"file ") + file.read_bytes()
        else:
            continue
        digest.update(os.fsencode(path) + b"\0" + hashlib.sha256(content).digest())
    return digest.hexdigest()


def untracked_files() -> list[str]:
    return git_paths("ls-files", "-z", "--others", "--exclude-standard") or []


def read_tree() -> Tree | None:
    """None if the sources are not a git clone. Untracked files count: a build may read them."""
    tracked = git_paths("ls-files", "-z")
    if not tracked:
        return None
    paths = {*tracked, *untracked_files()}
    pages = set(filter(is_page, paths))
    return Tree(pages=digest_of(pages), code=digest_of(paths - pages))
