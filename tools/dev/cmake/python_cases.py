"""Runs a part of a script's unittest suites, for seedbed_python_suites().

    python_cases.py SCRIPT PART ALL_PARTS...

A part is a suite, such as `Runs`, or the cases of a suite whose names have one beginning, such as
`Runs.test_a_restart`. A case belongs to the longest part that matches it, so it runs exactly once.
"""

import runpy
import sys
import unittest
from pathlib import Path


def main(script: str, part: str, *all_parts: str) -> None:
    suite = part.partition(".")[0]
    parts = [other for other in all_parts if other.partition(".")[0] == suite]

    def part_of(case: str) -> str:
        return max(filter(f"{suite}.{case}".startswith, parts), key=len, default="")

    def cases_of_part(suite_class: type[unittest.TestCase]) -> list[str]:
        cases = unittest.TestLoader().getTestCaseNames(suite_class)
        if unmatched := [case for case in cases if not part_of(case)]:
            sys.exit(f"CMakeLists.txt does not register {suite}.{unmatched[0]}")
        if empty := set(parts) - set(map(part_of, cases)):
            sys.exit(f"CMakeLists.txt registers {min(empty)}, which has no case")
        return [case for case in cases if part_of(case) == part]

    # Only with --verbose does unittest print why it skips a case.
    sys.argv, sys.path[0] = [script, "--verbose", suite], str(Path(script).parent)
    vars(unittest.defaultTestLoader)["getTestCaseNames"] = cases_of_part  # unittest.main() asks it
    runpy.run_path(script, run_name="__main__")
    sys.exit(f"{script} ran no test: it must end with unittest.main()")


if __name__ == "__main__":
    main(*sys.argv[1:])
