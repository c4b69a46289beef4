"""Runs a script's unittest suites, or a part of them, and reports each case (suite/cases.py).

    python_cases.py SCRIPT [PART ALL_PARTS...]

A part is a suite, such as `Runs`, or the cases of a suite whose names have one beginning, such as
`Runs.test_a_restart`. A case belongs to the longest part that matches it, so it runs exactly once.
The script ends with `unittest.main()`, and leaves its exit status to this program.
"""

import runpy
import sys
import unittest
from pathlib import Path

sys.path[0] = str(Path(__file__).resolve().parents[1])

from suite.unittest_cases import run_cases  # noqa: E402


def load_part(part: str, *all_parts: str) -> unittest.TestSuite:
    suite = part.partition(".")[0]
    parts = [other for other in all_parts if other.partition(".")[0] == suite]

    def part_of(case: str) -> str:
        return max(filter(f"{suite}.{case}".startswith, parts), key=len, default="")

    suite_class = getattr(sys.modules["__main__"], suite)
    cases = unittest.defaultTestLoader.getTestCaseNames(suite_class)
    if unmatched := [case for case in cases if not part_of(case)]:
        sys.exit(f"CMakeLists.txt does not register {suite}.{unmatched[0]}")
    if empty := set(parts) - set(map(part_of, cases)):
        sys.exit(f"CMakeLists.txt registers {min(empty)}, which has no case")
    return unittest.TestSuite(suite_class(case) for case in cases if part_of(case) == part)


def main(script: str, *parts: str) -> None:
    def run_script_cases(**_options: object) -> None:
        sys.exit(run_cases(load_part(*parts) if parts else
                           unittest.defaultTestLoader.loadTestsFromModule(sys.modules["__main__"])))

    sys.argv, sys.path[0] = [script], str(Path(script).parent)
    sys.path.insert(1, str(Path(__file__).resolve().parents[3] / "tests/harness"))
    vars(unittest)["main"] = run_script_cases
    runpy.run_path(script, run_name="__main__")
    sys.exit(f"{script} ran no test: it must end with unittest.main()")


if __name__ == "__main__":
    main(*sys.argv[1:])
