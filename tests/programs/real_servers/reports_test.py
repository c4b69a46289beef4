"""What Seedbed tells of a program: refused calls, crashes, --strace, and its user and machine."""

import json
import shutil
import unittest

from harness import slow
from servers_test import IDLE, JUDGE, SHORT, Case, one_fault

PYTHON = "/usr/bin/python3 -S s.py"
SERVER = f'role {{ name: "s" command: "{PYTHON}" }}'
SHELL = 'role { name: "s" command: "sh s.sh" }'
CALM = "faults { end_ms: 3000 }" + JUDGE + SHORT
HEAD = "import ctypes, os, sys, time\ncall = ctypes.CDLL(None).syscall\n"
REFUSED = "call(425, 0, 0)\n"
LEAD = "Seedbed does not support io_uring_setup, which n1 tried. Then n1"
GREETS = """import json
m = json.loads(input())
body = {"type": "init_ok", "in_reply_to": m["body"]["msg_id"]}
print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)
input()
"""


class Programs(Case):
    def on_stdin(self, command, expected, reason=""):
        self.write("n.textproto", f"command: '{command}' servers: 1 workload {{ kind: 'echo' }}")
        ran = self.start("run", "n.textproto", "--seed", "1", "--level", "supervised", "--json")
        self.result = json.loads(ran.stdout)
        self.assertEqual(self.result["verdict"], expected, self.result["reason"])
        self.assertIn(reason, self.result["reason"])


@slow
class RefusedCalls(Programs):
    def test_a_failure_after_a_refusal_is_inconclusive_also_in_its_trace(self):
        self.write("s.py", HEAD + REFUSED + "os._exit(1)")
        self.verdict(SERVER + CALM, "inconclusive", LEAD)
        for ran in self.run_scenario(SERVER + CALM, "--trace", "t"), self.start("check", "t"):
            self.assertEqual(ran.returncode, 2)
            self.assertIn(LEAD, " ".join(ran.stdout.split()))

    def test_a_server_that_never_gets_ready_after_a_refusal_is_inconclusive(self):
        self.write("s.py", HEAD + REFUSED + "time.sleep(1000)")
        self.verdict(SERVER.replace("}", 'ready: "false" }') + CALM, "inconclusive", LEAD)

    def test_a_failure_after_a_fault_stays_a_violation(self):
        self.write("s.py", HEAD + REFUSED + "time.sleep(3.9); os._exit(1)")
        self.verdict(SERVER + JUDGE + one_fault("pause"), "violation", LEAD)

    def test_the_refusal_of_another_node_excuses_nothing(self):
        self.write("s.py", HEAD + REFUSED + "time.sleep(1000)")
        other = """role { name: "t" command: "sh -c 'sleep 1; exit 1'" }"""
        self.verdict(SERVER + other + CALM, "violation", "exited with status 1")

    def test_routine_attempts_excuse_nothing(self):
        self.write("s.py", HEAD + "call(435, 0, 0); call(434, os.getpid(), 0); os._exit(1)")
        self.verdict(SERVER + CALM, "violation", "exited with status 1")

    def test_a_node_on_stdin_dies_in_the_slice_of_its_refusal(self):
        for before in "", GREETS:
            self.write("s.py", HEAD + before + REFUSED + "os._exit(1)")
            self.on_stdin(PYTHON, "inconclusive", LEAD)

    def test_a_node_on_stdin_never_answers(self):
        self.write("s.py", HEAD + REFUSED + "print('no message', flush=True); time.sleep(1000)")
        self.on_stdin(PYTHON, "violation", "no message")
        self.write("s.py", HEAD + REFUSED + "time.sleep(1000)")
        self.on_stdin(PYTHON, "inconclusive", LEAD + " never answered init")
        self.on_stdin("sleep 1000", "violation", "never answered init")


@slow
class Crashes(Programs):
    def test_the_error_is_found_between_the_log_and_the_frames(self):
        frames = "\tat frame\n" * 20
        for parts in (
            ["panic: assignment to entry in nil map"],
            ["fatal error: concurrent map writes"],
            ["thread 'main' panicked at a.rs:1:2:\nno leader"],
            ['Exception in thread "main" a.Failure: b', "Caused by: java.io.EOFException"],
            ["KeyError: 'term'"],
            ["Error [ERR_X]: closed"],
            ["a: a.c:3: main: Assertion `x' failed."],
            ["terminate called after throwing an instance of 'E'\nwhat():  full"],
            ["12:00 FATAL:  no control file"],
            ["nginx: [emerg] bind() failed"],
        ):
            with self.subTest(parts[0]):
                self.write("text", "starts\n" * 9 + "".join(f"{part}\n{frames}" for part in parts))
                self.write("s.sh", "cat text >&2; exit 2")
                summary = " | ... | ".join([*parts, "at frame"]).replace("\n", " | ")
                self.verdict(SHELL + CALM, "violation", "its last lines: " + summary)
                self.on_stdin("sh s.sh", "violation", summary)

    @unittest.skipUnless(shutil.which("node"), "needs Node.js")
    def test_an_exception_of_node_is_a_violation(self):
        self.write("s.js", "null.term")
        self.on_stdin("node s.js", "violation", "TypeError: Cannot read")


