"""Programs print the same natively and under the supervisor."""

import os
import pathlib
import re
import shutil
import subprocess
import textwrap

from harness import IS_FULL_SUITE, PYTHON, SeedbedTest, slow

HERE = pathlib.Path(__file__).resolve().parent
SEEDS = 300 if IS_FULL_SUITE else 20
NOBODY = {"user": 65534, "group": 65534, "extra_groups": []} if os.geteuid() == 0 else {}


def lines_by_case(output):
    cases = {}
    for case, line in re.findall(r"^(?: +[\d.]+ n\d +)?@(\S+) (.*)$", output, re.MULTILINE):
        cases.setdefault(case, []).append(line)
    return cases


class Case(SeedbedTest):
    def setUp(self):
        super().setUp()
        self.folder.chmod(0o777)

    def simulate(self, command, count=1, options=""):
        (self.folder / "s.textproto").write_text(
            f'protocol: "servers" role {{ name: "s" count: {count} command: "{command}" }}\n'
            f"options {{ show_stderr: true {options} }} limits {{ settle_ms: 600000 }}")
        ran = self.start("run s.textproto --seed 1 --twice")
        for expected in ("exited with status 0", "run twice   the same"):
            self.assertTrue(expected in ran.stderr + ran.stdout, ran.stderr[-900:] + ran.stdout)
        self.report = ran.stdout
        return lines_by_case(ran.stderr)


@slow
class RandomCalls(Case):
    def compare(self, script, arguments, folders=("private",)):
        shutil.copyfile(HERE / script, self.folder / script)
        command = f"{PYTHON} {script} {arguments}"
        native = lines_by_case(subprocess.check_output(
            command.format(self.folder / "native").split(), cwd=self.folder, text=True, **NOBODY))
        self.assertTrue(native)
        for folder in folders:
            simulated = self.simulate(command.format(self.folder / folder))
            self.assertEqual(simulated.keys(), native.keys())
            for case, lines in native.items():
                with self.subTest(folder=folder, case=case):
                    for index, (real, ours) in enumerate(zip(lines, simulated[case], strict=True)):
                        if real != ours:
                            self.fail("\n".join([*lines[:index], f"Linux:   {real}",
                                                 f"Seedbed: {ours}"]))

    def test_names(self):
        self.compare("random_calls.py", f"names {{}} {SEEDS}", ("private", "/data"))

    def test_contents(self):
        self.compare("random_calls.py", f"contents {{}} {SEEDS}", ("private", "/data"))

    def test_pipes(self):
        self.compare("random_calls.py", f"pipes {{}} {SEEDS}")

    def test_sockets(self):
        self.compare("random_calls.py", f"sockets {{}} {SEEDS}")

    def test_urgent_bytes(self):
        self.compare("urgent_bytes.py", f"{SEEDS}")
        self.assertIn("setsockopt(SO_OOBINLINE at an urgent byte)", " ".join(self.report.split()))

    def test_signals(self):
        self.compare("random_calls.py", f"signals {{}} {SEEDS}")

    def test_calls_that_wait(self):
        self.compare("single_calls.py", "{}", ("private", "/data"))

    def test_flags_and_control_messages(self):
        self.compare("arguments.py", "{}")


