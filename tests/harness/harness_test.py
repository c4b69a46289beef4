"""Only the machine can make a test skip, and only the harness finds the command under test."""

import re
import sys
import unittest
from pathlib import Path

from harness import FOUND, PASS, ROOT, SeedbedTest, without_progress

MISSING = "real servers need the supervisor, which cannot run here"
ALL_SKIPPED = 77


class Skips(SeedbedTest):
    def run_script(self, code, *prefix):
        """Runs a test against a command that says that it has no supervisor."""
        fake = self.write("seedbed", f"#!/bin/sh\necho '{MISSING}' >&2; exit 4\n", mode=0o755)
        self.write("a_test.py", """
            from harness import PASS, SeedbedTest
            class A(SeedbedTest):
                def test_it(self): self.seedbed(PASS, "run s.textproto")
            """)
        return self.call(*prefix, sys.executable, "-B", ROOT / "tools/dev/cmake/python_cases.py",
                         "a_test.py", code=code, SEEDBED=str(fake)).stderr

    def test_a_test_fails_if_only_the_command_says_that_it_has_no_supervisor(self):
        self.assertRegex(self.run_script(1), f"exit code 4 instead of 0: .*textproto\n{MISSING}")

    def test_a_test_is_skipped_if_the_kernel_refuses_ptrace(self):
        refuse = ROOT / "tests/programs/guest/programs/refuse.py"
        self.assertIn("needs x86-64, ptrace",
                      self.run_script(ALL_SKIPPED, sys.executable, refuse, "ptrace"))


class Commands(SeedbedTest):
    needs_supervisor = False

    def test_only_the_first_word_is_split_and_capitals_set_variables(self):
        self.program = self.write("fake", '#!/bin/sh\nprintf "<%s>" "$@" "$A"\n', mode=0o755)
        self.assertEqual(self.seedbed(PASS, "run 'a b'", "c d", sets=["e=f"], A="g"),
                         "<run><a b><c d><--set><e=f><g>")

    def test_json_is_parsed_and_the_log_is_kept(self):
        self.program = self.write("fake", "#!/bin/sh\necho [1]; echo log >&2; exit 1", mode=0o755)
        self.assertEqual((self.seedbed(FOUND, "run --json"), self.log), ([1], "log\n"))

    def test_only_lines_of_progress_are_removed(self):
        self.assertEqual(without_progress("a\n[10 s] 5 runs/s, ETA 1 s\n[b]\n"), "a\n[b]\n")


class Rules(unittest.TestCase):
    def test_no_test_reads_the_variable_of_the_command_or_looks_for_the_supervisors_message(self):
        forbidden = re.compile(r"""(environ\[|environ\.get\(|getenv\()["']SEEDBED["']"""
                               r"""|["']need the supervisor""")
        self.assertRegex(Path(__file__).with_name("harness.py").read_text(), forbidden)
        self.assertEqual([file for file in ROOT.glob("tests/**/*.py")
                          if file.parts[len(ROOT.parts) + 1] not in ("harness", "released")
                          and forbidden.search(file.read_text())], [])
