"""What the commands do with example requests."""

import json
import pathlib
import shutil
from xml.etree import ElementTree

from compose_harness import ComposeTest
from harness import (
    FOUND,
    INCOMPLETE,
    INCONCLUSIVE,
    INTERNAL_ERROR,
    PASS,
    PYTHON,
    REFUSED,
    full,
    slow,
)

READS = ["GET /tickets", "GET /vouchers"]
TICKETS = ["POST /tickets", *READS]
BOTH = ["POST /vouchers", *TICKETS]
ONE_KILL = {"end_ms": 1000, "dose": {"fault": "kill", "role": "kiosk", "odds_percent": 100}}


class Kiosk(ComposeTest):
    def declare(self, requests, more=None, **environment):
        shutil.copy(pathlib.Path(__file__).with_name("kiosk.py"), self.folder)
        self.write("requests.http", "\n###\n".join(
            request.replace(" /", " http://localhost:8000/") + "\n" for request in requests))
        self.write("compose.yaml", json.dumps({
            "services": {
                "store": {"x-seedbed": {"command": f"{PYTHON} kiosk.py store"}, "expose": [7000]},
                "kiosk": {"x-seedbed": {"command": f"{PYTHON} kiosk.py"}, "ports": ["8000:8000"],
                          "environment": environment, "depends_on": ["store"]}},
            "x-seedbed": {"requests": "requests.http"} | (more or {})}, indent=1))

    def hunt(self, code, *words):
        store = [] if "--store" in words else ["--store", "none"]
        return self.seedbed(code, "hunt", "compose.yaml", *store, *words)

    def hunt_text(self, code, *words):
        return " ".join(self.hunt(code, *words).split())

    def reproducers(self, folder):
        return sorted(str(path.relative_to(self.folder))
                      for path in (self.folder / folder).rglob("*.repro"))


class Refusals(Kiosk):
    def test_hunts_that_need_a_workload_are_refused(self):
        self.declare(TICKETS)
        for option in "--crash-points", "--extremes", "--sabotage":
            self.seedbed(REFUSED, "hunt", "compose.yaml", option)
            self.assertIn("has only example requests", self.log)


class Plain(Kiosk):
    def test_a_run_sends_each_request_once_and_points_to_the_hunt(self):
        self.declare([*TICKETS, "GET /absent"])
        report = self.seedbed(PASS, "run", "compose.yaml", "--seed", "1", "--once")
        self.assertIn("GET /absent", report)
        self.assertRegex(report, r"hunt \S*compose.yaml")
        self.assertNotRegex(report, "faults|operations")


@full
class Hunts(Kiosk):
    def test_every_finding_has_its_reproducer_in_every_report(self):
        self.declare(BOTH)
        report = self.hunt_text(FOUND, "--junit", "junit.xml", "--sarif", "found.sarif",
                                "--html", "hunt.html", "--pages")
        self.assertRegex(report, r"^FOUND compose.yaml 2 findings in \d+ trials of 4 requests")
        files = self.reproducers(".seedbed/findings")
        self.assertEqual(len(files), 2)
        failures = ElementTree.parse(self.folder / "junit.xml").findall(".//failure")
        alerts = json.loads((self.folder / "found.sarif").read_text())["runs"][0]["results"]
        self.assertEqual((len(failures), len(alerts)), (2, 2))
        for file in files:
            self.assertIn(f"replay {file}", report)
            self.assertTrue(any(file in failure.text for failure in failures))
            self.assertTrue((self.folder / file).with_suffix(".html").exists())
            self.assertEqual(self.seedbed(FOUND, "replay", file, "--json")["check"], "Overlap")

    def test_fail_fast_ends_the_search(self):
        self.declare(BOTH)
        result = self.hunt(FOUND, "--fail-fast", "--explorer", "auto", "--workers", "2", "--json")
        self.assertEqual(len(result["failures"]), 1)
        self.assertFalse(result["examples"][0]["complete"])

    def test_a_pass_says_what_was_tried(self):
        self.declare([*BOTH, "POST /absent", "GET https://elsewhere.example/"],
                     {"expect": {"gap": "never_ok:POST /absent"}}, FIXED="1")
        report = self.hunt_text(PASS)
        self.assertRegex(report, r"^PASS compose.yaml \d+ trials of 5 requests")
        for text in ("refused POST /absent", "elsewhere.example",
                     "noticed the dropped effect of 2 of 2 writing requests"):
            self.assertIn(text, report)
        self.assertNotRegex(report, "faults|seeds")

    def test_a_file_with_faults_gets_the_search_and_its_seeds(self):
        self.declare(TICKETS, {"faults": ONE_KILL})
        result = self.hunt(FOUND, "--seeds", "2", "--workers", "1", "--json")
        self.assertEqual((result["runs"], len(result["failures"])), (2, 1))
        self.assertEqual(result["controls"][0]["outcome"], "passed")
        self.assertGreater(result["examples"][0]["overlaps"], 0)
        self.assertIn("is back", self.seedbed(FOUND, "regress", ".seedbed/findings"))

    def test_the_requests_of_tests_are_searched(self):
        self.write("test.py", """
            from urllib.request import urlopen
            if b"1" in urlopen("http://kiosk:8000/tickets").read():
                urlopen("http://kiosk:8000/tickets", b"")
            """)
        self.declare([], {"requests": "tests", "tests": f"{PYTHON} test.py"})
        result = self.hunt(FOUND, "--fail-fast", "--seeds", "1", "--json")
        self.assertEqual([one["check"] for one in result["failures"]], ["Overlap"])
        self.assertIn("is back", self.seedbed(FOUND, "regress", ".seedbed/findings"))

    def test_a_service_that_does_not_start_is_reported_once(self):
        self.declare(TICKETS)
        self.write("kiosk.py", "raise SystemExit(3)")
        result = self.hunt(FOUND, "--json")
        self.assertEqual([(one["check"], one["calm"]) for one in result["failures"]],
                         [("ProgramRuns", True)])

    def test_only_the_first_shard_searches_and_a_merge_has_its_findings(self):
        self.declare(TICKETS)
        self.assertIn("SKIPPED", self.hunt(PASS, "--shard", "2/2", "--store", "2.sqlite"))
        self.assertIn("no store has the search",
                      self.one_line(INCOMPLETE, "merge", "2.sqlite"))
        self.hunt(FOUND, "--shard", "1/2", "--store", "1.sqlite")
        merged = self.seedbed(FOUND, "merge", "1.sqlite", "2.sqlite", "--record", "kept", "--json")
        self.assertEqual(([one["check"] for one in merged["groups"]], merged["missing"]),
                         (["Overlap"], []))
        self.assertEqual(len(self.reproducers("kept")), 1)