class Nodes(Case):
    """What has no counterpart on the host, or depends on its file system."""

    def results_of(self, script, **more):
        (self.folder / "s.py").write_text(
            "import errno, fcntl, mmap, os, time\n"
            "def show(function, *arguments):\n"
            "    try: print('@result', function(*arguments))\n"
            "    except OSError as error: print('@result', errno.errorcode[error.errno])\n"
            + textwrap.dedent(script))
        return self.simulate(f"{PYTHON} s.py", **more)["result"]

    def test_nodes_share_locks_only_in_a_shared_path(self):
        script = """
            for path in ".", "s.py":
                show(fcntl.flock, os.open(path, os.O_RDONLY), fcntl.LOCK_EX | fcntl.LOCK_NB)
            time.sleep(1)"""
        self.assertEqual(self.results_of(script, count=2), ["None"] * 4)
        shared = self.results_of(script, count=2, options='supervision { shared_path: "." }')
        self.assertCountEqual(shared, ["None", "None", "EAGAIN", "EAGAIN"])

    def test_an_open_file_of_the_host_shows_later_changes(self):
        (self.folder / "file").write_text("old")
        self.assertEqual(self.results_of("""
            reader = os.open("file", os.O_RDONLY)
            os.write(os.open("file", os.O_WRONLY), b"new")
            show(os.read, reader, 9)"""), ["b'new'"])
        self.assertEqual((self.folder / "file").read_text(), "old")

    def test_direct_writes_must_be_aligned(self):
        self.assertEqual(self.results_of("""
            file = os.open("/data/file", os.O_WRONLY | os.O_CREAT | os.O_DIRECT)
            show(os.write, file, b"abc")
            show(os.write, file, mmap.mmap(-1, 512))"""), ["EINVAL", "512"])

    def test_an_unnamed_file_gets_a_name_and_keeps_its_attributes(self):
        self.assertEqual(self.results_of("""
            file = os.open("/data", os.O_WRONLY | os.O_TMPFILE)
            os.setxattr(file, "user.a", b"b")
            show(os.listdir, "/data")
            os.link(f"/proc/self/fd/{file}", "/data/file", src_dir_fd=file)
            show(os.getxattr, "/data/file", "user.a")
            show(os.removexattr, "/data/file", "user.b")"""), ["[]", "b'b'", "ENODATA"])

    def test_root_gives_up_its_privileges(self):
        self.assertEqual(self.results_of("""
            os.chmod("/data", 0o755), os.mkdir("/data/own"), os.chown("/data/own", 7, 8)
            show(os.system, "setpriv --reuid 7 --regid 8 --clear-groups touch /data/own/a")
            os.setuid(7)
            show(lambda: os.stat("/data/own/a")[4:6])
            show(os.mkdir, "/data/other")
            show(os.setuid, 0)""", options='user { role: "s" id: 0 }'),
            ["0", "(7, 8)", "EACCES", "EPERM"])

    def test_a_daemon_gets_ready_while_the_next_program_starts(self):
        self.assertEqual(self.results_of("""
            if os.fork() == 0:
                time.sleep(0.0005), os.mkdir("ready"), os._exit(0)
            show(os.system, "test -e ready")"""), ["0"])

    def test_proc_shows_other_processes_and_sockets(self):
        self.assertEqual(self.results_of("""
            import socket, subprocess
            child, server = subprocess.Popen(["sleep", "1"]), socket.create_server(("", 80))
            time.sleep(0.1)
            show(lambda: open(f"/proc/{child.pid}/stat").read().split()[1:3])
            show(lambda: str(child.pid) in os.listdir("/proc"))
            show(lambda: open("/proc/net/tcp").readlines()[1].split()[1])
            show(open, "/proc/vmallocinfo")"""),
            ["['(sleep)', 'S']", "True", "00000000:0050", "ENOENT"])
        self.assertIn("openat(/proc/vmallocinfo)", self.report)

    def test_unknown_flags_and_commands_are_reported(self):
        self.assertEqual(self.results_of("""
            show(os.pipe2, 2)
            show(fcntl.ioctl, 1, 0x7777)"""), ["EINVAL", "ENOTTY"])
        self.assertRegex(self.report, r"pipe2\(flags\s+0x2\)")
        self.assertRegex(self.report, r"ioctl\(command\s+0x7777\)")

    def test_what_timers_and_segments_lack_is_reported(self):
        self.assertEqual(self.results_of("""
            import ctypes, socket
            libc, zeros = ctypes.CDLL(None), ctypes.create_string_buffer(128)
            show(libc.timerfd_create, 0, 4)
            show(libc.timer_create, time.CLOCK_PROCESS_CPUTIME_ID, None, zeros)
            show(libc.timerfd_settime, libc.timerfd_create(0, 0), 3, zeros, None)
            show(libc.clock_nanosleep, 0, 2, zeros, None)
            show(libc.shmget, 0, 1, 0x10000)
            one, other = socket.socketpair(type=socket.SOCK_DGRAM)
            one.send(b"")
            show(libc.recvmmsg, other.fileno(), zeros, 2, 0, None)"""),
            ["-1", "-1", "0", "0", "1", "1"])
        for call in ("timerfd_create(flags 0x4)", "timer_create(processor time)",
                     "timerfd_settime(TFD_TIMER_CANCEL_ON_SET)", "clock_nanosleep(flags 0x2)",
                     "shmget(flags 0x10000)", "recvmmsg(waiting for further messages)"):
            self.assertIn(call, " ".join(self.report.split()))

    def test_a_datagram_takes_its_hop_limit_and_class_to_another_node(self):
        self.assertCountEqual(self.results_of("""
            from socket import *
            udp, is_first = socket(AF_INET6, SOCK_DGRAM), gethostname() == "n1"
            udp.bind(("", 9)), time.sleep(1)
            for option in IPV6_RECVHOPLIMIT, IPV6_RECVTCLASS:
                udp.setsockopt(IPPROTO_IPV6, option, 1)
            for option in (IPV6_UNICAST_HOPS, IPV6_TCLASS) * is_first:
                udp.setsockopt(IPPROTO_IPV6, option, 8)
            udp.sendto(b"", ("ip6-n2" if is_first else "ip6-n1", 9))
            show(lambda: [data[0] for _, _, data in udp.recvmsg(1, 99)[1]])""", count=2),
            ["[8, 8]", "[64, 0]"])

    def test_an_urgent_byte_reaches_another_node(self):
        self.assertEqual(self.results_of("""
            import select
            from socket import *
            if gethostname() == "n1":
                end = create_server(("n1", 9)).accept()[0]
                select.select([], [], [end])
                show(lambda: (end.recv(1, MSG_OOB), end.recv(9), end.recv(9)))
            else:
                time.sleep(1)
                end = create_connection(("n1", 9))
                end.send(b"ab!", MSG_OOB), end.send(b"c"), time.sleep(1)""", count=2),
            ["(b'!', b'ab', b'c')"])

    def test_probes_of_memory_and_of_landlock_are_answered_without_a_report(self):
        script = """
            import ctypes
            libc, pages = ctypes.CDLL(None, use_errno=True), ctypes.create_string_buffer(3)
            memory = mmap.mmap(-1, 8192)
            start = ctypes.addressof(ctypes.c_char.from_buffer(memory))
            def call(*words):
                if libc.syscall(*map(ctypes.c_long, words)) < 0:
                    raise OSError(ctypes.get_errno(), "")
                return list(pages.raw)
            for address in start, start + 1, 4096:
                show(call, 27, address, 4097, ctypes.addressof(pages))
            show(call, 444, 0, 0, 1)"""
        self.assertEqual(self.results_of(script), ["[1, 1, 0]", "EINVAL", "ENOMEM", "ENOSYS"])
        self.assertNotRegex(self.report, "mincore|landlock")

    def test_the_limit_of_processes_counts_zombies(self):
        self.assertEqual(self.results_of("""
            import resource
            resource.setrlimit(resource.RLIMIT_NPROC, (2, 2))
            for then in lambda: time.sleep(1), os.wait, os.wait:
                show(lambda: os.fork() > 0 or os._exit(0)), then()"""), ["True", "EAGAIN", "True"])
