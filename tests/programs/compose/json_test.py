"""Scenarios in JSON, through the command line."""

import json
import re

from compose_harness import ComposeTest
from harness import PASS, REFUSED, slow

NODES = {"role": [{"name": "s", "command": "true"}, {"name": "c", "command": "true", "client": 1}]}
NODES_TEXT = 'role { name: "s" command: "true" } role { name: "c" command: "true" client: true }\n'
ECHO = '"command": "true", "workload": {"kind": "echo"}'
# What the pytest plugin and the Go package of 0.4.0 wrote.
DOSES = """dose { fault: "crash" slots: 3 } dose { fault: "pause" slots: 2 }
           dose { fault: "partition" slots: 2 }"""
RATES = """loss_permille { min: 0 max: 30 } duplicate_permille { min: 0 max: 30 }
           reorder_permille { min: 0 max: 100 }"""


class JsonCase(ComposeTest):
    def recorded(self, name, content):
        """The scenario of a run of that file, with the hash by which a change is noticed."""
        (self.folder / name).write_bytes(content)
        self.seedbed(None, "run", name, "--seed", "1", "--record", "run.repro")
        self.assertTrue((self.folder / "run.repro").exists(), self.log)
        text = (self.folder / "run.repro").read_text()
        (self.folder / "run.repro").unlink()
        return re.search(r'^  hash: ".*"$', text, re.M)[0] + text[text.index("\nscenario {"):]

    def assert_means(self, fields, text):
        content = fields if isinstance(fields, bytes) else json.dumps({**NODES, **fields}).encode()
        self.assertEqual(self.recorded("it.json", content),
                         self.recorded("it.textproto", (NODES_TEXT + text).encode()))

    def assert_refused(self, content, *parts):
        (self.folder / "it.json").write_bytes(content.encode("latin-1"))
        self.seedbed(REFUSED, "run", "it.json")
        self.assert_in_order(*parts)


class Reading(JsonCase):
    def test_each_kind_of_value_means_what_it_does_in_the_text_format(self):
        self.assert_means(
            {"description": "SUPERVISED", "workload": {"think_ms": "1..5", "keys": None},
             "network": {"loss_permille": 7, "reorder_permille": {"min": 1, "max": 2}},
             "limits": {"events": 2**50 - 1, "settle_ms": 1e3},
             "faults": {"dose": {"fault": "crash"}, "rate": []},
             "options": {"supervision": {"level": "UNMODIFIED"}},
             "textproto": "clocks {\n  max_offset_ms: 3 } # a comment"},
            """description: "SUPERVISED" workload { think_ms { min: 1 max: 5 } }
               network { loss_permille: 7 reorder_permille { min: 1 max: 2 } }
               limits { events: 1125899906842623 settle_ms: 1000 }
               faults { dose { fault: "crash" } }
               options { supervision { level: UNMODIFIED } } clocks { max_offset_ms: 3 }""")

    def test_a_text_keeps_its_bytes_however_the_file_is_saved(self):
        fields = {**NODES, "description": '"\\/\0\n\x7f\x85\u2028 é 😀 ${HOME} #'}
        text = r'description: "\"\\/\0\n\x7f\xc2\x85\xe2\x80\xa8 é 😀 ${HOME} #"'
        raw = json.dumps(fields, indent="\t", ensure_ascii=False)
        for content in (json.dumps(fields).encode(), raw.replace("\n", "\r\n").encode("utf-8-sig"),
                        raw.encode("utf-16")):
            self.assert_means(content, text)
        self.assert_means({"description": {"$hex": "ff00C3"}}, r'description: "\xff\0\xc3"')

    def test_the_suffix_may_have_capital_letters(self):
        content = json.dumps(NODES).encode()
        self.assertEqual(self.recorded("it.JSON", content), self.recorded("it.json", content))

    def test_a_file_is_found_and_listed_by_its_name(self):
        self.write("own/my/it.json", json.dumps({**NODES, "description": "in JSON"}))
        self.assertIn("in JSON", self.seedbed(PASS, "list", "scenarios", "--scenarios=own"))
        self.assertIn("my/it", self.seedbed(None, "run", "my/it", "--scenarios=own"))
        self.seedbed(REFUSED, "run", "absent.json")
        self.assert_in_order("absent.json: there is no such file")

    def test_an_error_names_the_file_and_the_line(self):
        for value, message in [
            ('"workloat": {}', "did you mean 'workload'"),
            ('"options": {"show_stder": true}', "did you mean 'show_stderr'"),
            ('"servers": 99999999999999999999999', "out of range"),
            ('"servers": 1e999', "expected a whole number"),
            ('"servers": 1.5', "expected a whole number"),
            ('"servers": 0', "outside 1..10000"),
            ('"servers": [1, 2]', "expected a single value"),
            ('"swarm": "often"', "expected true or false"),
            ('"role": [null]', "cannot contain null"),
            ('"command": "false"', "'command' appears twice"),
            ('"protocol": "server", "options": {"x": 1}', "did you mean 'servers'"),
            ('"faults": {"dose": [{"fault": "crush"}]}', "did you mean 'crash'"),
            ('"textproto": "\\n\\nzone: 1"', "zones"),
            ('"defaults": true', '"faults" or "times"'),
            ('"description": {"$hex": "f"}', "two hexadecimal digits"),
            ('"description": "caf\xe9"', "neither UTF-8"),
            ('"description": "\\x41"', "malformed JSON"),
            ("// a comment", "malformed JSON"),
            ('"draw": ' + "[" * 100_000, "malformed JSON"),
            ("} {", "text after the object"),
        ]:
            with self.subTest(value[:50]):
                self.assert_refused(f"{{\r\n{ECHO},\r\n{value}\r\n}}", "it.json:3: ", message)
        for content, message in [("", "an object"), ("[]", "an object"), ("{", "the file ends"),
                                 ("{}", "'protocol' is missing")]:
            self.assert_refused(content, "it.json:1: ", message)


