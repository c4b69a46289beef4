"""Correct services that speak HTTP in their own ways, counts, and refused writes."""

import http.client
import io
import json
import pathlib
import re
import shutil
import subprocess
import sys
import types
import unittest

from compose_harness import ComposeTest
from harness import FOUND, INCONCLUSIVE, PASS, PYTHON, REFUSED, ROOT, full, slow

sys.path.insert(1, str(ROOT / "nodes/python/http_kit"))

from seedbed_http_client import Reply

NOTES = {"service": "api:8000", "model": "multiset", "write": 'POST /notes {"text": "{value}"}',
         "read": "GET /notes -> $.items[*].text", "idempotent": False}
STOCK = {"service": "api:8000", "model": "counter", "write": 'POST /take {"amount": {value}}',
         "read": "GET /stock -> $.taken", "idempotent": False}


class Declared(ComposeTest):
    def declare(self, program, argument, http):
        shutil.copy(pathlib.Path(__file__).with_name(program), self.folder)
        self.write("compose.yaml", json.dumps({
            "services": {"api": {"command": f"{PYTHON} {program} {argument}", "expose": [8000]}},
            "x-seedbed": {"http": http, "workload": {"operations": 30},
                          "limits": {"look_again_ms": 0},
                          "faults": {"dose": [{"fault": "pause"}], "end_ms": 4000}}}))

    def assert_passes(self, least_ok=20):
        result = self.seedbed(PASS, "run", "compose.yaml", "--seed", "1", "--once", "--json")
        self.assertGreater(result["operations"]["ok"], least_ok)
        return result["operations"]


class Links(unittest.TestCase):
    def test_the_next_page_is_found_as_the_standard_says(self):
        for header, target in {'</2>; rel="last next"': "/2", "</1>; rel=up, </3>; REL=Next": "/3",
                               '</1>; title="a, rel=next"; rel=prev': "", "</1>; rel=next-year": "",
                               '</a,b>; title="x; y"; rel="next"; rel=prev': "/a,b"}.items():
            sent = f"HTTP/1.1 200 OK\r\nLink: {header}\r\n\r\n".encode()
            response = http.client.HTTPResponse(
                types.SimpleNamespace(makefile=lambda _, sent=sent: io.BytesIO(sent)))
            response.begin()
            self.assertEqual(Reply("GET /", response).link("next"), target, header)


@full
class Dialects(Declared):
    def test_each_is_understood(self):
        login = {"login": "POST /login"}
        for style, fields in (
                ("hints", {}), ("gzip", {}), ("link", {}), ("slug", {}),
                ("expires", login), ("path", login), ("accent", login),
                ("offset", {"read": "GET /notes?offset={offset} -> $.items[*].text"}),
                ("past_end", {"read": "GET /notes?page={page} -> $.items[*].text"}),
                ("null_page", {"read": "GET /notes?offset={cursor} -> $.items[*].text",
                               "next": "$.position"}),
                ("pages", {"read": "GET /notes?offset={cursor} -> $.items[*].text",
                           "next": "$.position"})):
            with self.subTest(style):
                self.declare("dialects.py", style, NOTES | fields)
                self.assertLess(self.assert_passes()["info"], 5)

    def test_the_handshake_names_the_host(self):
        if shutil.which("openssl") is None:
            self.skipTest("needs the package openssl")
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-keyout",
                        "key.pem", "-out", "cert.pem", "-subj", "/CN=api"],
                       cwd=self.folder, capture_output=True, check=True)
        self.declare("dialects.py", "tls", NOTES | {"service": "https://api:8000"})
        self.assert_passes()

    def test_a_shape_that_the_trial_has_not_seen_is_no_empty_list(self):
        for style, fields in (("graphql", {"read": "GET /notes -> $.data.notes[*].text"}),
                              ("graphql", {"read": "GET /notes -> $.data.notes",
                                           "write": 'POST /notes "{value}"'}), ("gateway", {})):
            with self.subTest(style):
                self.declare("dialects.py", style, NOTES | fields)
                self.assertGreater(self.assert_passes()["info"], 0)

    def test_what_cannot_be_read_is_a_mistake_of_the_test(self):
        for style, fields, shown in (("pages", {"next": "$.nextPage"}, "GET /2 .*404"),
                                     ("pages", {"next": "$.nxt"}, "no reply has the member"),
                                     ("brotli", {}, "the encoding br")):
            with self.subTest(shown):
                self.declare("dialects.py", style, NOTES | fields)
                self.assertRegex(self.run_project(INCONCLUSIVE), "mistake of the test.*" + shown)


@slow
class Counts(Declared):
    def test_the_trial_learns_the_direction_and_the_unit(self):
        for member in "left", "euros":
            with self.subTest(member):
                self.declare("stock.py", "plain", STOCK | {"read": f"GET /stock -> $.{member}"})
                self.assert_passes()

    def test_the_report_has_the_number_of_the_reply_and_the_requests_to_the_service(self):
        for member, scale in (("left", "998 at first, and changes by -1 for each 1"),
                              ("euros", "0.02 at first, and changes by 0.01 for each 1"),
                              ("taken", "2 at first Should be")):
            with self.subTest(member):
                self.declare("stock.py", "refused", STOCK | {"read": f"GET /stock -> $.{member}"})
                report = self.details()
                [number] = re.findall(f"The reply had ([0-9.]+): the count was {scale}", report)
                traffic = report.partition("Traffic about k0")[2].partition("What the nodes")[0]
                self.assertRegex(traffic, r"-> api n1 GET /stock")
                self.assertRegex(traffic, f'"{member}": {number}[,}}]')
                self.assertNotRegex(traffic, r"-> client")

    def details(self):
        return self.one_line(FOUND, "run", "compose.yaml", "--seed", "1", "--once", "--details")

    def test_a_refused_write_has_failed(self):
        self.declare("stock.py", "limit", STOCK)
        self.assertGreater(self.assert_passes(least_ok=10)["fail"], 3)

    def test_a_refused_write_must_have_no_effect_unless_its_status_is_declared_unknown(self):
        self.declare("stock.py", "refused", STOCK)
        self.assertIn("Linearizable", self.run_project(FOUND))
        self.declare("stock.py", "refused", STOCK | {"unknown_status": 422})
        self.assert_passes()
        self.declare("stock.py", "refused", STOCK | {"unknown_status": 500})
        self.run_project(REFUSED)
