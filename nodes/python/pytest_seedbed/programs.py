"""Turns functions into command lines, and prepares the environment in which those run."""

from __future__ import annotations

import ast
import functools
import inspect
import os
import re
import shlex
import shutil
import site
import sys
import sysconfig
from pathlib import Path
from typing import Literal

from .command import Failure

_LAUNCHER = "-m pytest_seedbed"


def command_line(program: object, kind: Literal["node", "checker"], directory: Path) -> str:
    """The command that runs `program` from `directory`. That of a function has no absolute path."""
    if isinstance(program, str):
        return program
    if isinstance(program, os.PathLike):
        return shlex.quote(str(directory / program))
    function, keywords = program, {}
    if isinstance(program, functools.partial):
        function, keywords = program.func, program.keywords
        if program.args:
            raise Failure(f"{program!r}: give the arguments of a {kind} by keyword")
    if not inspect.isfunction(function):
        raise Failure(f"a {kind} is a function, a command line or a Path, and not {program!r}")
    if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
        remedy = "call run.report() for each finding" if kind == "checker" else "remove `yield`"
        raise Failure(f"the {kind} {function.__name__} is a generator, and would not run: {remedy}")
    if kind == "checker" and inspect.iscoroutinefunction(function):
        raise Failure(f"the checker {function.__name__} has nothing to await: remove `async`")
    module = inspect.unwrap(function).__globals__
    if module.get(function.__name__) is not function or "__file__" not in module:
        raise Failure(
            f"{function.__qualname__} cannot be a {kind}: it runs in a process of its own, so it "
            "must be defined at the top level of a module. Pass arguments with functools.partial"
        )
    words = [kind, os.path.relpath(os.path.realpath(module["__file__"]), directory.resolve())]
    words.append(function.__name__)
    if keywords:
        words.append(_literal(keywords, function.__name__))
    return f"{_interpreter().name} {_LAUNCHER} {' '.join(map(_quote, words))}"


def default_name(program: object) -> str:
    """The name of a role that is given none."""
    if isinstance(program, functools.partial):
        program = program.func
    if isinstance(program, str):
        program = Path(re.split(r"\s", program.strip())[0].strip("'\""))
    name = Path(program).stem if isinstance(program, os.PathLike) else None
    name = name or getattr(program, "__name__", "")
    return re.sub(r"^[^a-z]+", "", re.sub(r"[^a-z0-9_-]", "_", name.lower()))[:32] or "node"


def environment(scenario_text: str) -> dict[str, str]:
    """The environment in which `python3` is pytest's interpreter, even in an inactive venv."""
    # A supervised run may depend on its environment, and pytest's variables differ under xdist.
    variables = {name: text for name, text in os.environ.items() if not name.startswith("PYTEST_")}
    python = _interpreter()
    if shutil.which(python.name) != str(python):
        variables["PATH"] = os.pathsep.join([str(python.parent), *os.get_exec_path()])
    if _LAUNCHER in scenario_text:
        variables["PYTHONPATH"] = os.pathsep.join(_added_import_paths())
        variables.pop("PYTHONOPTIMIZE", None)  # it would remove the functions' `assert` statements
    return variables


def _interpreter() -> Path:
    """This interpreter; as `python3` if it has that name, which holds in other environments too."""
    python = Path(sys.executable)
    usual = python.with_name("python3")
    return usual if usual.exists() and usual.samefile(python) else python


def _added_import_paths() -> list[str]:
    """The entries of sys.path that a new interpreter may lack, such as pytest's `pythonpath`."""
    own = {*site.getsitepackages(), site.getusersitepackages()}
    library = sysconfig.get_path("stdlib")
    paths = [os.path.abspath(path) for path in sys.path]
    return [path for path in paths if path not in own and not Path(path).is_relative_to(library)]


def _literal(keywords: dict[str, object], function: str) -> str:
    for name, value in keywords.items():
        try:
            is_literal = ast.literal_eval(repr(value)) == value
        except (ValueError, SyntaxError):
            is_literal = False
        if not is_literal:
            raise Failure(
                f"the argument {name}={value!r} of {function} cannot be passed to another "
                "process: use numbers, strings, None, and lists, tuples and dicts of them"
            )
    return repr(keywords)


def _quote(word: str) -> str:
    return f'"{word}"' if "'" in word and '"' not in word else shlex.quote(word)
