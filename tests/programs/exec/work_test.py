"""Tests of the time that work takes, and of threads that wait beside others."""

import shutil
import sys
import unittest

from exec_test import HERE, Case
from harness import full, quick, slow
from stalls_test import option

NO_STALLS = option("stall_percent", 0)


@slow
class Work(Case):
    def setUp(self):
        super().setUp()
        self.call("cc", "-g", "-pthread", "-o", "work", HERE / "work.c")

    def number(self, case):
        """What the case prints, in two equal runs."""
        first = self.report(*NO_STALLS, "./work", case)["run"]
        self.assertEqual(self.report(*NO_STALLS, "./work", case)["run"], first)
        return int(first["stdout"])

    def test_a_loop_reaches_its_deadline_in_about_as_many_rounds_as_natively(self):
        self.assertIn(self.number("deadline"), range(300, 3000))

    @quick
    def test_a_sleeping_thread_wakes_beside_a_busy_one(self):
        self.assertIn(self.number("beside_sleep"), range(300, 3000))

    def test_a_server_that_reads_the_clock_often_renews_its_lease_in_time(self):
        self.assertIn(self.number("lease"), range(10_000, 12_000))

    def test_two_readings_can_be_more_than_a_microsecond_apart(self):
        self.assertLess(self.number("microsecond"), 100)

    def test_a_loop_that_needs_measured_time_is_inconclusive(self):
        done = self.exec("--step-limit", "1s", "./work", "millisecond", code=125)
        self.assertRegex(done.stderr, r"a loop that reads the clock \(thread .* at work")

    def test_an_endless_loop_that_reads_no_clock_is_a_violation(self):
        done = self.exec("--step-limit", "1s", "./work", "endless", code=124)
        self.assertIn("hung for 1000 ms", done.stderr)

    def test_a_run_with_stalls_repeats(self):
        runs = [self.report("--seed", str(seed), "./work", "beside_sleep")["run"]
                for seed in range(1, 9)]
        self.assertTrue(any(run["stalls"] for run in runs))
        for seed, run in enumerate(runs, 1):
            again = self.report("--seed", str(seed), "./work", "beside_sleep")["run"]
            self.assertEqual(again, run)


class WaitsForSockets(Case):
    def test_each_change_of_a_socket_wakes_its_thread(self):
        self.write("a.py", """
import select, socket, struct, threading, time
listener = socket.create_server(("127.0.0.1", 0))
def tcp():
    return socket.create_connection(listener.getsockname()), listener.accept()[0]
def poll(end):
    poller = select.poll()
    poller.register(end, select.POLLIN)
    return poller.poll(5000)[0][1]
def reset(own, peer):
    own.send(b"unread")
    peer.close()
def time_out(end):
    end.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack("ll", 1, 0))
    end.recv(1)
def drain(own, peer):
    left = 8 << 20
    while left:
        left -= len(peer.recv(left))
changes = [lambda own, peer: peer.send(b"x"), lambda own, peer: peer.close(), reset,
           lambda own, peer: own.shutdown(socket.SHUT_RDWR)]
cases = [(wait, change) for wait in (poll, lambda end: end.recv(1)) for change in changes]
cases += [(time_out, lambda own, peer: None), (lambda end: end.sendall(bytes(8 << 20)), drain)]
def show(wait, end):
    try:
        print(wait(end))
    except OSError as error:
        print(type(error).__name__)
for pair in tcp, socket.socketpair:
    for wait, change in cases:
        own, peer = pair()
        waiter = threading.Thread(target=show, args=(wait, own))
        waiter.start()
        time.sleep(0.1)
        assert waiter.is_alive()
        change(own, peer)
        waiter.join()
""")
        ran = self.exec(*NO_STALLS, sys.executable, "-S", "a.py")
        self.assertEqual(len(ran.stdout.splitlines()), 20)

    def test_a_large_write_and_a_read_of_all_its_bytes_are_no_deadlock(self):
        self.write("a.py", """
import socket, threading
writer, reader = socket.socketpair()
threading.Thread(target=writer.sendall, args=(bytes(8 << 20),)).start()
print(len(reader.recv(8 << 20, socket.MSG_WAITALL)))
""")
        self.assertEqual(self.exec(*NO_STALLS, sys.executable, "-S", "a.py").stdout, f"{8 << 20}\n")


@full
@unittest.skipUnless(shutil.which("javac"), "needs a JDK")
class JavaCompiler(Case):
    def test_a_hot_loop_is_compiled_while_it_runs(self):
        self.call("javac", "-d", ".", HERE.parents[1] / "commands/bench/programs/HotLoop.java")
        lines = self.exec("java", "-XX:+PrintCompilation", "HotLoop").stdout.splitlines()
        result = next(i for i, line in enumerate(lines) if line.lstrip("-").isdigit())
        self.assertRegex("\n".join(lines[:result]), r"% +4 +HotLoop::main")


@full
@unittest.skipUnless(shutil.which("node"), "needs Node.js")
class NodeJsCompiler(Case):
    def test_the_endless_loop_of_a_worker_is_compiled_and_so_can_be_parked(self):
        self.write("a.js", """const {Worker} = require("worker_threads");
const code = "require('worker_threads').parentPort.postMessage(0); for (;;) {}";
const worker = new Worker(code, {eval: true});
worker.on("message", () => setTimeout(() => worker.terminate(), 10));""")
        done = self.exec("--strace", *NO_STALLS, *option("switch_percent", 0), "node", "a.js")
        self.assertIn("were parked", done.stderr)
        # A loop that has not been compiled counts its rounds, and makes the run start again.
        self.assertEqual(done.stderr.count("set_tid_address("), 1)
