"""Tests of `shrink` and `explain` on runs of programs."""

import json
import os
import re
import signal
import socketserver
import threading
import time

from harness import SeedbedTest, full, quick, slow

# Each operation writes how often the client has been started.
CLIENT = r"""
record() { echo "$1" >>"$SEEDBED_RECORDS"; }
echo "$TMPDIR"  # a run in a worker must see the same
echo >>/data/starts; sync; starts=$(wc -l </data/starts)
while record '{"type": "turn"}' && read -r number phase seed; do
  record "{\"type\": \"invoke\", \"id\": $number, \"f\": \"write\", \"value\": $starts}"
  : | :
  record "{\"type\": \"ok\", \"id\": $number}"
done
"""
# It blames the first operation after a restart, and blocks in the run STUCK. Its files would be
# private, so it reports each run through a socket, and gets the run's number.
CHECKER = """
import json, os, socket, sys, time
history = json.loads(sys.stdin.readline())["history"]
with socket.socket(socket.AF_UNIX) as test:
    test.connect(os.getcwd() + "/runs")
    test.sendall(b"%d" % len(history))
    number = int(test.recv(20))
if number == int(os.environ.get("STUCK", 0)):
    time.sleep(600)
time.sleep(float(os.environ.get("DELAY", 0)))
late = [op["event"] for op in history if op["value"] > 1][:1]
findings = [{"check": "one start", "message": "restarted", "events": [at]} for at in late]
print(json.dumps({"checked": {"one start": len(history)}, "findings": findings}))
"""
SCENARIO = """
protocol: "servers"
role { name: "idle" command: "sleep 1000" }
role { name: "user" client: true command: "sh client.sh" }
checker { command: "/usr/bin/python3 -S check.py" }
options { supervision { switch_percent: 30 } }
workload { operations: 20 final_operations: 1 minimum_ok_percent: 0 }
faults { end_ms: 8000
         dose { fault: "client_crash" slots: 2 odds_percent: 100 }
         dose { fault: "pause" slots: 2 odds_percent: 100 } }
"""
PATIENT = "--set options.step_limit_ms=600000"


class Case(SeedbedTest):
    def setUp(self):
        super().setUp()
        self.temporary = self.variables["TMPDIR"] = str(self.temporary_folder())
        for name, text in ("client.sh", CLIENT), ("check.py", CHECKER), ("s.textproto", SCENARIO):
            (self.folder / name).write_text(text)
        self.lengths = []  # of the history of each run of the last command
        server = self.enterContext(socketserver.UnixStreamServer(str(self.folder / "runs"),
                                                                 self.count_run))
        threading.Thread(target=server.serve_forever, args=[0.02]).start()
        self.addCleanup(server.shutdown)
        self.output_of("run s.textproto --seed 1 --record whole.repro --json", code=1)

    def count_run(self, checker, *_):
        if length := checker.recv(20):
            self.lengths.append(int(length))
            checker.sendall(b"%d" % len(self.lengths))

    def output_of(self, line, code=0, **variables):
        """Returns stdout. To get the code 130, it interrupts the command in its STUCK run. With the
        code None, any exit status will do."""
        self.lengths.clear()
        with self.spawn(line, **variables) as process:
            if code == 130:
                while process.poll() is None and len(self.lengths) < int(variables["STUCK"]):
                    time.sleep(0.02)
                process.send_signal(signal.SIGINT)
            output, errors = process.communicate()
        self.code = process.returncode
        self.assertIn(code, (self.code, None), output + errors)
        self.assertEqual(os.listdir(self.temporary), [])
        return output

    def result(self, line, **options):
        return json.loads(self.output_of(line + " --json", **options))

    def assert_replays(self, name):
        self.assertIn("the same run, event by event", self.output_of(f"replay {name}", code=1))