@slow
class Gaps(Kiosk):
    def gaps(self, *words):
        return [gap["kind"] for gap in self.hunt(INCOMPLETE, "--json", *words)["gap_details"]]

    def test_requests_that_only_read_earn_no_pass(self):
        self.declare(READS)
        self.assertEqual(self.gaps(), ["no_trial"])
        self.seedbed(INCOMPLETE, "test", "compose.yaml")
        self.hunt(PASS, "--set", "expect.gap=no_trial")

    def test_a_search_that_runs_out_of_time_says_so(self):
        self.declare(TICKETS)
        self.assertIn("because the time ran out", self.hunt_text(INCOMPLETE, "--time", "1ms"))

    def test_a_search_that_hangs_is_no_pass(self):
        self.declare(TICKETS)
        self.write("kiosk.py", "while True: pass")
        self.assertIn("FAILED", self.hunt(INTERNAL_ERROR, "--run-timeout", "1ms"))
        self.assertIn("--run-timeout", self.log)


@slow
class Reproducers(Kiosk):
    def test_a_trial_shrinks_and_is_explained(self):
        self.declare(BOTH)
        self.hunt(FOUND, "--record", "kept", "--json")
        sizes = [self.seedbed(PASS, "shrink", file, "--out", "small.repro", "--json")
                 for file in self.reproducers("kept")]
        self.assertTrue(any(one["to"]["requests"] < one["from"]["requests"] for one in sizes))
        self.assertIn("VIOLATION", self.seedbed(FOUND, "replay", "small.repro"))
        self.assertNotIn("has changed", self.log)
        explained = self.seedbed(PASS, "explain", "small.repro", "--time", "1h", "--json")
        self.assertEqual(explained["runs"], 0)

    def test_regress_judges_the_present_code(self):
        self.declare(TICKETS)
        self.hunt(FOUND, "--record", "kept", "--shrink", "--json")
        [back] = self.seedbed(FOUND, "regress", "kept", "--json")["files"]
        self.assertTrue(back["what"].startswith("is back"))
        self.assertFalse(back["scenario_changed"])
        self.declare(TICKETS, FIXED="1")
        self.assertIn("stays fixed", self.seedbed(PASS, "regress", "kept"))
        self.declare(TICKETS, CLOSED="1")
        self.assertIn("no longer succeed", self.seedbed(INCONCLUSIVE, "regress", "kept"))

    def test_a_test_keeps_its_findings_and_replays_them(self):
        self.declare(BOTH)
        found = self.seedbed(FOUND, "test", "compose.yaml", "--keep-going", "--json")
        self.assertEqual(sorted([found["reproducer"], found["further_findings"][0]["reproducer"]]),
                         self.reproducers("seedbed_reproducers"))
        self.assertIn("still fails", self.seedbed(FOUND, "test", "compose.yaml"))
        self.declare(BOTH, FIXED="1")
        fixed = self.seedbed(PASS, "test", "compose.yaml", "--json")
        self.assertEqual([replay["what"] for replay in fixed["replays"]], ["stays fixed"] * 2)
