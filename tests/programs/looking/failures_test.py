"""Failures that a restart policy, a thread, a long line or a learnt unit could hide."""

from harness import FOUND, INCOMPLETE, INCONCLUSIVE, PASS, PYTHON, quick, slow
from shop_harness import ShopTest

COUNTER = {"service": "api:8000", "model": "counter", "idempotent": False,
           "write": "POST /add {value}", "read": "GET /count -> $.count"}
CALM = {"end_ms": 3000, "dose": []}


@slow
class Crashes(ShopTest):
    @quick
    def test_a_restart_policy_does_not_hide_a_crash_on_overlap(self):
        self.compose("POST /crash")
        self.assertRegex(self.hunt(FOUND), "exited with status 2.* set options.restart_on_exit")

    def test_an_exception_that_ends_a_thread_is_a_finding_unless_it_is_declared(self):
        self.compose("POST /thread")
        self.assertRegex(self.hunt(FOUND), "lost a thread to an exception.* KeyError: 'job'")
        self.compose("POST /thread", options={"restart_on_exit": True})
        self.hunt(PASS)

    def test_a_declared_crash_is_only_named(self):
        self.compose("POST /crash", options={"restart_on_exit": True})
        self.assertIn("A restart policy hid this crash", self.hunt(PASS))

    def test_a_module_that_is_not_installed_is_no_finding(self):
        self.compose("POST /count")
        self.write("shop.py", "import absent_module\n")
        report = self.hunt(INCONCLUSIVE)
        self.assertIn("needs a module that is not installed", report)
        self.assertNotIn("restart policy", report)


@slow
class Checks(ShopTest):
    def test_a_pattern_is_sought_in_the_whole_line(self):
        for level, code in ("FATAL", FOUND), ("INFO", PASS):
            self.compose(f"POST /log\n{level}", never_logged=['"level": "FATAL"'])
            report = self.one_line(code, "run compose.yaml --seed 1")
            self.assertEqual('ééé", "level": "FATAL"}' in report, code == FOUND, report)

    def test_only_a_sign_and_a_power_of_ten_are_learnt_as_the_unit(self):
        for factor, unit, code in (2, {}, FOUND), (2, {"unit": 2}, PASS), (-100, {}, PASS):
            self.compose(environment={"FACTOR": factor}, http=COUNTER | unit, faults=CALM)
            report = self.one_line(code, "run compose.yaml --seed 1 --once")
            self.assertEqual("declare `unit: 2`" in report, code == FOUND, report)

    def test_a_read_that_stops_growing_gets_a_hint_of_pages(self):
        self.compose(faults=CALM, http=COUNTER | {"model": "set", "write": "POST /note {value}",
                                                  "read": "GET /notes -> $.page[*]"})
        self.assertIn("if the list has pages",
                      self.one_line(FOUND, "run compose.yaml --seed 1 --once"))

    def test_the_report_has_the_status_that_a_fault_gave_the_client(self):
        self.write("buyer.py", """
            import urllib.error, urllib.request, seedbed
            node = seedbed.Node()
            for turn in node.turns():
                with node.invoke("note", turn.unique_text):
                    try:
                        urllib.request.urlopen("http://api:8000/note", turn.unique_text.encode(),
                                               timeout=2).close()
                    except urllib.error.HTTPError as error:
                        node.always(False, "notes succeed", {"note": turn.unique_text})
            """)
        self.compose(clients={"buyer": f"{PYTHON} buyer.py"}, workload={"operations": 30},
                     faults={"end_ms": 3000, "dose": [
            {"fault": "http_error", "role": "buyer", "peer": "api", "slots": 4}]})
        self.assertRegex(self.one_line(FOUND, "run compose.yaml --once --seed 3"),
                         "=> 50[03] by http_error, in place of 201 Created")

    def test_replicas_that_were_never_cut_off_are_a_gap_without_a_known_leader(self):
        self.copy("nodes/python/server/adapter.py", "tests/programs/looking/forwarder.py")
        self.write("a.textproto", f"""
            protocol: "servers"
            role {{ name: "db" count: 3 command: "{PYTHON} forwarder.py {{address}}" }}
            options {{ kit {{ adapter: "{PYTHON} adapter.py" }} }}
            faults {{ end_ms: 3000 dose {{
              fault: "isolate_leader" role: "db" slots: 1 until_failover_ms: 30000 }} }}
            workload {{ operations: 40 }}""")
        report = self.one_line(INCOMPLETE, "hunt a.textproto --seeds 1 --store none")
        self.assertIn("no fault has cut off n1 or n3", report)
