"""Endless output ends at the limit of output, and costs little for each line."""

import json
import subprocess

from harness import FOUND, SeedbedTest, full

STOPPED = 124


@full
class EndlessOutput(SeedbedTest):
    def setUp(self):
        super().setUp()
        self.variables["TMPDIR"] = str(self.folder)

    def serve(self, script):
        (self.folder / "s.sh").write_text(script)
        (self.folder / "s.textproto").write_text(
            'protocol: "servers" role { name: "s" command: "sh s.sh" }\n'
            "options { check_health: true }")
        return self.json_of("run s.textproto --seed 1")

    def test_a_run_of_exec_stops_at_the_limit(self):
        for line in ("y", ""):
            ran = self.start("exec", "--seed", "1", "--", "yes", line, stdout=subprocess.DEVNULL)
            self.assertEqual(ran.returncode, STOPPED, ran.stderr)
            self.assertIn("more than 256 MiB (--output-limit)", ran.stderr)

    def test_a_hunt_finds_the_limit(self):
        ran = self.start("exec", "--seeds", "1", "--workers", "1", "--no-shrink", "--", "yes",
                         stdout=subprocess.DEVNULL)
        self.assertEqual(ran.returncode, FOUND, ran.stderr)
        self.assertIn("more than 256 MiB (--output-limit)", ran.stderr)

    def test_a_server_that_prints_without_waiting_floods(self):
        self.assertEqual(self.serve("exec yes")["cause"], "flood")

    def test_a_server_that_waits_may_print_more_and_its_last_lines_are_kept(self):
        result = self.serve("for i in 1 2 3; do head -c 100M /dev/zero; sleep 0.1; done\n"
                            "printf '%s\\n' $(seq 9000); printf ' \\n\\nthe end\\n\\n'; exit 3")
        self.assertNotEqual(result["cause"], "flood")
        self.assertRegex(json.dumps(result), r"8999\W+n?9000\W+n?the end")
