"""The traffic of scenario.textproto in its report, in `show`, and as a capture that tshark reads.
"""

import pathlib
import re
import tempfile
import unittest

from harness import Project, require, require_supervisor, slow

SCENARIO = pathlib.Path(__file__).resolve().with_name("scenario.textproto")


class Case(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        require_supervisor()
        cls.project = Project(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.report = cls.project.start("run", SCENARIO, "--seed", "1", "--trace", "t.trace",
                                       "--details").output


class Reports(Case):
    def section(self, title):
        """Its entries, without their times and with single blanks."""
        self.assertIn(title, self.report)
        text = self.report.split(title)[1].split("\n\n")[0]
        return [" ".join(entry.split()) for entry in re.split(r"\n +\d+\.\d+ s ", text)[1:]]

    def test_the_traffic_about_the_key_has_requests_with_their_replies(self):
        post = 'customer c3 -> api n2 POST /orders [Idempotency-Key: plum] {"cents": 5}'
        charge = ["api n2 -> db n1 INSERT INTO charges VALUES ('plum') => INSERT 0 1",
                  "api n2 -> db n1 COMMIT => COMMIT"]
        created = "customer c3 <- api n2 201 Created <b>x</b>"
        self.assertEqual(self.section("Traffic about plum"),
                         [post, *charge, "customer c3 -> api n2 (closes the connection)", post,
                          created, *charge, created])

    def test_the_default_report_has_both_requests_and_no_sql(self):
        self.report = self.project.start("check", "t.trace").stdout
        first, second = self.section("What led to it")
        self.assertIn("c3 -> api POST /orders [Idempotency-Key: plum]", first)
        self.assertIn("c3 -> api the same request again", second)

    def test_the_logs_have_the_lines_that_name_the_key(self):
        lines = self.section("What the nodes logged")
        self.assertEqual(lines.count("n2 charged plum"), 2, lines)

    def test_show_decodes_both_ends_of_a_message_and_hides_the_password(self):
        shown = self.project.start("show", "t.trace").stdout
        self.assertRegex(shown, r"n2 sends SQL #\d+ to n1: connect user=ann\n")
        self.assertRegex(shown, r"n1 receives SQL #\d+ from n2: password \(hidden\)\n")
        self.assertRegex(shown, r"c3 sends UDP #\d+ to n1: hello\n")
        self.assertNotIn("sesame", shown + self.report)

    def test_an_excerpt_without_packets_is_no_capture(self):
        ran = self.project.start("export", "t.trace", "--to", "pcapng", "--until", "0s")
        self.assertNotEqual(ran.returncode, 0)
        self.assertIn("have no TCP or UDP packets", ran.stderr)


@slow
class Captures(Case):
    FIELDS = ("frame.time_epoch", "_ws.col.Source", "_ws.col.Destination", "http.request.uri",
              "http.response.code", "pgsql.query", "pgsql.tag", "ip.checksum.status",
              "tcp.checksum.status", "udp.checksum.status", "icmp.checksum.status",
              "icmpv6.checksum.status", "_ws.expert.message")

    @classmethod
    def setUpClass(cls):
        require("tshark")
        super().setUpClass()
        cls.project.start("export", "t.trace", "--to", "pcapng", "--out", "t.pcapng")
        # -N nd takes the names from the file alone.
        ran = cls.project.call(
            "tshark", "-r", "t.pcapng", "-N", "nd", "-T", "fields",
            *[f"-o{layer}.check_checksum:TRUE" for layer in ("ip", "tcp", "udp")],
            *[f"-e{field}" for field in cls.FIELDS], code=None)
        cls.packets = [dict(zip(cls.FIELDS, line.split("\t"), strict=True))
                       for line in ran.stdout.splitlines()]

    def values(self, field):
        return [packet[field] for packet in self.packets if packet[field]]

    def test_tshark_decodes_http_and_postgresql_under_the_names_of_the_roles(self):
        self.assertEqual(self.values("http.response.code"), ["201"] * 3)
        self.assertEqual(self.values("pgsql.query").count("INSERT INTO charges VALUES ('plum')"), 2)
        self.assertEqual(self.values("pgsql.tag"), ["INSERT 0 1", "COMMIT"] * 3)
        posts = [packet for packet in self.packets if packet["http.request.uri"] == "/orders"]
        self.assertEqual([(post["_ws.col.Source"], post["_ws.col.Destination"]) for post in posts],
                         [("customer", "api")] * 3)
        shown = self.project.start("show", "t.trace").stdout
        self.assertRegex(shown, rf"{posts[-1]['frame.time_epoch'][:8]} s +c3 sends HTTP")

    def test_all_checksums_are_good(self):
        for layer in ("ip", "tcp", "udp", "icmp", "icmpv6"):
            statuses = ",".join(self.values(f"{layer}.checksum.status")).split(",")
            self.assertEqual(set(statuses), {"1"}, layer)

    def test_tshark_finds_no_gap_in_the_sequence_numbers(self):
        remarks = "\n".join(self.values("_ws.expert.message"))
        self.assertIn("Connection reset", remarks)
        self.assertNotRegex(remarks, "(?i)captured|out-of-order|retransmission|malformed|window")
