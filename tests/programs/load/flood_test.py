"""Endless output ends at the limit of output, and costs little for each line.

    SEEDBED=build/release/bin/seedbed python3 tests/programs/load/flood_test.py [SUITE]
"""

import json
import os
import pathlib
import subprocess
import tempfile
import unittest

SEEDBED = os.path.abspath(os.environ["SEEDBED"])
FOUND, STOPPED, NOT_TESTED = 1, 124, 125


class EndlessOutput(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        if self.seedbed("exec", "--", "true").returncode == NOT_TESTED:
            self.skipTest("the supervisor cannot run here")

    def seedbed(self, *words, stdout=subprocess.DEVNULL):
        return subprocess.run(
            [SEEDBED, *words], cwd=self.folder, env={**os.environ, "TMPDIR": str(self.folder)},
            stdin=subprocess.DEVNULL, stdout=stdout, stderr=subprocess.PIPE, text=True, check=False)

    def serve(self, script):
        (self.folder / "s.sh").write_text(script)
        (self.folder / "s.textproto").write_text(
            'protocol: "servers" role { name: "s" command: "sh s.sh" }\n'
            "options { check_health: true }")
        ran = self.seedbed("run", "s.textproto", "--seed", "1", "--json", stdout=subprocess.PIPE)
        return json.loads(ran.stdout)

    def test_a_run_of_exec_stops_at_the_limit(self):
        for line in ("y", ""):
            ran = self.seedbed("exec", "--seed", "1", "--", "yes", line)
            self.assertEqual(ran.returncode, STOPPED, ran.stderr)
            self.assertIn("more than 256 MiB (--output-limit)", ran.stderr)

    def test_a_hunt_finds_the_limit(self):
        ran = self.seedbed("exec", "--seeds", "1", "--workers", "1", "--no-shrink", "--", "yes")
        self.assertEqual(ran.returncode, FOUND, ran.stderr)
        self.assertIn("more than 256 MiB (--output-limit)", ran.stderr)

    def test_a_server_that_prints_without_waiting_floods(self):
        self.assertEqual(self.serve("exec yes")["cause"], "flood")

    def test_a_server_that_waits_may_print_more_and_its_last_lines_are_kept(self):
        result = self.serve("for i in 1 2 3; do head -c 100M /dev/zero; sleep 0.1; done\n"
                            "printf '%s\\n' $(seq 9000); printf ' \\n\\nthe end\\n\\n'; exit 3")
        self.assertNotEqual(result["cause"], "flood")
        self.assertRegex(json.dumps(result), r"8999\W+n?9000\W+n?the end")


if __name__ == "__main__":
    unittest.main()
