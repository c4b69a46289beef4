"""cpython_module.py MODULE [FILE]: lists a module of CPython's tests, or runs those in FILE.

It prints their results in the format of `go test -v`.
"""

import os
import pathlib
import sys
import unittest

output = os.dup(1)  # some tests replace stdout


def say(line):
    os.write(output, f"\n{line}\n".encode())


def flatten(suite):
    for test in suite:
        yield from flatten(test) if isinstance(test, unittest.TestSuite) else [test]


class Result(unittest.TestResult):
    def startTest(self, test):
        self.failures, self.errors, self.skipped = [], [], []
        say(f"=== RUN   {test.id()}")

    def stopTest(self, test):
        problems = self.failures + self.errors
        for _, traceback in problems[:1]:
            say(traceback)
        say(f"--- {'FAIL' if problems else 'SKIP' if self.skipped else 'PASS'}: {test.id()}")


os.chdir(os.environ["TMPDIR"])  # importing test.support notes the working directory
support = __import__("test.support").support
support.use_resources, support.verbose = [], 0
tests = list(flatten(unittest.defaultTestLoader.loadTestsFromName(f"test.{sys.argv[1]}")))
if len(sys.argv) == 2:
    say("\n".join(test.id() for test in tests))
else:
    wanted = set(pathlib.Path(sys.argv[2]).read_text().split())
    unittest.TestSuite(test for test in tests if test.id() in wanted).run(Result())
os._exit(0)
