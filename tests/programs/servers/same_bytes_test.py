"""`--twice` and `replay` compare what programs sent, wrote to files and printed."""

import json
import pathlib
import re
import subprocess
import textwrap
import unittest

from harness import NONDETERMINISM, PASS, ROOT, SeedbedTest, quick, run, slow

ALL = ["events", "sent bytes", "written bytes", "printed bytes"]
DICE = r"""
#include <immintrin.h>
#include <stdio.h>
int main(void) {
  unsigned value = 0;
  while (!_rdrand32_step(&value)) continue;
  printf("%010u\n", value);
}
"""
SERVERS = """protocol: "servers"
role { name: "server" command: "/usr/bin/python3 -S server.py" }
role { name: "sender" command: "/usr/bin/python3 -S sender.py" }
options { check_health: true }
faults { end_ms: 1000 }
limits { settle_ms: 3000 }
"""
SERVER = """import socket, time
connection, _ = socket.create_server(("", 7000)).accept()
connection.recv(99)
time.sleep(3600)
"""
SENDER = """import mmap, os, socket, subprocess, time
time.sleep(0.3)
value = subprocess.check_output("{source}", shell=True)
{statement}
time.sleep(3600)
"""
TCP = 'socket.create_connection(("10.0.0.1", 7000)).send(value)'
MAPPING = """file = os.open("{}", os.O_RDWR | os.O_CREAT)
os.ftruncate(file, 1 << 20)
mmap.mmap(file, 0)[70000:70000 + len(value)] = value"""
# What the sender does with `value`, and how the report names that.
OUTPUTS = {
    "n2's write of 11 bytes to a TCP socket": TCP,
    "to a UDP socket": 'socket.socket(type=socket.SOCK_DGRAM).sendto(value, ("10.0.0.1", 9))',
    "to /data/file": 'open("/data/file", "wb").write(value)',
    "to /tmp/private": 'open("/tmp/private", "wb").write(value)',
    "to stderr": 'os.write(2, b"x" * 5000 + value)',
    "11 bytes to stdout": 'for _ in range(9): os.write(1, b"x" * 1000000)\nos.write(1, value)',
    "to a local socket": "read, write = os.pipe()\nos.write(write, value)\n"
                         "ends = socket.socketpair()\nos.splice(read, ends[0].fileno(), 99)",
    "mapping of /data/mapped": MAPPING.format("/data/mapped"),
    "mapping of /tmp/mapped": MAPPING.format("/tmp/mapped"),
}
PLAIN_NODE = """import json, os, subprocess, sys
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if body["msg_id"] == 3:
        os.write(2, subprocess.check_output("./dice"))
    body = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], "echo": body.get("echo")}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
"""
COOPERATIVE_NODE = f"""import os, sys
sys.path.insert(0, "{ROOT}/nodes/python")
from seedbed import Node
print("started as", os.getpid(), file=sys.stderr, flush=True)
node = Node()
@node.on("echo")
def echo(request):
    print(LOGGED, file=sys.stderr, flush=True)
    return {{"echo": request["echo"]}}
node.run()
"""
RUN = "run s.textproto --seed 1"
ECHO = "run maelstrom/echo --seed 1 --set workload.operations=30"


class Case(SeedbedTest):
    def setUp(self):
        super().setUp()
        (self.folder / "s.textproto").write_text(SERVERS)
        (self.folder / "server.py").write_text(SERVER)
        (self.folder / "value").write_text("0123456789\n")

    def compile_dice(self):
        if "rdrand" not in pathlib.Path("/proc/cpuinfo").read_text():
            self.skipTest("there is no rdrand")
        subprocess.run(["cc", "-mrdrnd", "-xc", "-", "-o", "dice"], input=DICE, text=True,
                       cwd=self.folder, check=True)

    def sender(self, statement, source="./dice"):
        (self.folder / "sender.py").write_text(
            SENDER.format(source=source, statement=textwrap.dedent(statement)))

    def comparison(self, *words, code=PASS):
        return json.loads(self.one_line(code, *words, "--json"))["comparison"]


