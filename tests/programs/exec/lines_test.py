"""Lines and races in Python and Java."""

import glob
import os
import pathlib
import shutil
import unittest
import zipfile

from exec_test import HERE, Case
from harness import full, slow

ALWAYS_STALL = ["--set", "options.supervision.stall_percent=100"]
# The gaps between the lines need the long forms of the tables of lines.
SLEEPERS = """import _thread, sys, time
def rest():
    time.sleep(0.01)
def zähle(done):
    for _ in range(20):
""" + "\n" * 300 + """        rest()
    done.release()
done = _thread.allocate_lock()
done.acquire()
_thread.start_new_thread(zähle, (done,))
done.acquire()
sys.exit(1)
"""
NEVER_SET = "import threading\ndef wait():\n    threading.Event().wait()\nwait()\n"


def pythons():
    """The system's, and pyenv's from 3.9 to 3.15."""
    versions = pathlib.Path.home() / ".pyenv/versions"
    return ["/usr/bin/python3", *sorted(
        path for minor in range(9, 16) for path in versions.glob(f"3.{minor}.*[0-9]/bin/python3"))]


def javas():
    """The one on the path, and the other installed ones from 17 on."""
    others = glob.glob("/usr/lib/jvm/*-1[7-9]-*/bin/java")
    others += glob.glob("/usr/lib/jvm/*-2[0-9]-*/bin/java")
    return list(dict.fromkeys(map(os.path.realpath, [shutil.which("java"), *sorted(others)])))


@slow
class PythonLines(Case):
    def test_a_stall_names_the_lines_of_the_script(self):
        self.write("sleepers.py", SLEEPERS)
        for python in pythons():
            with self.subTest(python):
                stalls = self.report(*ALWAYS_STALL, "--set", "options.supervision.stall_at=calls",
                                     "--seed", "2", python, "-S", "sleepers.py", code=1)
                self.assertIn(" in rest at sleepers.py:3, called from zähle at sleepers.py:306;",
                              "\n".join(stalls["run"]["stalls"]))

    def test_a_version_whose_frames_cannot_be_read_is_named(self):
        self.write("future.c", """#include <pthread.h>
            #include <unistd.h>
            char _PyRuntime[64];
            const unsigned long Py_Version = 0x03630000;
            void* rest(void* unused) { for (int i = 0; i < 99; ++i) usleep(999); return unused; }
            int main() { pthread_t other; pthread_create(&other, 0, rest, 0); rest(0); }""")
        self.call("cc", "-rdynamic", "-pthread", "future.c")
        run = self.report(*ALWAYS_STALL, "--set", "options.supervision.stall_at=calls", "--seed",
                          "2", "./a.out")["run"]
        self.assertIn("cannot read the frames of Python 3.99", "\n".join(run["stalls"]))

    def test_a_deadlock_names_the_lines_of_the_script_and_the_library(self):
        self.write("a.py", NEVER_SET)
        for python in pythons():
            with self.subTest(python):
                self.assertRegex(self.exec(python, "-S", "a.py", code=124).stderr,
                                 r"wait at threading.py:\d+\s+wait at a.py:3\s+<module> at a.py:4")


@full
@unittest.skipUnless(shutil.which("javac"), "needs a JDK")
class JavaRaces(Case):
    def setUp(self):
        super().setUp()
        self.call("javac", "--release", "17", "-d", ".", HERE / "FarRaces.java")

    def assert_found(self, java, case):
        report = self.report("--seeds", "100", "--no-shrink", java, "-cp", ".", "FarRaces", case,
                             "bug", code=1)
        lines = (HERE / "FarRaces.java").read_text().splitlines()
        numbers = "|".join(str(i + 1) for i, line in enumerate(lines) if line.endswith("/ " + case))
        self.assertRegex("\n".join(report["run"]["stalls"]),
                         rf" in FarRaces\.\w+ (at|near) FarRaces.java:({numbers})\b")

    def test_a_race_in_the_interpreter_is_found_with_its_line(self):
        self.assert_found(javas()[0], "map")

    def test_a_race_in_a_compiled_loop_is_found_with_its_line(self):
        self.assert_found(javas()[-1], "compiled")

    def test_a_stall_in_a_jar_leads_with_the_line_of_its_caller(self):
        self.write("Pause.java", """public class Pause {
            static void often() throws Exception { for (int i = 0; i < 99; i++) Thread.sleep(1); }
            }""")
        self.write("Own.java", """public class Own {
            public static void main(String[] words) throws Exception { Pause.often(); } }""")
        self.call("javac", "-d", ".", "Own.java", "Pause.java")
        with zipfile.ZipFile(self.folder / "pause.jar", "w") as jar:
            jar.write(self.folder / "Pause.class", "Pause.class")
        (self.folder / "Pause.class").unlink()
        run = self.report(*ALWAYS_STALL, "--set", "options.supervision.stall_at=calls", "--set",
                          "options.supervision.max_stall_ms=1", "java", "-cp", ".:pause.jar",
                          "Own")["run"]
        self.assertIn(" in Own.main at Own.java:2, and is inside Pause.often at Pause.java:2;",
                      "\n".join(run["stalls"]))

    def test_shrinking_pins_the_stall_of_a_race_to_its_bytecode(self):
        command = [javas()[0], "-cp", ".", "FarRaces", "map", "bug"]
        report = self.report("--seeds", "100", *command, code=1)
        self.assertEqual((report["kind"], len(report["run"]["stalls"])), ("race", 1))
        self.assertIn(" in FarRaces.claim at FarRaces.java:", report["run"]["stalls"][0])
        self.assertIn(" in Java at FarRaces.claim()V+",
                      pathlib.Path(report["reproducer"]).read_text())
        again = self.report("--replay", report["reproducer"], code=1)
        self.assertEqual(again["run"]["trace_hash"], report["run"]["trace_hash"])

    def test_a_correct_program_passes_and_repeats_and_prints_nothing(self):
        command = ["java", "-cp", ".", "FarRaces", "update", "fixed"]
        self.exec(*ALWAYS_STALL, "--seeds", "4", "--twice", "1000", *command)
        done = self.exec(*ALWAYS_STALL, "--set", "options.supervision.stall_at=memory", "--quiet",
                         *command)
        self.assertEqual(done.stdout + done.stderr, "")


@full
@unittest.skipUnless(shutil.which("node"), "needs Node.js")
class NodeJsLimits(Case):
    def test_the_report_says_what_stays_unseen(self):
        notes = self.report(*ALWAYS_STALL, "--set", "options.supervision.stall_at=sync", "--seeds",
                            "1", "node", "-e", "0")["notes"]
        self.assertIn("worker threads on shared memory stays unseen", " ".join(notes))
