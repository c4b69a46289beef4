"""Runs the nodes of an exercise in one interpreter, each as if it were a process of its own.

An incarnation has its own copies of the learner's program, of seedbed.py, and of the modules of the
standard library that hold a program's settings. It shares the other modules. python_nodes.mjs gives
it its files, clocks and entropy.

The garbage collector runs only when an incarnation ends. It would otherwise run the `finally`
blocks of one node's abandoned tasks during a step of another node.
"""

import asyncio
import atexit
import contextvars
import errno
import functools
import gc
import importlib.abc
import importlib.util
import io
import linecache
import os
import signal
import sys
import threading
import time
import traceback
import types
from collections.abc import Callable
from importlib.machinery import ModuleSpec
from typing import Any, NoReturn

PROGRAM = "node.py"
LIBRARY = "seedbed.py"
MAX_OUTPUT = 16 << 20  # in one step, as in ChildLimits
KEPT_ERRORS = 16 << 10
SEPARATOR = "\x1e"
ERRORS_OF_A_BROWSER = (errno.ENOSYS, errno.ENOTSUP, errno.EACCES)
PRIVATE_MODULES = ("random", "logging", "logging.config", "logging.handlers")
OWN_MODULES = ("__main__", "seedbed", *PRIVATE_MODULES)


class Stopped(BaseException):
    """Unwinds the learner's code, which has reached node.run() or has ended."""


class Input:
    """Stdin, which holds the line of the present step."""

    def __init__(self) -> None:
        self.buffer = self
        self.line = ""

    def readline(self) -> str:
        if not self.line:
            Incarnation.running.refuse("reads its input without node.run()")
        line, self.line = self.line, ""
        return line

    def __iter__(self) -> "Input":
        return self

    __next__ = read = readline


@functools.lru_cache(maxsize=2)
def compiled(name: str, text: str) -> types.CodeType:
    return compile(text, name, "exec", dont_inherit=True)


class PrivateModules(importlib.abc.MetaPathFinder, importlib.abc.Loader):
    """Imports each of PRIVATE_MODULES as often as it is asked to, but compiles it only once."""

    def __init__(self) -> None:
        self.specs: dict[str, Any] = {
            name: importlib.util.find_spec(name) for name in PRIVATE_MODULES
        }
        self.codes: dict[str, types.CodeType] = {}

    def find_spec(self, name: str, _path: object, _target: object = None) -> ModuleSpec | None:
        if name not in self.specs:
            return None
        spec = ModuleSpec(name, self)
        spec.submodule_search_locations = self.specs[name].submodule_search_locations
        return spec

    def exec_module(self, module: types.ModuleType) -> None:
        name = module.__name__
        if name not in self.codes:
            self.codes[name] = self.specs[name].loader.get_code(name)
        exec(self.codes[name], vars(module))