@slow
class Twice(Case):
    def setUp(self):
        super().setUp()
        self.compile_dice()

    def test_run_and_hunt_name_a_tcp_payload_that_differs(self):
        self.sender(TCP)
        for line in (f"{RUN} --twice", "hunt s.textproto --seeds 1 --twice 1000 --store none"):
            self.assertIn("other bytes were sent, first in n2's write of 11 bytes to a TCP socket",
                          self.one_line(NONDETERMINISM, line))

    def test_each_kind_of_output_is_compared(self):
        for name, statement in OUTPUTS.items():
            with self.subTest(name):
                self.sender(statement)
                self.assertIn(name, self.comparison(RUN, code=6)["byte_difference"])

    @quick
    def test_the_first_byte_that_differs_is_shown(self):
        self.sender(OUTPUTS["to stderr"])
        self.assertRegex(self.one_line(NONDETERMINISM, RUN), r'at byte 500\d one run has "x+\d+')

    def test_bytes_that_stay_in_pipes_and_devices_are_no_output(self):
        self.sender('open("/dev/null", "wb").write(value)')
        self.assertEqual(self.comparison(RUN), {
            "compared": ALL, "bytes_decide": True, "byte_difference": "", "note": ""})

    def test_with_a_shared_path_a_difference_is_a_note(self):
        self.sender(TCP)
        shared = "--set=options.supervision.shared_path=shared"
        report = self.one_line(PASS, f"{RUN} --trace t --record r", shared)
        for text in (report, self.one_line(PASS, "replay t"), self.one_line(PASS, "replay r")):
            self.assertRegex(text, "the same events .* note other bytes were sent.* shared_path")
        self.seedbed(PASS, "hunt s.textproto --seeds 1 --twice 1000 --store none", shared,
                     "--set=expect.gap=only_health")

    def test_stderr_of_a_node_decides_only_under_the_supervisor(self):
        (self.folder / "node.py").write_text(PLAIN_NODE)
        command = "--command=/usr/bin/python3 -S node.py"
        self.assertIn("to stderr", self.one_line(NONDETERMINISM, ECHO, command))
        watched = self.comparison(ECHO, command, "--set=options.supervision.level=UNMODIFIED")
        self.assertEqual(watched["compared"], ["events", "stderr"])
        self.assertIn("without the supervisor", watched["note"])

    def test_replay_of_a_nondeterministic_program_fails(self):
        self.sender(OUTPUTS["to /tmp/private"])
        self.seedbed(NONDETERMINISM, f"{RUN} --trace t --record r")
        for file in "tr":
            self.assertIn("write of 11 bytes to /tmp/private",
                          self.one_line(NONDETERMINISM, "replay", file))


@slow
class HonestPrograms(Case):
    def test_every_kind_of_output_repeats_and_replays(self):
        self.sender("\n".join(OUTPUTS.values()), source="cat value")
        self.assertIn("run twice the same compared " + ", ".join(ALL),
                      self.one_line(PASS, f"{RUN} --twice --trace t --record r"))
        for file in "tr":
            replayed = self.comparison("replay", file)
            self.assertEqual(replayed["compared"][-3:], ALL[1:])
            self.assertEqual(replayed["byte_difference"], "")

    def test_a_kept_program_gets_at_most_a_note(self):
        for level in ("AUTO", "SUPERVISED"):
            for logged, has_note in (("1", False), ("os.getpid()", True)):
                with self.subTest(level=level, logged=logged):
                    (self.folder / "node.py").write_text(COOPERATIVE_NODE.replace("LOGGED", logged))
                    compared = self.comparison(f"{ECHO} --trace t", "--command=python3 node.py",
                                               f"--set=options.supervision.level={level}")
                    self.assertEqual(compared["note"] != "", has_note, compared)
                    self.seedbed(PASS, "replay t")


@slow
class Records(Case):
    def setUp(self):
        super().setUp()
        self.sender('os.write(2, b"first")\nopen("/tmp/private", "wb").write(value)', "cat value")
        self.seedbed(PASS, f"{RUN} --trace t --record r")

    def test_a_changed_input_is_named_with_its_first_effect(self):
        (self.folder / "value").write_text("9876543210\n")
        for file in "t", "r":
            report = self.one_line(PASS, "replay", file)
            self.assertIn("were written, first in n2's write of 11 bytes to /tmp/private", report)
            self.assertIn("have changed: value", report)

    def test_a_reproducer_without_a_digest_says_so(self):
        file = self.folder / "r"
        file.write_text(re.sub(r"\noutput \{.*?\}", "", file.read_text(), flags=re.DOTALL))
        self.assertIn("compared events only: the file has no digest",
                      self.one_line(PASS, "replay r"))

    def test_the_digests_of_stored_files_keep_their_values(self):
        self.assertEqual(re.findall(r"(?:written|printed): (\d+)", (self.folder / "r").read_text()),
                         ["16885471471045329737", "996994195564580947"])


def setUpModule():
    if run(None, "setarch", "-R", "true").returncode != 0:
        raise unittest.SkipTest("the machine refuses fixed addresses")
