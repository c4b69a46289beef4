"""The base of the tests that run a Compose file."""

import os

from harness import PASS, SeedbedTest

NO_FAULTS = "x-seedbed: {faults: {end_ms: 600, dose: []}}\n"


class ComposeTest(SeedbedTest):
    def setUp(self):
        super().setUp()
        self.variables = {"PATH": os.environ["PATH"]}  # a Compose file can read the others

    def run_project(self, code, *words):
        """Returns the report, on one line."""
        return self.one_line(code, "run", "compose.yaml", "--seed", "1",
                             "--set", "options.show_stderr=true", *words)

    def services(self, *files):
        return self.seedbed(PASS, "compose", *(files or ["compose.yaml"]), "--json")["services"]
