"""Commands that a signal or a limit ends."""

import json
import signal

from harness import FOUND, INCONCLUSIVE, PASS, REFUSED, ROOT, slow
from projects import SUITE, Project

SIGNAL_WHEN = ROOT / "tests/shell/signal_when"
LARGE_BANK = ["compare", "bank/calvin", "--seeds", "1", "--set", "workload.think_ms=0", "--set",
              "workload.operations=1500", "--set", "faults.end_ms=2000", "--sweep",
              "workload.keys=10000"]


@slow
class Findings(Project):
    def kill_at_first_finding(self, *words):
        listing = f"{self.server.program} list findings --store found.sqlite --json | grep -q :"
        self.server.run(-signal.SIGKILL, SIGNAL_WHEN, "KILL", listing, self.server.program, *words)
        return self.server.seedbed(PASS, "list", "findings", "--store", "found.sqlite").text

    def test_a_suite_keeps_its_first_failure(self):
        self.tool("pytest")
        self.server.write("test_a.py", """
            import os
            def test_flaky(): assert os.urandom(1)[0] % 2
            def test_steady(): pass
            """)
        listed = self.kill_at_first_finding(
            "exec", "--suite", "--seeds", "5000", "--workers", "1", "--record", "found", "--store",
            "found.sqlite", "--", "pytest")
        self.assertIn("test_flaky", listed)
        kept, = self.server.folder.glob("found/*.repro")
        self.server.seedbed(FOUND, "replay", kept)

    def test_a_search_among_example_requests_keeps_its_first_finding(self):
        self.server.copy(ROOT / "tests/programs/examples/kiosk.py")
        self.server.write("requests.http", "\n###\n".join(
            f"{method} http://localhost:8000/{path}\n"
            for method in ("POST", "GET") for path in ("tickets", "vouchers")))
        command = "/usr/bin/python3 -S kiosk.py"
        self.server.write("compose.yaml", json.dumps({
            "services": {"store": {"x-seedbed": {"command": f"{command} store"}, "expose": [7000]},
                         "kiosk": {"x-seedbed": {"command": command}, "ports": ["8000:8000"],
                                   "depends_on": ["store"]}},
            "x-seedbed": {"requests": "requests.http"}}))
        self.assertIn("Overlap",
                      self.kill_at_first_finding("hunt", "compose.yaml", "--store", "found.sqlite"))
        self.assertIn("Overlap", self.server.seedbed(FOUND, "merge", "found.sqlite").text)


@slow
class Limits(Project):
    def test_private_files_end_a_test_that_prints_without_end(self):
        self.tool("pytest")
        self.server.write("test_a.py", """
            def test_loud():
                while True:
                    print("x" * 1000000)
            """)
        text = self.server.seedbed(INCONCLUSIVE, *SUITE, "--set",
                                   "options.supervision.private_files_mib=8", "--", "pytest").text
        self.assertRegex(text, "test_loud.*private_files_mib")

    def test_a_deeply_nested_scenario_is_refused(self):
        self.server.write("a.textproto",
                          'protocol: "raft"\n' + "draw { variant {" * 20000 + "} }" * 20000)
        self.assertRegex(self.server.seedbed(REFUSED, "run", "a.textproto").text, r"\b100\b")

    def test_compare_ends_at_the_memory_limit(self):
        # Without the limit, this run takes minutes.
        self.server.prefix = ["sh", "-c", 'ulimit -t 30; exec "$@"', "sh"]
        text = self.server.seedbed(None, *LARGE_BANK, "--set", "limits.memory_mib=32").text
        self.assertIn("inconclusive 1", text)
        self.assertIn("limits.memory_mib", text)

    def test_sigterm_ends_a_command_in_the_middle_of_a_run(self):
        ran = self.server.run(None, SIGNAL_WHEN, "TERM", "has_computed 300", self.server.program,
                              *LARGE_BANK)
        self.assertEqual((ran.returncode, ran.stdout), (-signal.SIGTERM, ""))

    def test_an_index_changes_one_element_of_a_list(self):
        self.server.write("a.textproto", """
            protocol: "servers"
            role { name: "a" command: "sh -c 'echo X=$X Y=$Y; exit 1'" env: "X=1" env: "Y=2" }
            role { name: "b" command: "true" client: true }
            """)
        run = ["run", "a.textproto", "--seed", "1", "--set"]
        self.assertIn("X=1 Y=3", self.server.seedbed(FOUND, *run, "role[a].env[1]=Y=3").text)
        self.server.seedbed(REFUSED, *run, "role[a].env[5]=Y=3")
