"""Hunts of servers continue from snapshots, and find what they would find without them."""

import json
import os
import signal
import time

from harness import SeedbedTest, full, quick, unwrapped

SCENARIO = """protocol: "servers"
role { name: "server" command: "sh server.sh" }
role { name: "client" client: true command: "sh client.sh" }
workload { operations: 10 final_operations: 1 }
faults { begin_ms: 300 end_ms: 1000 }
expect { gap: "no_fault" }
limits { settle_ms: 0 }
"""
# It overwrites its file in place, so a crash can leave that empty.
SERVER = """[ -e /data/file ] && [ ! -s /data/file ] && exit 1
for round in 1 2 3; do sleep 0.2; : >/data/file; sync; echo $round >/data/file; sync; done
"""
# With an argument, it fails in one of that many runs.
CLIENT = """record() { echo "$1" >>"$SEEDBED_RECORDS"; }
record '{"type": "declare", "kind": "unreachable", "name": "nothing"}'
while record '{"type": "turn"}' && read -r number phase seed; do
  record '{"type": "invoke", "id": 1, "f": "write"}'
  record '{"type": "ok", "id": 1}'
  if [ "$1" ] && [ $phase = final ]; then
    [ $(($(od -An -N2 -tu2 /dev/urandom) % $1)) != 0 ] || exit 1
  fi
done
"""
AUTO = ["hunt", "s.textproto", "--explorer", "auto", "--workers", "1", "--store", "none"]
WITHOUT_SNAPSHOTS = ["--set", "options.show_stderr=true"]


@full
class SharedStart(SeedbedTest):
    process_options = {"start_new_session": True}

    def setUp(self):
        super().setUp()
        self.temporary = self.folder / "tmp"
        self.temporary.mkdir()
        self.variables["TMPDIR"] = str(self.temporary)
        for name, text in ("s.textproto", SCENARIO), ("server.sh", SERVER), ("client.sh", CLIENT):
            (self.folder / name).write_text(text)

    def output_of(self, *words):
        output = self.start(*words).stdout
        if "built with a sanitizer" in unwrapped(output):
            self.skipTest("this build has no snapshots")
        self.assertEqual(self.snapshots(), [])
        return output

    def snapshots(self):
        return list(self.temporary.glob("*/seedbed-snapshot-*"))

    def wait_until(self, condition):
        deadline = time.monotonic() + 200
        while not condition():
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.01)

    def test_twenty_runs_share_a_start_and_a_hunt_says_why_they_have_no_snapshot(self):
        hunt = [*AUTO, "--seeds", "24", "--details"]
        with_snapshots = self.output_of(*hunt)
        without = " ".join(self.output_of(*hunt, *WITHOUT_SNAPSHOTS).split())
        self.assertRegex(with_snapshots, "^PASS")
        self.assertNotIn("no snapshot", with_snapshots)
        self.assertIn("show_stderr shows each run from its start (20 times)", without)
        events = with_snapshots.split(" events,")[0].split()[-1]
        self.assertIn(f" {events} events", without)

    def test_a_finding_replays_from_the_start_with_the_same_hash(self):
        for first in range(1, 2000, 100):
            self.output_of(*AUTO, "--seeds", f"{first}..{first + 29}", "--fail-fast", "--record",
                           "found", "--set", "role[client].command=sh client.sh 20")
            for found in self.folder.glob("found/*.repro"):
                if found.read_text().count("branch {") == 2:
                    replayed = json.loads(self.output_of("replay", str(found), "--json"))
                    self.assertEqual(replayed["verdict"], "violation")
                    self.assertIn(replayed["trace_hash"], found.read_text())
                    return
        self.fail("no run from a shared start has failed")

    @quick
    def test_the_first_ordinary_run_is_made_twice(self):
        hunt = json.loads(self.output_of(*AUTO, "--seeds", "5", "--json"))
        self.assertEqual(hunt["run_twice"], 1)

    def test_crash_points_end_as_they_do_without_snapshots(self):
        hunt = ["hunt", "s.textproto", "--crash-points"]
        with_snapshots = self.output_of(*hunt)
        note = "  some runs had no snapshot: show_stderr shows each run from its start\n"
        without = self.output_of(*hunt, *WITHOUT_SNAPSHOTS)
        self.assertRegex(with_snapshots, r"(?s)pass: \d+ runs.*violation of \w+: \d+ runs")
        self.assertIn(note, without)
        self.assertEqual(with_snapshots, without.replace(note, ""))

    def test_a_hunt_that_is_killed_leaves_no_snapshot(self):
        self.output_of(*AUTO, "--seeds", "10")  # skips the test where there are no snapshots
        for number in signal.SIGINT, signal.SIGKILL:
            with self.spawn(*AUTO, "--seeds", "1000") as hunt:
                self.wait_until(self.snapshots)
                os.killpg(hunt.pid, number)
            self.wait_until(lambda: not self.snapshots())