class Strace(Case):
    def test_calls_are_shown_with_their_arguments_and_results(self):
        self.write("s.py", HEAD + REFUSED + r"""import _socket
file = os.open("/data/f", os.O_RDWR | os.O_CREAT, 0o600)
os.write(file, b'a"\n\x1b'); os.pread(file, 9, 0); os.writev(file, [b"x" * 99])
call(87, b"/absent"); call(87, 1); call(999)
_socket.socket().connect_ex(("127.0.0.1", 81))
time.sleep(2)""")
        self.log = self.run_scenario(SERVER + CALM, "--strace", "n1").stderr
        for text in (
            'openat(AT_FDCWD, "/data/f", O_RDWR|O_CREAT|O_CLOEXEC, 0600) = 3',
            r'write(3, "a\"\n\x1b", 4) = 4',
            r'pread64(3, "a\"\n\x1b", 9, 0) = 4',
            'writev(3, ["' + "x" * 64 + '"...], 1) = 99',
            'unlink("/absent") = -1 ENOENT',
            "unlink(0x1) = -1 EFAULT",
            "call_999(",
            "connect(4, 127.0.0.1:81, 16) = -1 ECONNREFUSED",
            "io_uring_setup(0, NULL) = -1 ENOSYS  <refused by Seedbed: io_uring_setup>",
            "exit_group(0) = ?",
        ):
            self.assertEqual(self.log.count(text), 1, text + "\n" + self.log[-3000:])
        waited = self.times("<resumed> clock_nanosleep")[0] - self.times("] clock_nanosleep")[0]
        self.assertAlmostEqual(waited, 2, delta=0.1)

    def test_runs_and_replays_show_the_same_calls_and_keep_their_hash(self):
        plain = self.run_scenario(IDLE + CALM, "--json", "--trace", "t", "--record", "r")
        shown = set()
        for words in ["run", "s.textproto", "--seed", "1"], ["replay", "t"], ["replay", "r"]:
            ran = self.start(*words, "--json", "--strace", "c2")
            self.assertEqual(json.loads(ran.stdout)["trace_hash"],
                             json.loads(plain.stdout)["trace_hash"])
            self.assertEqual(ran.stderr.count("exit_group"), 1)
            self.assertNotIn(" n1 [", ran.stderr)
            shown.add(ran.stderr)
        self.assertEqual(len(shown), 1)

    def test_a_node_without_a_program_is_an_error(self):
        for ran, text in (
            (self.run_scenario(IDLE + CALM, "--strace", "n9"), "choose one of n1, c2"),
            (self.start("run", "maelstrom/echo", "--strace", "n1"), "runs none"),
        ):
            self.assertEqual(ran.returncode, 4)
            self.assertIn(text, ran.stderr)

    def test_the_calls_are_listed(self):
        rows = json.loads(self.start("list", "syscalls", "--json").stdout)
        self.assertIn({"syscall": "close", "number": 3, "support": "supported", "note": ""}, rows)
        self.assertRegex(self.start("list", "syscalls", "SEEK_HOLE").stdout, "lseek +partial")
        self.assertIn("syscalls", self.start("completion", "--words", "list", "").stdout)


@slow
class Machines(Case):
    def test_a_new_file_belongs_to_the_user_of_the_role(self):
        self.write("s.sh", "touch /data/f /tmp/owned; echo $(stat -c %u:%g /data/f /tmp/owned)")
        for user, owner in ("id: 0", "0:0"), ("id: 70 group: 80", "70:80"):
            self.verdict(f'options {{ user {{ role: "s" {user} }} }}' + SHELL + CALM, "pass")
            self.assertIn(f"n1  {owner} {owner}\n", self.log)

    def test_a_bad_user_is_refused(self):
        for users, text in (
            ('user { role: "x" id: 0 }', "is no role"),
            ('user { role: "s" id: 0 }' * 2, "has two users"),
            ('user { role: "s" }', "give an id"),
            ('user { role: "s" id: 4294967295 }', "give an id"),
        ):
            ran = self.run_scenario(f"options {{ {users} }}" + IDLE + CALM)
            self.assertEqual(ran.returncode, 4)
            self.assertIn(text, ran.stderr)

    def test_a_power_cut_reboots_the_machine_and_a_kill_does_not(self):
        self.write("s.py", """import os, time
print("boot", time.monotonic(), os.path.exists("/dev/shm/mark"))
open("/dev/shm/mark", "w").close()
time.sleep(1000)""")
        for fault in "crash", "kill":
            self.verdict(SERVER + JUDGE + SHORT + one_fault(fault, 30000), "pass")
            first, second = [line.split() for line in self.log.splitlines() if " boot " in line][:2]
            self.assertEqual(second[-1], str(fault == "kill"))
            uptime = float(first[-2]) + float(second[0]) if fault == "kill" else 20
            self.assertAlmostEqual(float(second[-2]), uptime, delta=1)
