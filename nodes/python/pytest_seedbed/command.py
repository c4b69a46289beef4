"""Finds and runs the `seedbed` command."""

from __future__ import annotations

import importlib.metadata
import json
import re
import shutil
import signal
import subprocess
import sys
import tempfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import IO, Any

_BAD_INPUT = 4  # the exit code
_SECONDS_TO_WIND_UP = 20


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
            except KeyboardInterrupt:
                raise KeyboardInterrupt(self._interrupt(process, output)) from None
            except BaseException:  # such as a test's timeout
                print(self._interrupt(process, output), file=sys.stderr)
                raise
            finally:
                process.kill()
            output.seek(0)
            return code, output.read().decode(errors="replace"), "".join(errors).strip()

    def _interrupt(self, process: subprocess.Popen[str], output: IO[bytes]) -> str:
        """Lets the command keep what it has found so far, and returns a description of that."""
        process.send_signal(signal.SIGINT)
        try:
            process.communicate(timeout=_SECONDS_TO_WIND_UP)
            output.seek(0)
            result = json.load(output)
            kept = result.get("reproducer")
            return str(result["message"]) + (f"\nreproducer: {self.folder / kept}" if kept else "")
        except (subprocess.TimeoutExpired, ValueError, LookupError):
            return "`seedbed test` was interrupted before it had a result"
