"""What the tests in Python share: a project in a temporary folder, and the command under test.

    @slow
    class Hunts(SeedbedTest):
        def test_a_server_that_exits_is_found(self):
            self.write("compose.yaml", "services: {app: {command: 'false'}}")
            self.assertIn("status 1", self.one_line(FOUND, "run compose.yaml --seed 1"))

tools/dev/cmake/python_cases.py runs such a script, and puts this folder on its path.
"""

import ctypes
import functools
import glob
import json
import os
import platform
import re
import shlex
import shutil
import struct
import subprocess
import tempfile
import textwrap
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
SEEDBED = os.path.abspath(os.environ["SEEDBED"])
IS_FULL_SUITE = bool(os.environ.get("SEEDBED_FULL"))
PYTHON = "/usr/bin/python3 -S"
# The exit codes of tools/cli/common/exit_code.h.
PASS, FOUND, INCONCLUSIVE, INTERNAL_ERROR, REFUSED, NOTHING_MATCHED = range(6)
NONDETERMINISM, INCOMPLETE, INTERRUPTED = 6, 7, 130
MAX_QUOTED_CHARACTERS = 10_000


def quick(test):
    """The three modes mark a class or a method. python_modes.py reads them from the source."""
    return test


slow = full = quick


def unwrapped(text):
    """Returns the text on one line, because reports wrap their lines."""
    return " ".join(text.split())


def without_progress(errors):
    """Removes the lines in which a hunt prints its progress every ten seconds."""
    return re.sub(r"(?m)^\[.* runs/s.*\n?", "", errors)


def _try_tracing():
    """Makes this process a tracee with a seccomp filter. Returns whether the kernel allowed it."""
    trace_me, set_no_new_privs, set_seccomp, mode_filter = 0, 38, 22, 2
    allow_all = ctypes.create_string_buffer(struct.pack("HBBI", 0x06, 0, 0, 0x7FFF0000))
    program = struct.pack("HP", 1, ctypes.addressof(allow_all))
    libc, zero = ctypes.CDLL(None), ctypes.c_long(0)
    return (libc.ptrace(trace_me, zero, zero, zero) == 0
            and libc.prctl(set_no_new_privs, ctypes.c_long(1), zero, zero, zero) == 0
            and libc.prctl(set_seccomp, ctypes.c_long(mode_filter), program, zero, zero) == 0)


@functools.cache
def _can_supervise():
    if platform.machine() != "x86_64":
        return False
    if (child := os.fork()) == 0:
        status = 2
        try:
            status = 0 if _try_tracing() else 1
        finally:
            os._exit(status)
    status = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
    assert status != 2, "the probe of ptrace has raised an exception"
    return status == 0


def require_supervisor():
    """Skips the test if the machine cannot trace programs. It asks the kernel and not Seedbed, so
    that a broken supervisor fails its tests."""
    if not _can_supervise():
        raise unittest.SkipTest("the supervisor needs x86-64, ptrace and seccomp")


def require(*programs):
    """Skips the test unless all these programs are installed."""
    for program in programs:
        if shutil.which(program) is None:
            raise unittest.SkipTest(f"{program} is not installed")


def require_postgres():
    if not shutil.which("initdb") and not glob.glob("/usr/lib/postgresql/*/bin/initdb"):
        raise unittest.SkipTest("needs the package postgresql-15")


class Ended(subprocess.CompletedProcess):
    @property
    def output(self):
        """The standard output, followed by the error output."""
        return (self.stdout or "") + (self.stderr or "")

    @property
    def text(self):
        return unwrapped(self.output)


def _with_pipes(options):
    defaults = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "encoding": "utf-8"}
    return defaults | ({} if "input" in options else {"stdin": subprocess.DEVNULL}) | options


def run(code, *command, **options):
    """Runs a command, which must exit with `code` unless that is None. Returns an Ended. The
    options are those of subprocess.run; by default, input is empty and output is captured."""
    words = list(map(str, command))
    done = subprocess.run(words, check=False, **_with_pipes(options))
    if code not in (None, done.returncode):
        outputs = [text[-MAX_QUOTED_CHARACTERS:] for text in (done.stdout, done.stderr) if text]
        raise AssertionError("\n".join(
            [f"exit code {done.returncode} instead of {code}: {shlex.join(words)}", *outputs]))
    return Ended(words, done.returncode, done.stdout, done.stderr)


