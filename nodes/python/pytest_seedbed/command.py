"""Finds and runs the `seedbed` command."""

from __future__ import annotations

import importlib.metadata
import json
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

_BAD_INPUT = 4  # the exit code


class Failure(Exception):
    """Fails the test with this message, and without a traceback."""


class BadInput(Failure):
    """The command has refused its arguments, or a file."""


def find_command(given: str | None) -> str:
    """The command of --seedbed-command; or the one installed with this plugin; or on the PATH."""
    if given is None:
        try:
            files = importlib.metadata.files("seedbed") or []
        except importlib.metadata.PackageNotFoundError:
            files = []
        for file in files:
            if file.parts[-2:] == ("bin", "seedbed") and Path(file.locate()).is_file():
                return str(Path(file.locate()).resolve())
    found = shutil.which(given or "seedbed")
    if found is None:
        raise Failure(
            f"there is no command {given or 'seedbed'}: install Seedbed with pip, or name its "
            "executable with --seedbed-command=PATH"
        )
    return str(Path(found).absolute())


@dataclass(frozen=True)
class Command:
    """The `seedbed` command, with the folder and the environment in which it starts."""

    path: str
    folder: Path
    environment: Mapping[str, str]

    def test(self, arguments: Sequence[str]) -> dict[str, Any]:
        """The result of `seedbed test`, whatever its outcome. Raises Failure if there is none."""
        code, output, errors = self._run(["test", "--json", *arguments])
        try:
            result: dict[str, Any] = json.loads(output)
            result["warnings"] += re.findall(r"^seedbed: warning: (.*)", errors, re.MULTILINE)
        except (ValueError, LookupError, TypeError):
            if code == _BAD_INPUT:
                raise BadInput(errors) from None
            how = f"signal {-code}" if code < 0 else f"exit code {code}"
            raise Failure(
                f"`{self.path} test` ended without a result ({how}): {errors}{output[:500]}"
            ) from None
        return result

    def _run(self, arguments: Sequence[str]) -> tuple[int, str, str]:
        """Returns the exit code, stdout and stderr. Lines of progress pass through."""
        errors = []
        with (
            tempfile.TemporaryFile() as output,
            subprocess.Popen(
                [self.path, *arguments],
                cwd=self.folder,
                env=self.environment,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=subprocess.PIPE,
                encoding="utf-8",
                errors="replace",
            ) as process,
        ):
            try:
                for line in process.stderr or ():
                    if re.match(r"\[\d+/\d+\] ", line):
                        print(line, end="", file=sys.stderr, flush=True)
                    else:
                        errors.append(line)
                code = process.wait()
            finally:
                process.kill()  # after Ctrl-C or a test's timeout
            output.seek(0)
            return code, output.read().decode(errors="replace"), "".join(errors).strip()