@slow
class Shrinking(Case):
    def test_the_result_does_not_depend_on_the_workers(self):
        one, four = (
            self.result(f"shrink whole.repro --time 9m --workers {n} --out {n}.repro")
            for n in (1, 4)
        )
        self.assertEqual((one["runs"], self.read("1.repro")), (four["runs"], self.read("4.repro")))
        self.assertTrue(one["complete"])
        self.assertTrue(one["runs_from_snapshots"] > one["runs"] / 3 or one["snapshot_obstacle"])
        self.assert_replays("4.repro")
        self.output_of("shrink whole.repro --workers 0 --out 0.repro", code=4)

    @quick
    def test_seven_runs_leave_one_fault_and_one_turn(self):
        found = self.result("shrink whole.repro --workers 1 --out s.repro", code=130, STUCK="8")
        self.assertGreater(found["from"]["faults"], 20)
        self.assertEqual((found["to"]["faults"], found["to"]["operations"]), (1, 1))
        self.assertEqual((found["complete"], found["runs"]), (False, 7))
        self.assert_replays("s.repro")

    def test_switches_stay_with_their_turn_when_others_are_removed(self):
        whole = self.read("whole.repro")
        turn = re.findall(r'label: "client=2 turn=(\d+)"', whole)[-1]
        kept = f'script {{\n  kept {{ client: "c2" number: {turn} }}\n'
        (self.folder / "one.repro").write_text(whole.replace("script {\n", kept))
        stale = str(self.result("replay one.repro", code=1)["stale"])
        self.assertIn("turn=", stale)
        self.assertNotRegex(stale, rf"turn={turn}\b")

    def test_switches_without_labels_replay(self):
        bare = re.sub(r' label: "client=[^"]*"( nth: \d+)?', "", self.read("whole.repro"))
        (self.folder / "bare.repro").write_text(bare)
        self.assert_replays("bare.repro")


@full
class Limits(Case):
    def test_shrink_keeps_the_original_if_its_first_run_outlasts_the_time(self):
        report = self.output_of("shrink whole.repro --time 300ms --out s.repro", STUCK="1")
        self.assertRegex(report, r"(?s)SHRUNK SO FAR  0 runs.*unchanged")
        self.assert_replays("s.repro")

    def test_an_interrupted_test_keeps_its_finding(self):
        found = self.result("test s.textproto --seed 1 --workers 1", code=130, STUCK="7")
        self.assertIn("Shrinking was interrupted", found["message"])
        self.assert_replays(found["reproducer"])

    def test_explain_abandons_a_run_at_its_time_limit(self):
        # The limit grows until the second run begins within it, however slow the machine is.
        for seconds in 2, 8, 32, 128:
            found = self.result(f"explain whole.repro --time {seconds}s --html why.html", code=None,
                                STUCK="2")
            if len(self.lengths) >= 2:
                break
        self.assertEqual(self.code, 0)
        self.assertEqual((found["complete"], found["timed_out"], found["runs"]), (False, True, 0))
        self.assertIn("unfinished: the time ran out", found["summary"][0])
        self.assertNotIn("crashed", str(found["summary"]))
        self.assertTrue(found["excerpt"])
        self.assertLessEqual(len(self.lengths), 2)

    def test_explain_abandons_even_its_first_run(self):
        (self.folder / "client.sh").write_text("while sleep 0.001; do :; done")
        found = self.result("explain s.textproto --seed 1 --set faults.end_ms=3000000 --time 200ms",
                            code=5)
        self.assertEqual((found["verdict"], found["timed_out"]), ("inconclusive", True))
        self.assertIn("before the first run had ended", found["summary"][0])

    def test_explain_abandons_a_checker_that_hangs_in_its_first_run(self):
        found = self.result(f"explain s.textproto --seed 1 {PATIENT} --time 2s", code=5, STUCK="1")
        self.assertIn("before the first run had ended", found["summary"][0])

    def test_explain_abandons_a_program_that_hangs_in_its_first_run(self):
        (self.folder / "client.sh").write_text("exec awk 'BEGIN { for (;;) n++ }'")
        found = self.result(f"explain s.textproto --seed 1 {PATIENT} --time 1s", code=5)
        self.assertIn("before the first run had ended", found["summary"][0])

    def test_an_interrupted_explain_claims_only_what_it_has_found(self):
        found = self.result("explain whole.repro --time 9m", code=130, STUCK="6")
        self.assertRegex(str(found["summary"]), "interrupted after 4 runs.*may need fewer.*crash")
        self.assertIsNone(found["point_of_no_return"])
        self.assertFalse(any(fault["decisive"] for fault in found["faults"]))

    def test_explain_skips_the_turns_after_the_events_that_a_checker_cites(self):
        found = self.result("explain whole.repro --time 9m", code=130, STUCK="9")
        whole, *variants = self.lengths
        self.assertLess(min(variants), whole)  # fewer crashes alone would make a history longer
        self.assertRegex(str(found["summary"]), "The cause is one fault of [0-9]+: client_crash")

    def test_explain_names_the_crash_and_no_point_of_no_return_before_it(self):
        found = self.result("explain whole.repro --time 9m")
        (cause,) = (one for one in found["faults"] if one["decisive"] and not one["substitute"])
        self.assertIn("crash", cause["line"])
        self.assertIsNone(found["point_of_no_return"])
        self.assertTrue(found["complete"] and found["nearest_pass"]["passing"])

    def test_the_page_of_a_slow_failure_takes_two_runs(self):
        self.output_of("run s.textproto --seed 1 --html run.html", code=1, DELAY="1.1")
        self.assertEqual(len(self.lengths), 2)
