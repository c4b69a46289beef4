"""Runs a script's unittest suites, or one test of it, and reports each case (suite/cases.py).

    SEEDBED=build/release/bin/seedbed python_cases.py SCRIPT [SUITE | SUITE.MODE | SUITE.CASE]

python_modes.py says which cases SUITE and SUITE.MODE have. The script can import tests/harness.
"""

import importlib
import sys
import unittest
from pathlib import Path
from types import ModuleType

sys.path.append(str(Path(__file__).resolve().parents[1]))

from python_modes import tests_of  # noqa: E402
from suite.unittest_cases import run_cases  # noqa: E402

HARNESS = Path(__file__).resolve().parents[3] / "tests/harness"
LOADER = unittest.defaultTestLoader


def load_test(script: Path, module: ModuleType, name: str) -> unittest.TestSuite:
    cases = {test: [f"{test.partition('.')[0]}.{case}" for case in found.cases]
             for test, found in tests_of(script).items()}
    defined = {f"{suite.__name__}.{case}" for suite in vars(module).values()
               if isinstance(suite, type) and issubclass(suite, unittest.TestCase)
               and suite.__module__ == module.__name__ for case in LOADER.getTestCaseNames(suite)}
    if unregistered := defined.difference(*cases.values()):
        sys.exit(f"ctest would never run {min(unregistered)}: define it in {script.name} itself")
    return LOADER.loadTestsFromNames(cases.get(name, [name]), module)


def main(file: str, name: str = "") -> int:
    script = Path(file).resolve()
    sys.argv, sys.path[:1] = [file], [str(script.parent), str(HARNESS)]
    module = importlib.import_module(script.stem)
    suite = load_test(script, module, name) if name else LOADER.loadTestsFromModule(module)
    return run_cases(suite)


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