@slow
class Defaults(JsonCase):
    def test_they_are_those_of_the_released_libraries(self):
        self.assert_means({"defaults": "faults"},
                          f"faults {{ end_ms: 10000 {DOSES} }}"
                          f"network {{ latency_mean_us: 5000 {RATES} }}")
        self.assert_means({"defaults": "times"}, "faults { end_ms: 10000 }")
        self.assert_means({"defaults": "faults", "swarm": True}, "swarm: true")

    def test_the_fields_of_the_scenario_win_even_if_they_are_null(self):
        self.assert_means(
            {"defaults": "faults", "network": {"latency_mean_us": None, "reorder_permille": 1},
             "faults": {"dose": [], "rate": [{"fault": "message_loss", "permille": 2}]}},
            """faults { end_ms: 10000 rate { fault: "message_loss" permille: 2 } }
               network { duplicate_permille { min: 0 max: 30 } reorder_permille: 1 }""")

    def test_times_count_from_the_set_up_unless_one_is_given(self):
        fields = {"defaults": "times", "protocol": "servers", "setup": "false"}
        text = 'protocol: "servers" setup: "false" '
        self.assert_means(fields, text + "faults { end_ms: 10000 after_setup: true }")
        self.assert_means({**fields, "faults": {"end_ms": 900}}, text + "faults { end_ms: 900 }")
        self.assert_means({**fields, "faults": {"begin_ms": 9}},
                          text + "faults { begin_ms: 9 end_ms: 10009 }")

    def test_a_default_fault_need_not_fire_unless_it_is_required(self):
        self.write("it.json", json.dumps({
            "protocol": "servers", "defaults": "faults", "required_faults": ["message_loss"],
            "role": {"name": "s", "command": "sleep 1000"},
            "options": {"never_logged": {"pattern": "x"}},
        }))
        result = self.seedbed(None, "test", "it.json", "--json", "--workers=1", "--twice=0")
        self.assertIn("the optional fault message_reorder never fired", result["warnings"])
        self.assertIn("message_loss", " ".join(result["gaps"]))
        self.assertNotIn("message_reorder", " ".join(result["gaps"]))
