"""The default faults, aimed power cuts, and what a pass says about the bugs that had no chance."""

import json

from harness import FOUND, INCOMPLETE, PASS, PYTHON, full, slow
from http_test import ONE_CRASH, Service

# Each client asks a random server, and each server greets the other.
ECHO = """
    import socket, sys
    server = socket.create_server((sys.argv[1], 7000))
    while True:
        with server.accept()[0] as one:
            socket.socket(type=socket.SOCK_DGRAM).sendto(b"hello", (sys.argv[-1], 9))
            one.settimeout(0.1)
            try:
                one.sendall(one.recv(99) * 1000)
            except OSError:
                pass
    """
CLIENT = """
    import random, seedbed, socket, sys
    node = seedbed.Node()
    for turn in node.turns():
        reply = b""
        with node.invoke("create"):
            for _ in range(int(sys.argv[1])):
                server = random.choice(node.addresses("s"))
                with socket.create_connection((server, 7000), 0.3) as one:
                    one.sendall(b"ping")
                    while part := one.recv(9999):
                        reply += part
        node.always(len(reply) % 4000 == 0 or "whole" not in sys.argv, "whole replies", len(reply))
    """


class Echoes(Service):
    def describe(self, nodes=1, words="1", **fields):
        self.write("echo.py", ECHO)
        self.write("client.py", CLIENT)
        self.write("s.json", json.dumps({
            "protocol": "servers", "workload": {"operations": 60, "at_once_percent": 50},
            "role": [{"name": "s", "count": nodes,
                      "command": PYTHON + " echo.py {address} {others}"},
                     {"name": "c", "count": nodes, "client": True,
                      "command": f"{PYTHON} client.py {words}"}]} | fields))

    def hunt(self, code, *words):
        return self.seedbed(code, "hunt", "s.json", "--workers", "1", "--store", "none", "--twice",
                            "0", "--fail-fast", "--json", *words)


@slow
class DefaultFaults(Echoes):
    def test_three_seeds_have_a_power_cut_lost_replies_and_a_partition(self):
        for fields in {"defaults": "faults"}, {"faults": {"defaults": True}}:
            self.describe(nodes=2, **fields)
            fired = self.hunt(PASS, "--seeds", "3")["faults"]
            for fault in "power_loss", "lost_reply", "partition":
                self.assertGreater(fired[fault], 0, fault)

    def test_the_power_fails_under_a_stopped_server(self):
        for fault in "kill", "pause":
            self.describe(faults={"begin_ms": 500, "end_ms": 3000,
                                  "long_outage": {"fault": fault, "duration_ms": 2499},
                                  "dose": [{"fault": "power_loss", "odds_percent": 100}]})
            self.assertEqual(self.hunt(PASS, "--seeds", "2")["faults"]["power_loss"], 2)

    @full
    def test_some_partitions_last_minutes_while_both_sides_are_asked(self):
        self.describe(nodes=2, faults={"defaults": True})
        [evidence] = self.hunt(PASS, "--seeds", "20")["evidence"]
        self.assertGreater(evidence["longest_partition_ms"], 60000)

    def test_a_connection_ends_within_a_reply(self):
        self.describe(words="1 whole", faults={"defaults": True})
        self.assertRegex(self.hunt(FOUND, "--seeds", "5")["failures"][0]["message"], "1448|2896")


@slow
class Situations(Echoes):
    def test_a_pass_names_the_bugs_that_had_no_chance(self):
        self.describe()
        self.assertEqual(len(self.hunt(PASS, "--seeds", "1")["evidence"][0]["no_chance"]), 6)
        self.describe(nodes=2, words="2", faults={"defaults": True})
        self.assertEqual(self.hunt(PASS, "--seeds", "2")["evidence"][0]["no_chance"], [])

    def test_a_retransmission_is_no_repeated_request(self):
        self.describe(network={"loss_permille": 100, "duplicate_permille": 300})
        self.assertIn("duplicates (no request arrived twice)",
                      self.hunt(PASS, "--seeds", "1")["evidence"][0]["no_chance"])

    def test_stated_durability_needs_a_check_whatever_the_names(self):
        self.describe(expect={"durable": True})
        self.assertEqual(self.hunt(INCOMPLETE, "--seeds", "1")["gap_details"][0]["kind"],
                         "unnoticed_rollback")


@full
class AimedCuts(Service):
    def test_the_first_trial_hits_the_only_early_answer(self):
        self.declare("early_answer", idempotent=False, more={"limits": {"look_again_ms": 0}})
        self.hunt(PASS, "--seeds", "1")
        self.hunt(FOUND, "--explorer", "auto", "--seeds", "1", "--record", "found")
        report = self.one_line(FOUND, "replay", *self.folder.glob("found/*.repro"))
        self.assertRegex(report, r"of /data/log; .* answered c\d at .* before an fsync of the file")
        self.assertIn("the same run", report)

    def test_no_power_is_cut_unless_a_dose_allows_it(self):
        self.declare("early_answer", idempotent=False,
                     more={"faults": ONE_CRASH | {"dose": ONE_CRASH["dose"] | {"fault": "kill"}}})
        self.assertNotIn("crash", self.hunt(PASS, "--explorer", "auto", "--seeds", "3")["faults"])

    def test_a_file_that_nobody_needs_is_a_target_but_no_finding(self):
        self.declare("access_log")
        result = self.hunt(PASS, "--explorer", "auto", "--seeds", "4")
        self.assertEqual(result["faults"]["crash"], 4)
        self.assertGreater(result["faults"]["lost_write"], 3)


@slow
class Traffic(Echoes):
    def test_each_pipelined_request_has_its_own_reply(self):
        self.describe(history={"model": "register"}, workload={"operations": 1})
        self.write("echo.py", r"""
            import socket, sys, time
            one = socket.create_server((sys.argv[1], 6379)).accept()[0]
            for reply in b"+first\r\n", b"+second\r\n":
                time.sleep(1)
                one.sendall(reply)
            time.sleep(99)
            """)
        self.write("client.py", r"""
            import seedbed, socket, time
            time.sleep(1)
            one = socket.create_connection(("n1", 6379))
            with seedbed.Node().invoke("read", key="apple") as read:
                for request in b"GET apple\r\n", b"GET b\r\n":
                    one.sendall(request)
                    time.sleep(0.3)
                time.sleep(2)
                read.ok("never written")
            """)
        report = self.seedbed(FOUND, "run", "s.json", "--seed", "1", "--details")
        self.assertNotIn("no reply", report)
        self.assertRegex(report.partition("Traffic")[2], r"(?s)GET a.*first.*second", report)
