"""How runtimes are recognised."""

import json
import shutil
import unittest

from exec_test import HERE, Case
from harness import SEEDBED, slow

SCENARIO = """protocol: "servers" role {{ name: "server" command: "{}" }}
    options {{ check_health: true {} }} faults {{ end_ms: 2000 }}"""
DEFINES_V8 = "int _ZN2v82V810GetVersionEv(void) { return 0; }"
NO_BREAKPOINTS = "no thread stalls in {}: it holds V8"
ROUTINE = "tries them routinely, so they excuse only a failure that names their error: io_uring"


class WithServer(Case):
    def build(self, name, source, addition=""):
        self.write("addition.c", addition)
        self.call("cc", "-g", "-pthread", "-o", name, HERE / source, "addition.c")

    def serve(self, command, *words, code, options=""):
        """Returns the report, on one line."""
        self.write("s.textproto", SCENARIO.format(command, options))
        words = words or ("run", "--seed", "1")
        done = self.call(SEEDBED, words[0], "s.textproto", *words[1:], code=code)
        return " ".join(done.stdout.split())

    def coverage(self, *command):
        coverage = self.report("--coverage", *command)["code_coverage"]
        return [binary["path"] for binary in coverage["binaries"]], "\n".join(coverage["notes"])


class Variables(Case):
    def test_only_the_exact_variables_of_the_session_are_removed(self):
        kept = ["TERMINATION_GRACE", "TERMS_URL", "SSH_PORT", "COLUMNS", "DBUS_NAME", "TMUX_DIR"]
        removed = ["TERM", "TERM_PROGRAM", "SSH_TTY", "TMUX", "SUDO_USER", "XDG_SESSION_ID"]
        self.variables |= dict.fromkeys(kept + removed, "5")
        lines = self.exec("printenv").stdout.splitlines()
        self.assertEqual([name for name in kept + removed if f"{name}=5" in lines], kept)

    def test_the_defaults_of_all_runtimes_yield_to_the_user(self):
        self.variables = {"PATH": "/usr/bin:/bin", "PYTHONHASHSEED": "7"}
        lines = self.exec("--set", "options.supervision.stall_percent=0", "printenv").stdout.split()
        self.assertEqual(
            [line for line in lines if not line.startswith(("SEEDBED", "ANTI", "PWD", "PATH"))],
            ["GOMAXPROCS=1", "OPENBLAS_NUM_THREADS=1", "PYTHONDONTWRITEBYTECODE=1",
             "PYTHONHASHSEED=7", "PYTHONPATH=/proc/seedbed", "PYTHONUNBUFFERED=1", "TZ=UTC"])


class Files(WithServer):
    def test_a_string_of_v8_does_not_hide_a_race(self):
        self.build("with_v8", "stalls.c", 'const char banner[] = "V8.GCScavenger";')
        report = self.report("--seeds", "300", "--no-shrink", "./with_v8", "memory", code=1)
        self.assertIn("in add_without_lock", "\n".join(report["run"]["stalls"]))

    def test_a_file_that_holds_v8_is_said_to_have_no_breakpoints(self):
        self.build("host", "stalls.c", DEFINES_V8)
        note = NO_BREAKPOINTS.format("host")
        self.assertIn(note, self.exec("--seeds", "5", "./host", "memory").stderr)
        self.assertIn(note, self.serve("sh -c './host memory; sleep 99'", "hunt", "--seeds", "5",
                                       "--store", "none", "--set=expect.gap=only_health", code=0,
                                       options="supervision { stall_percent: 100 }"))

    def test_a_refused_call_excuses_a_program_under_any_name(self):
        for name in "node", "server", "server.js":
            self.build(name, "needs_uring.c")
            report = self.serve(f"./{name}", "run", "--seed", "1", "--trace", "t", code=2)
            self.assertIn("does not support io_uring_setup", report)
            self.call(SEEDBED, "check", "t", code=2)

    def test_the_words_of_node_js_make_no_call_routine(self):
        self.build("server", "needs_uring.c")
        self.serve("sh -c './server; echo Node.js v22.1.0 >&2; exit 1'", code=2)

    def test_a_routine_call_is_reported_and_excuses_nothing(self):
        self.build("server", "needs_uring.c", DEFINES_V8)
        self.assertIn(ROUTINE, self.serve("./server", "run", "--seed", "1", "--trace", "t", code=1))
        self.call(SEEDBED, "check", "t", code=1)
        self.assertIn(ROUTINE, self.exec("--seeds", "2", "./server", code=1).stderr)

    def test_a_call_is_routine_only_in_the_process_that_has_the_runtime(self):
        self.build("host", "needs_uring.c", DEFINES_V8)
        self.build("plain", "needs_uring.c")
        self.serve("sh -c './plain; ./host'", code=2)

    def test_a_trace_of_an_earlier_release_keeps_its_verdict(self):
        # Release 0.4.0 ran needs_uring.c as ./node, and took it for Node.js.
        self.call(SEEDBED, "check", HERE / "node_by_name.seedtrace", code=1)

    def test_coverage_knows_an_interpreter_by_its_file(self):
        shutil.copy("/usr/bin/python3", self.folder / "server")
        binaries, notes = self.coverage("./server", "-Sc", "pass")
        self.assertEqual(binaries, [])
        self.assertIn("/server is an interpreter", notes)
        self.call("sh", "-c", "echo 'int main(void) { return 0; }' | cc -g -xc -o java -")
        self.assertEqual(self.coverage("./java"), ([str(self.folder.resolve() / "java")], ""))

    def test_only_a_go_test_binary_is_repeated_with_go_test(self):
        (self.folder / "go-build1").mkdir()
        shutil.copy("/bin/false", self.folder / "go-build1/a.test")
        report = self.report("--seeds", "1", "./go-build1/a.test", "-test.paniconexit0", code=1)
        self.assertTrue(report["repeat_seed"].endswith("-- ./go-build1/a.test -test.paniconexit0"))
        self.exec("sh", "-c", "echo private >log", "sh", "-test.testlogfile=log")
        self.assertFalse((self.folder / "log").exists())


@slow
@unittest.skipUnless(shutil.which("node"), "needs Node.js")
class NodeJs(WithServer):
    def setUp(self):
        super().setUp()
        shutil.copy(self.call("node", "-p", "process.execPath").stdout.strip(), self.folder / "app")
        self.variables["UV_USE_IO_URING"] = "1"

    def test_its_probe_of_io_uring_excuses_only_a_failure_that_names_the_error(self):
        self.write("a", "throw new TypeError('no leader')")
        if "io_uring_setup" not in self.exec("./app", "a", code=1).stderr:
            self.skipTest("this Node.js does not try io_uring")
        self.assertIn(ROUTINE, self.serve("./app a", code=1))
        self.write("a", "throw new Error('ENOSYS')")
        self.serve("./app a", code=2)

    def test_the_report_names_the_file_without_breakpoints(self):
        notes = json.dumps(self.report("--seeds", "3", "./app", "-e", "0")["notes"])
        self.assertRegex(notes, NO_BREAKPOINTS.format(r"(app|libnode\S*)"))
