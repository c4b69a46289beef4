"""`auto` gives stalls a share of its time.

    SEEDBED=build/release/bin/seedbed python3 tests/programs/servers/stall_share_test.py
"""

import json
import os
import pathlib
import subprocess
import tempfile
import unittest

SEEDBED = os.path.abspath(os.environ["SEEDBED"])
SCENARIO = """protocol: "servers"
role { name: "server" command: "sh server.sh" }
options { check_health: true supervision { stall_percent: 50 stall_at: "calls" } }
faults { begin_ms: 300 end_ms: 1000 }
expect { gap: "no_fault" }
"""
# GOMAXPROCS shows whether the run has stalls. Each run records its kind once, after its start, and
# one with stalls then costs many others.
SERVER = """sleep 0.5
[ $GOMAXPROCS = 1 ] && kind=plain || kind=stalled
echo "{\\"type\\": \\"assert\\", \\"kind\\": \\"reachable\\", \\"name\\": \\"$kind\\"}" \\
  >>"$SEEDBED_RECORDS"
[ $kind = plain ] || dd if=/dev/zero of=/dev/null bs=1 count=3000
sleep 99
"""


class StallShare(unittest.TestCase):
    def test_dear_runs_with_stalls_are_rare_but_are_made(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (folder / "s.textproto").write_text(SCENARIO)
        (folder / "server.sh").write_text(SERVER)
        environment = {name: value for name, value in os.environ.items() if name != "GOMAXPROCS"}
        done = subprocess.run(
            [SEEDBED, "hunt", "s.textproto", "--explorer", "auto", "--workers", "1", "--store",
             "none", "--seeds", "60", "--json"],
            cwd=folder, env=environment, capture_output=True, text=True, check=False)
        if "need the supervisor" in done.stderr:
            self.skipTest(done.stderr.strip())
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        probes = json.loads(done.stdout)["probes"]
        self.assertGreater(probes["reachable: stalled"], 1)
        self.assertGreater(probes["reachable: plain"], 4 * probes["reachable: stalled"])


if __name__ == "__main__":
    unittest.main()
