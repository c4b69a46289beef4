"""Runs a function of a test's file as a node or as a checker. The plugin writes these commands:

    python3 -m pytest_seedbed node test_queue.py worker "{'fenced': True}"
    python3 -m pytest_seedbed checker test_queue.py held_once

The optional last word has the keyword arguments, as a Python literal.
"""

from __future__ import annotations

import importlib
import importlib.util
import os
import sys
import threading
import types
import warnings
from collections.abc import Awaitable, Callable

TYPE_CHECKING = False  # importing `typing` would cost each start several milliseconds
if TYPE_CHECKING:
    from typing import Any, NoReturn

    import seedbed

# The name of the check that a failed `assert` or pytest.fail() breaks.
_ASSERT_CHECK = "assert"
# Any other exception may end a thread of a client library when a fault strikes.
_MISTAKES = (AssertionError, AttributeError, ImportError, NameError, TypeError, RuntimeWarning)


class _InertDecorator:
    """Accepts any attribute and any arguments, and returns a decorated function unchanged."""

    def __getattr__(self, name: str) -> _InertDecorator:
        return self

    def __call__(self, *arguments: object, **keywords: object) -> object:
        is_decorating = len(arguments) == 1 and not keywords and callable(arguments[0])
        return arguments[0] if is_decorating else self


class _LazyPytest(types.ModuleType):
    """Imports pytest only if a module needs more than its decorators.

    That import takes several times as long as all the rest of a checker's start, in every run.
    """

    mark = fixture = param = _InertDecorator()

    # pytest's own exceptions are no AssertionError, so the library would not know them as failures.
    @staticmethod
    def fail(reason: str = "", pytrace: bool = True) -> NoReturn:
        raise AssertionError(reason)

    @staticmethod
    def skip(reason: str = "", **_: object) -> NoReturn:
        raise AssertionError(f"only the test itself can skip or xfail, before hunt(): {reason}")

    xfail = skip

    def __getattr__(self, name: str) -> object:
        if name.startswith("__"):
            raise AttributeError(name)
        if sys.modules.get("pytest") is self:
            del sys.modules["pytest"]
        return getattr(importlib.import_module("pytest"), name)


def _import_file(path: str) -> types.ModuleType:
    """Imports a file under its name in its package, as pytest does."""
    root, name = os.path.split(os.path.splitext(os.path.abspath(path))[0])
    parts = [] if name == "__init__" else [name]
    while os.path.exists(os.path.join(root, "__init__.py")):
        root, package = os.path.split(root)
        parts.insert(0, package)
    sys.path.insert(0, root)
    if len(parts) > 1 or name == "__init__":
        return importlib.import_module(".".join(parts))
    # By its path, because the name may have a dot, or be that of a module that is loaded already.
    spec = importlib.util.spec_from_file_location(name, os.path.abspath(path))
    assert spec is not None and spec.loader is not None
    module = importlib.util.module_from_spec(spec)
    sys.modules.setdefault(name, module)
    spec.loader.exec_module(module)
    return module


def _describe_assertion(error: AssertionError) -> tuple[str, str]:
    """The place and the message. An `assert` without a message is described by its source."""
    frames = importlib.import_module("traceback").extract_tb(error.__traceback__)
    frame = [frame for frame in frames if frame.filename != __file__][-1]
    path = os.path.relpath(frame.filename)
    place = f"{os.path.basename(path) if path.startswith('../') else path}:{frame.lineno}"
    return place, str(error) or frame.line


def _exit_on_background_failures() -> None:
    """Python only prints what a thread or a finalizer raises, and that a coroutine never ran."""

    def exit_or(default: Callable[[Any], object]) -> Callable[[Any], None]:
        def hook(arguments: Any) -> None:
            error = arguments.exc_value
            is_from_pytest = not isinstance(error, (Exception, SystemExit, GeneratorExit))
            if is_from_pytest or isinstance(error, _MISTAKES):
                sys.excepthook(type(error), error, arguments.exc_traceback)
                sys.stderr.flush()
                os._exit(1)
            default(arguments)

        return hook

    threading.excepthook = exit_or(threading.excepthook)
    sys.unraisablehook = exit_or(sys.unraisablehook)
    warnings.filterwarnings("error", "coroutine .* was never awaited", RuntimeWarning)


def _check(run: seedbed.Run, function: Callable[[seedbed.Run], object]) -> object:
    try:
        return function(run)
    except AssertionError as error:
        place, message = _describe_assertion(error)
        run.report(_ASSERT_CHECK, f"{place}: {message}")
        run._findings[_ASSERT_CHECK]["place"] = place
        return None


def _serve(node: seedbed.Node, function: Callable[[seedbed.Node], object]) -> None:
    def record_and_print(kind: type[BaseException], error: BaseException, traceback: Any) -> None:
        if isinstance(error, AssertionError):
            place, message = _describe_assertion(error)
            fields = {"name": _ASSERT_CHECK, "details": message, "place": place}
            node._record("assert", kind="unreachable", **fields)
        sys.__excepthook__(kind, error, traceback)

    if os.environ.get("SEEDBED_RECORDS"):  # a scenario may allow a real server to exit
        sys.excepthook = record_and_print
    setup = function(node)
    if setup is False:
        sys.exit("the role's function returned False: it must call node.always(), or use assert")
    node.run((lambda: setup) if isinstance(setup, Awaitable) else None)


def _main(kind: str, path: str, name: str, literal: str = "") -> None:
    if sys.path[0] == os.getcwd():
        del sys.path[0]  # added by -m; a package's own modules could hide the standard ones
    import seedbed

    seedbed._take_stdout()  # the module may print while it is imported
    _exit_on_background_failures()
    sys.modules["pytest"] = _LazyPytest("pytest")
    function = getattr(_import_file(path), name)
    keywords: dict[str, Any] = {}
    if literal:
        keywords = importlib.import_module("ast").literal_eval(literal)
    if kind == "checker":
        seedbed.run_checker(lambda run: _check(run, lambda run: function(run, **keywords)))
    else:
        _serve(seedbed.Node(), lambda node: function(node, **keywords))


if __name__ == "__main__":
    if len(sys.argv) not in (4, 5) or sys.argv[1] not in ("node", "checker"):
        sys.exit("usage: python3 -m pytest_seedbed node|checker FILE FUNCTION [KEYWORDS]")
    _main(*sys.argv[1:])