class Incarnation:
    running: "Incarnation"

    def __init__(self, program: str, library: str) -> None:
        self.sources = {PROGRAM: program, LIBRARY: library}
        self.modules = {name: types.ModuleType(name) for name in ("seedbed", "__main__")}
        self.context = contextvars.Context()  # which has the settings of `decimal`, for example
        self.stdin, self.output, self.errors = Input(), io.StringIO(), io.StringIO()
        self.node: Any = None
        # The name of a Cause, a verb phrase, and how the process has ended.
        self.ending: tuple[str, str, str] | None = None
        self.obstacle = ""  # what the program does that a browser cannot
        self.limit_ms = 0
        self.process_id = 0

    def step(self, line: str, limit_ms: int) -> str:
        """Returns the fields of a Step of python_runner.cc."""
        self.enter()
        self.stdin.line, self.limit_ms = line, limit_ms
        try:
            self.context.run(self.start if self.node is None else self.node._begin_step)
            self.context.run(self.node._finish_step)
        except BaseException as error:
            self.note_end(error)
        self.leave()
        if self.output.tell() + self.errors.tell() > MAX_OUTPUT:
            self.ending = ("flood", f"printed more than {MAX_OUTPUT >> 20} MiB at once", "")
        output, errors = take_text(self.output), take_text(self.errors)[-KEPT_ERRORS:]
        fields = (*self.ending, "", errors) if self.ending else ("", "", "", output, errors)
        return SEPARATOR.join(fields)

    def end(self) -> str:
        """Frees the program's objects, and returns the obstacle that it has met."""
        self.modules, self.node, self.context = {}, None, contextvars.Context()
        self.enter()
        gc.collect()
        self.leave()
        return self.obstacle

    def enter(self) -> None:
        Incarnation.running = self
        sys.modules.update(self.modules)
        sys.stdin, sys.stdout, sys.stderr = self.stdin, self.errors, self.errors

    def leave(self) -> None:
        self.modules = take_own_modules()

    def start(self) -> None:
        """Runs the program up to its call of node.run()."""
        for name, text in self.sources.items():
            linecache.cache[name] = (len(text), None, text.splitlines(keepends=True), name)
        self.process_id = 2 + int.from_bytes(os.urandom(2))
        library = self.run_file(LIBRARY, "seedbed")
        library._take_stdout = lambda: self.output
        library._fork_for_each_life = lambda: None

        def park(node: Any, setup: object = None) -> NoReturn:
            node.spawn(node._start(setup))
            self.node = node
            raise Stopped

        library.Node.run = park
        try:
            self.run_file(PROGRAM, "__main__")
        except Stopped:
            if self.ending:
                raise
        if self.node is None:
            self.exit(0)

    def run_file(self, file: str, name: str) -> Any:
        module = self.modules[name]
        module.__file__ = file
        exec(compiled(file, self.sources[file]), vars(module))
        return module

    def stop(self, cause: str, what: str, process_end: str = "") -> NoReturn:
        """The program may catch the exception, but it has ended all the same."""
        self.ending = self.ending or (cause, what, process_end)
        raise Stopped

    def exit(self, status: int) -> NoReturn:
        self.stop("exit", f"exited with status {status & 255}", f"status {status & 255}")

    def refuse(self, what: str) -> NoReturn:
        self.obstacle = what
        self.stop("exit", what)

    def note_end(self, error: BaseException) -> None:
        """Does what the interpreter does with an exception that nobody catches."""
        if self.ending:
            return
        status = 1
        if not isinstance(error, SystemExit):
            self.errors.write(traceback_of(error))
        elif error.code is None or isinstance(error.code, int):
            status = error.code or 0
        else:
            print(error.code, file=self.errors)
        self.ending = ("exit", f"exited with status {status & 255}", f"status {status & 255}")
        if isinstance(error, ModuleNotFoundError):
            self.obstacle = f"imports {error.name}"
        if isinstance(error, OSError) and error.errno in ERRORS_OF_A_BROWSER:
            self.obstacle = "needs an operating system"


def take_own_modules() -> dict[str, types.ModuleType]:
    return {name: sys.modules.pop(name) for name in OWN_MODULES if name in sys.modules}


def take_text(stream: io.StringIO) -> str:
    text = stream.getvalue()
    if text:
        stream.seek(0)
        stream.truncate()
    return text


def traceback_of(error: BaseException) -> str:
    """Python's own text, without the frames of this file."""
    report = traceback.TracebackException.from_exception(error)
    own_file = traceback_of.__code__.co_filename
    report.stack[:] = [frame for frame in report.stack if frame.filename != own_file]
    return "".join(report.format())


def stop_endless_step(_signal: int, frame: types.FrameType | None) -> None:
    while frame is not None and frame.f_code.co_filename != PROGRAM:
        frame = frame.f_back
    if frame is None:  # the next signal finds the learner's code, unless the step ends first
        return
    node = Incarnation.running
    place = f"{frame.f_code.co_name} at {PROGRAM}:{frame.f_lineno or frame.f_code.co_firstlineno}"
    node.stop("hang", f"hung for {node.limit_ms} ms (an endless loop? It was in {place})")


def prepare(advance_clock: Callable[[float], None]) -> Callable[[str, str], Incarnation]:
    """Replaces the functions that would reach the whole interpreter."""
    signal.signal(signal.SIGINT, stop_endless_step)
    asyncio._set_running_loop(None)
    replacements: list[tuple[object, str, object]] = [
        (atexit, "register", lambda function, *_, **__: function),  # as in a process that is killed
        (os, "_exit", lambda status: Incarnation.running.exit(status)),
        (os, "getpid", lambda: Incarnation.running.process_id),
        (time, "sleep", lambda seconds: advance_clock(float(seconds))),
        (threading.Thread, "start", lambda _: Incarnation.running.refuse("starts a thread")),
    ]
    for owner, name, replacement in replacements:
        setattr(owner, name, replacement)
    sys.argv = [PROGRAM]
    sys.meta_path.insert(0, PrivateModules())
    take_own_modules()
    gc.disable()
    gc.freeze()  # a collection then visits only the objects of the nodes
    return Incarnation