class Folder:
    def __init__(self, folder):
        self.folder = Path(folder)

    def write(self, name, *parts, mode=None):
        """Writes bytes as they are, and each text without its indentation. Returns the path."""
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(b"".join(
            part if isinstance(part, bytes) else textwrap.dedent(part).encode() for part in parts))
        if mode is not None:
            path.chmod(mode)
        return path

    def read(self, name):
        return (self.folder / name).read_text()

    def edit(self, name, old, new):
        assert old in self.read(name), f"{name} has no {old!r}"
        (self.folder / name).write_text(self.read(name).replace(old, new))

    def copy(self, *files):
        """Copies files into the folder. A relative path begins at the repository."""
        for file in files:
            shutil.copy(ROOT / file, self.folder)


class Project(Folder):
    """A folder in which commands run, with the environment `variables`.

    The methods take the options of run(), and an option in capitals sets a variable. Those that
    start Seedbed split their first word as a shell does, so it may be a whole command line.
    """

    program = SEEDBED
    process_options = {}  # for every command
    code, log = None, ""  # the exit code and the error output of the last command

    def __init__(self, folder):
        super().__init__(folder)
        self.variables = dict(os.environ)

    def call(self, *command, code=PASS, **options):
        """Runs any program, and returns an Ended."""
        ended = run(code, *command, **self._completed(options))
        self.code, self.log = ended.returncode, ended.stderr
        return ended

    def start(self, line, *words, code=None, sets=(), **options):
        """Runs Seedbed, with a `--set` for each of `sets`, and returns an Ended."""
        settings = [word for setting in sets for word in ("--set", setting)]
        return self.call(self.program, *shlex.split(line), *words, *settings, code=code, **options)

    def seedbed(self, code, *words, **options):
        """Returns the standard output, which it parses if the command has `--json`."""
        ended = self.start(*words, code=code, **options)
        return json.loads(ended.stdout) if "--json" in ended.args and ended.stdout else ended.stdout

    def one_line(self, code, *words, **options):
        """Returns the standard output on one line."""
        return unwrapped(self.start(*words, code=code, **options).stdout)

    def json_of(self, *words, **options):
        """Appends `--json`, and returns the parsed object whatever the exit code is."""
        ended = self.start(*words, "--json", **options)
        assert ended.stdout.startswith("{"), f"exit code {ended.returncode}: {ended.output}"
        return json.loads(ended.stdout)

    def spawn(self, line, *words, **options):
        """Starts Seedbed without waiting for it, and returns the Popen."""
        return subprocess.Popen([self.program, *shlex.split(line), *map(str, words)],
                                **_with_pipes(self._completed(options)))

    def _completed(self, options):
        variables = {name: value for name, value in options.items() if name.isupper()}
        others = {name: value for name, value in options.items() if name not in variables}
        place = {"cwd": self.folder, "env": self.variables | variables}
        return place | self.process_options | others


class SeedbedTest(unittest.TestCase, Project):
    """Each test is a Project in an empty temporary folder."""

    needs_supervisor = True

    def setUp(self):
        if self.needs_supervisor:
            require_supervisor()
        Project.__init__(self, self.temporary_folder())

    def temporary_folder(self):
        """Returns another empty folder, which is removed after the test."""
        return Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()

    def require_redis(self):
        """Puts redis-server on the PATH. Its package would start a service, and has only a link to
        this program of redis-tools."""
        if not (program := shutil.which("redis-check-rdb")):
            self.skipTest("needs the package redis-tools")
        (self.folder / "redis-server").symlink_to(program)
        self.variables["PATH"] += f":{self.folder}"

    def assert_in_order(self, *texts, within=None):
        """Searches the log of the last command, unless it gets another text."""
        whole = rest = self.log if within is None else within
        for text in texts:
            self.assertIn(text, rest, whole)
            rest = rest.split(text, 1)[1]
