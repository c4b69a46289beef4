"""Tests of `seedbed exec`."""

import json
import os
import pathlib
import shutil
import subprocess
import sys
import unittest

from harness import SEEDBED, SeedbedTest, full, slow

HERE = pathlib.Path(__file__).resolve().parent
RUNNER = [SEEDBED, "exec", "--workers", "2", "--seeds", "3", "--"]
DICE = ["bash", "-c", 'n=$((RANDOM % 4)); echo "{threw} $n"; [ $n != 0 ]']


class Case(SeedbedTest):
    process_options = {"errors": "surrogateescape"}

    def setUp(self):
        super().setUp()
        self.temporary = self.variables["TMPDIR"] = str(self.temporary_folder())

    def call(self, *command, **options):
        return super().call(*command, timeout=800, **options)

    def exec(self, *words, **options):
        return self.call(SEEDBED, "exec", "--workers", "2", *words, **options)

    def report(self, *words, **options):
        return json.loads(self.exec("--json", *words, **options).stdout)

    def build_locks(self):
        self.call("cc", "-g", "-pthread", "-o", "locks", HERE / "locks.c")


class OneRun(Case):
    def test_arguments_and_output_pass_unchanged(self):
        words = ["{name}", "}", "it's \"a\" \\", "", " \t\n", "[a,b]", "\udcff\x1b[2J", "--", "-h"]
        for separator in (["--"], []):
            done = self.exec(*separator, "printf", "<%s>", *words)
            self.assertEqual((done.stdout, done.stderr), ("".join(f"<{w}>" for w in words), ""))

    def test_the_streams_stay_apart_and_in_order(self):
        command = ["sh", "-c", "echo a; echo b >&2; echo c; exit 7"]
        done = self.exec(*command, code=7)
        self.assertEqual((done.stdout, done.stderr), ("a\nc\n", "b\n"))
        self.assertEqual(self.exec(*command, code=7, stderr=subprocess.STDOUT).stdout, "a\nb\nc\n")

    def test_a_run_begins_on_an_ordinary_date(self):
        date = ["date", "-u", "+%FT%T"]
        self.assertEqual(self.exec(*date).stdout, "2024-05-14T10:23:17\n")
        self.assertEqual(self.exec("--set", "clocks.start_date=", *date).stdout,
                         "2024-01-01T00:00:00\n")
        self.exec("--set", "clocks.start_date=2024-05-14T24:00:00", *date, code=4)

    def test_a_name_that_no_proc_has_is_simply_absent(self):
        self.assertEqual(self.report("cat", "/proc/pyvenv.cfg", code=1)["run"]["refused_calls"], [])
        self.assertNotEqual(self.report("cat", "/proc/kcore", code=1)["run"]["refused_calls"], [])

    def test_asynchronous_io_behaves_as_in_linux(self):
        self.call("cc", "-pthread", "-o", "io", HERE / "asynchronous_io.c")
        for path in ("file", "/data/file"):
            self.exec("--seeds", "3", "./io", path)
        self.assertIn(subprocess.run(["./io", "file"], cwd=self.folder).returncode, (0, 77))

    def test_a_few_hundred_short_datagrams_fill_a_unix_socket(self):
        self.write("a.py", """import socket
one, other = socket.socketpair(type=socket.SOCK_DGRAM | socket.SOCK_NONBLOCK)
try:
    for sent in range(9999): one.send(b'short')
except BlockingIOError: pass
print(sent)""")
        self.assertIn(int(self.exec("/usr/bin/python3", "a.py").stdout), range(278, 400))

    def test_a_signal_adds_128(self):
        self.exec("sh", "-c", "kill -TERM $$", code=143)

    def test_the_run_ends_with_the_first_process(self):
        run = self.report("sh", "-c", "sleep 9999 & sleep 60")["run"]
        self.assertEqual(run["virtual_ms"] // 1000, 60)

    @full
    def test_a_long_start_that_loads_new_files_takes_little_virtual_time(self):
        for number in range(8):
            self.write(str(number), "")
        script = "import os\nfor i in range(160000): os.getppid() if i % 20000 else open(str({}))"
        for file, is_quick in [("i // 20000", True), ("0", False)]:
            run = self.report(sys.executable, "-Sc", script.format(file))["run"]
            self.assertEqual(run["virtual_ms"] < 500, is_quick)

    def test_a_pipe_is_read_only_on_request(self):
        reader, writer = os.pipe()
        self.addCleanup(os.close, reader)
        self.addCleanup(os.close, writer)
        self.assertEqual(self.exec("cat", "-", stdin=reader).stderr, "")
        os.write(writer, b"hello")
        self.assertIn("--stdin -", self.exec("cat", stdin=reader).stderr)
        self.assertEqual(self.exec("--stdin", "-", "cat", input="a\0b").stdout, "a\0b")

    def test_every_run_gets_a_redirected_file(self):
        self.write("input", "hello\n")
        with open(self.folder / "input") as file:
            self.assertEqual(self.exec("--seeds", "2", "grep", "h", stdin=file).stdout, "hello\n")
            self.assertEqual(file.read(), "hello\n")

    def test_only_chosen_files_outlast_the_runs(self):
        script = "mkdir out; for f in out/a shared lost; do echo x >> $f; done"
        self.exec("--seeds", "2", "--write-back", "out", "--shared-path", "shared",
                  "sh", "-c", script)
        self.assertEqual(sorted(os.listdir(self.folder)), ["out", "shared"])
        self.assertEqual((self.folder / "out/a").read_text(), "x\n")
        self.assertEqual([name for name in os.listdir(self.temporary) if "exec" in name], [])

    def test_a_script_reaches_its_server_on_localhost(self):
        self.write("server.py", "import socket\n"
                   "socket.create_server(('localhost', 8080)).accept()[0].send(b'hello')")
        script = f"{sys.executable} server.py & sleep 5; cat < /dev/tcp/localhost/8080"
        self.assertEqual(self.exec("bash", "-c", script).stdout, "hello")

    def test_the_file_of_a_socket_gets_the_mode_that_was_set_before_bind(self):
        script = ("import os, socket; s = socket.socket(socket.AF_UNIX); "
                  "os.fchmod(s.fileno(), 0o600); s.bind('s'); print(oct(os.stat('s').st_mode))")
        self.assertEqual(self.exec(sys.executable, "-Sc", script).stdout, "0o140600\n")

    def test_the_variables_of_google_test_reach_the_command(self):
        self.variables["GTEST_FILTER"] = "{a}.*"
        self.assertEqual(self.exec("printenv", "GTEST_FILTER").stdout, "{a}.*\n")

    def test_the_hidden_data_directory_is_mentioned(self):
        self.assertIn("simulated disk", self.exec("cat", "/data/absent", code=1).stderr)

    def test_strace_prints_the_calls(self):
        self.assertIn("exit_group(0", self.exec("--strace", "true").stderr)

    def test_each_limit_ends_the_run(self):
        hog = "import time\nx = b'x' * (99 << 20)\nwhile True: time.sleep(0.001)"
        for words, message in (
            (["--time-limit", "3s", "sleep", "4"], r"within 3 s .*\n.*\(sleep\) sleeps"),
            (["--output-limit", "1m", "head", "-c", "2M", "/dev/zero"], "more than 1 MiB"),
            (["--step-limit", "200ms", "sh", "-c", "while :; do : </; done"], "hung for 200 ms"),
            (["--memory-limit", "50m", sys.executable, "-c", hog], "50 MiB"),
        ):
            self.assertRegex(self.exec(*words, code=124).stderr, message)

    def test_mistakes_are_named(self):
        for line, message in (
            ("--seeds 3", "name a command"),
            ("no_such_program", "no program no_such_program"),
            ("--seedz 3 -- true", "(try: seedbed exec --workers 2 --seeds 3 -- true)"),
            ("--seeds -- true", "--seeds"),
            ("--seeds 0 true", "empty range"),
            ("--seed 1 --seeds 2 true", "choose one"),
            ("--record r true", "for a hunt"),
            ("--seeds 1 --record /dev/null/r true", "/dev/null"),
            ("--time-limit 99h true", "at most 23h"),
            ("--stdin absent true", "--stdin absent: No such file"),
            ("--replay absent", "absent"),
            ("--set role[0].count=2 true", "single node"),
        ):
            self.assertIn(message, self.exec(*line.split(), code=4).stderr)

    def test_completion_leaves_the_command_to_the_shell(self):
        ask = [SEEDBED, "completion", "--words", "exec"]
        self.assertEqual(self.call(*ask, "--no-s").stdout, "--no-shrink\n")
        self.assertEqual(self.call(*ask, "--", "ls", "--no-s").stdout, "")


@slow
class Hunts(Case):
    def test_a_pass_prints_the_output_of_one_run(self):
        self.assertEqual(self.exec("--seeds", "5", "echo", "a").stdout, "a\n")
        self.assertIn("5 seeds passed", self.exec("--seeds", "5", "--time", "9m", "true").stderr)

    def test_the_lowest_failing_seed_is_shown_and_repeats(self):
        every = self.report("--seeds", "25", "--keep-going", "--no-shrink", *DICE, code=1)
        self.assertEqual(every["runs"], 25)
        self.call(SEEDBED, "replay", every["reproducer"], code=1)
        found = self.report("--seeds", "25", *DICE, code=1)
        self.assertEqual(found["seed"], min(every["failing_seeds"]))
        self.assertIn("The command fails without any stall.", found["notes"])
        self.assertNotIn("every seed", str(found["notes"]))
        for command in (found["repeat_seed"], found["repeat_shrunk"]):
            self.assertEqual(self.call("sh", "-c", command, code=1).stdout, "{threw} 0\n")
        self.assertEqual(self.exec("--replay", found["reproducer"], code=1).stdout, "{threw} 0\n")
        self.assertIn("Succeeds", self.call(SEEDBED, "replay", found["reproducer"], code=1).stdout)
        self.assertEqual(os.listdir(self.folder), [])

    def test_a_command_that_always_fails_is_not_called_flaky(self):
        self.assertIn("fails in every seed", self.exec("--seeds", "4", "false", code=1).stderr)

    def test_a_refused_call_leads_the_report(self):
        self.build_locks()
        errors = self.exec("--seeds", "3", "./locks", "refused", code=2).stderr
        self.assertRegex(errors, r"(?s)does not support perf_event_open.*seed 1 fails")

    def test_a_seed_that_does_not_repeat_is_reported(self):
        done = self.exec("--seeds", "1", "--shared-path", ".", "mkdir", "once", code=6)
        self.assertIn("seed 1 does not repeat", done.stderr)

    def test_a_race_shrinks_to_its_stall(self):
        self.build_locks()
        found = self.report("--seeds", "2000", "--shrink-time", "9m", "./locks", "rare", code=1)
        self.assertEqual(found["run"]["check"], "NoDeadlock")
        self.assertLessEqual(len(found["run"]["stalls"]), 3)
        self.assertIn("locks.c:", str(found["run"]["stalls"]))
        for command in (found["repeat_seed"], found["repeat_shrunk"]):
            self.assertIn("is deadlocked", self.call("sh", "-c", command, code=124).stderr)

    @full
    def test_a_stall_that_outlasts_the_command_is_shown(self):
        script = ": >ready & sleep 0.005; test -e ready"
        found = self.report("--seeds", "2000", "--shrink-time", "9m", "sh", "-c", script, code=1)
        self.assertIn("(sh) stalls", str(found["run"]["stalls"]))

    def test_a_program_that_sees_breakpoints_is_inconclusive(self):
        self.build_locks()
        done = self.exec("--seeds", "200", "--shrink-time", "9m", "./locks", "own_code", code=2)
        self.assertIn("may read its own code", done.stderr)


class Deadlocks(Case):
    def deadlock(self, *command):
        run = self.report("--set", "options.supervision.stall_percent=0", *command, code=124)["run"]
        self.assertEqual(run["check"], "NoDeadlock")
        self.assertLess(run["virtual_ms"], 3000)
        return run

    def test_a_cycle_is_found_while_another_thread_runs(self):
        self.build_locks()
        for kind in ("plain", "recursive", "robust"):
            run = self.deadlock("./locks", kind)
            self.assertEqual(run["reason"].count("held by thread"), 2)
            self.assertEqual(run["threads"].count("take_both at locks.c:"), 2)
        self.assertIn("waits for the end of thread", self.deadlock("./locks", "join")["reason"])

    def test_each_thread_of_a_stuck_command_says_what_it_waits_for(self):
        self.build_locks()
        self.assertIn("held by itself", self.deadlock("./locks", "twice")["threads"])
        self.assertIn("the futex 0x", self.deadlock("./locks", "lost_post")["threads"])
        threads = self.deadlock("sh", "-c", "flock f flock f true | cat")["threads"]
        for wait in ("a child process", "the pipe at descriptor 0", "a lock on /"):
            self.assertIn(wait, threads)

    def test_waits_that_will_end_are_no_deadlock(self):
        self.build_locks()
        for kind in ("timed", "handover"):
            self.exec("--seeds", "10", "./locks", kind)
        self.exec("timeout", "--preserve-status", "9", "./locks", "twice", code=143)
        self.exec("--set", "disk.sync_mean_us=5000000", "sh", "-c", "echo >/data/f; sync /data/f")

    def test_a_scenario_reports_cycles_only_with_stalls(self):
        self.build_locks()
        self.write("s.textproto", 'protocol: "servers" role { name: "a" command: "./locks plain" }')
        run = [SEEDBED, "run", "s.textproto", "--seed", "1", "--json"]
        self.assertNotIn("deadlocked", self.call(*run, code=2).stdout)
        done = self.call(*run, "--set", "options.supervision.stall_percent=1", code=1)
        self.assertRegex(done.stdout, "is deadlocked.*take_both at locks.c:")


@slow
@unittest.skipUnless(shutil.which("go"), "needs Go")
class GoTest(Case):
    def test_go_test_gets_results_coverage_and_stacks(self):
        self.write("go.mod", "module dice\ngo 1.19\n")
        self.write("dice.go", "package dice\nfunc Six() int { return 6 }\n")
        self.write("dice_test.go", """package dice
            import ("testing"; "time")
            func TestSix(t *testing.T) { time.Sleep(time.Duration(Six()) * time.Second) }
            func TestBad(t *testing.T) { t.Fatal("bad luck") }""")
        go = ["go", "test", "-vet=off", "-exec", " ".join(RUNNER)]
        done = self.call(*go, "-run=Six", "-coverprofile=c.out", ".")
        self.assertIn("coverage: 100.0%", done.stdout)
        self.assertRegex((self.folder / "c.out").read_text(), "dice.go.* 1 1")
        repeat = self.call(*go, "-run=Bad", "-o", "dice", code=1).stdout.split("above:\n")[1]
        self.assertIn("bad luck", self.call("sh", "-c", repeat.splitlines()[0], code=1).stdout)
        self.call(*RUNNER, "./dice", "-test.run=Six", "-test.testlogfile=log")
        self.assertIn("# test log", (self.folder / "log").read_text())
        done = self.exec("--time-limit", "5s", "./dice", code=124)
        self.assertRegex(done.stderr, r"(?s)SIGQUIT.*dice\.TestSix")


@full
@unittest.skipUnless(shutil.which("cargo"), "needs Cargo")
class Cargo(Case):
    def test_exec_is_a_runner(self):
        self.write("Cargo.toml", '[package]\nname = "a"\nversion = "0.1.0"\n[lib]\npath = "a.rs"')
        self.write("a.rs", "#[test] fn good() {} #[test] fn bad() { panic!() }")
        self.variables["CARGO_TARGET_X86_64_UNKNOWN_LINUX_GNU_RUNNER"] = " ".join(RUNNER)
        cargo = ["cargo", "test", "--offline", "--lib"]
        self.assertEqual(self.call(*cargo, "good").stdout.count("1 passed"), 1)
        self.assertIn("seed 1 fails", self.call(*cargo, code=1).stderr)


@full
class CTest(Case):
    def test_exec_is_an_emulator(self):
        self.write("CMakeLists.txt", f"""cmake_minimum_required(VERSION 3.20)
            project(locks C)
            enable_testing()
            add_executable(locks "{HERE}/locks.c")
            target_link_libraries(locks pthread)
            add_test(NAME good COMMAND locks timed)
            add_test(NAME bad COMMAND locks twice)""")
        self.call("cmake", "-GNinja", ".", "-DCMAKE_CROSSCOMPILING_EMULATOR=" + ";".join(RUNNER))
        self.call("cmake", "--build", ".")
        done = self.call("ctest", "--output-on-failure", code=8)
        self.assertRegex(done.stdout, r"(?s)good \.+ +Passed.*is deadlocked")


@slow
@unittest.skipUnless(shutil.which("pytest"), "needs pytest")
class Pytest(Case):
    def test_pytest_leaves_only_its_report(self):
        self.write("test_a.py", "import time\ndef test_a(tmp_path): time.sleep(600)\n")
        done = self.exec("--write-back", "r.xml", "pytest", "--junitxml=r.xml")
        self.assertIn("1 passed", done.stdout)
        self.assertEqual(sorted(os.listdir(self.folder)), ["r.xml", "test_a.py"])


@slow
@unittest.skipUnless(shutil.which("javac"), "needs a JDK")
class Java(Case):
    @full
    def test_the_jvm_prints_its_stacks_at_the_time_limit(self):
        self.write("A.java", "class A { public static void main(String[] words) throws Exception {"
                   " Thread.currentThread().join(); } }")
        self.call("javac", "A.java")
        done = self.exec("--time-limit", "20s", "java", "-cp", ".", "A", code=124)
        self.assertIn("at A.main(A.java:1)", done.stdout)

    def test_the_report_names_the_library_without_stalls(self):
        done = self.exec("--seeds", "2", "--set", "options.supervision.stall_percent=100",
                         "--set", "options.supervision.stall_at=sync", "java", "-version")
        self.assertIn("no thread stalls in libjvm.so", " ".join(done.stderr.split()))
