"""Faults that begin as a thread enters a function."""

import os
import pathlib
import re
import shutil
import subprocess
import unittest

from compose_harness import ComposeTest
from harness import FOUND, INCONCLUSIVE, PASS, REFUSED, full, quick, slow

SOURCES = pathlib.Path(__file__).resolve().parent
PAUSE = 'dose { fault: "pause" odds_percent: 100 duration_ms { min: 400 max: 600 } }'
KILL = 'dose { fault: "kill" odds_percent: 100 duration_ms { min: 10 max: 50 } }'
# A periodic safepoint would stop all threads while one is held, and show the bug in another way.
JAVA = "java -XX:+UnlockDiagnosticVMOptions -XX:GuaranteedSafepointInterval=0"
HUNT = ("hunt", "s.textproto", "--workers", "1", "--gaps", "warn")
APPENDS, ADDS_UP = "only a leader appends", "the accounts add up"
IN_PAIRS = "marks come in pairs"


class Ledger(ComposeTest):
    def build(self, *command):
        subprocess.run(command, cwd=self.folder, check=True,
                       env={"HOME": self.folder, **os.environ})

    def build_c(self, *flags):
        self.build("cc", "-g", "-pthread", *flags, SOURCES / "ledger.c", "-o", "ledger")

    def scenario(self, command, faults, more=""):
        self.write("s.textproto", f"""
            protocol: "servers"
            role {{ name: "db" command: "{command}" }}
            faults {{ begin_ms: 500 end_ms: 4000 {faults} }}
            limits {{ settle_ms: 500 }}
            options {{ supervision {{ max_stall_ms: 300 }} }}
            {more}
            """)

    def find(self, check, function, *words, explorer="functions"):
        """Returns the report of the reproducer, which must repeat its run."""
        shutil.rmtree(self.folder / "found", ignore_errors=True)
        self.seedbed(FOUND, *HUNT, "--explorer", explorer, "--fail-fast", "--seeds", "60",
                     "--record", "found", *words)
        (self.reproducer,) = (self.folder / "found").glob("*.repro")
        text = self.reproducer.read_text()
        self.assertIn(f'in_function: "{function}"', text)
        replayed = self.seedbed(FOUND, "replay", self.reproducer, "--json")
        self.assertIn(replayed["trace_hash"], text)
        report = self.one_line(FOUND, "replay", self.reproducer)
        self.assertIn(check, report)
        return report

    def assert_both_bugs(self, command, append, credit):
        self.scenario(command, PAUSE)
        self.assertIn(f"pause db in {append}", self.find(APPENDS, append))
        self.scenario(command, KILL)
        self.assertIn(f"kill db in {credit}", self.find(ADDS_UP, credit))
        self.scenario(command + " locked", PAUSE + KILL)
        self.seedbed(PASS, *HUNT, "--explorer", "functions", "--seeds", "8")

    def force(self, *faults):
        """Writes a reproducer of the scenario by hand, with kills that have these fields."""
        lines = "".join(f'fault {{ id: {number} fault: "kill" target: "n1" lasts: "10ms" {more} }}'
                        for number, more in enumerate(faults, 1))
        scenario = (self.folder / "s.textproto").read_text()
        self.write("forced.repro", f'scenario_name: "forced" seed: 1 script {{ {lines} }}\n'
                                   f"scenario {{\n{scenario}\n}}\n")

    def assert_entries_are_counted(self, command, function):
        self.scenario(command, KILL + " in_functions: true")
        report = self.find(IN_PAIRS, function)
        for entry, status in (2, FOUND), (3, PASS), (4, FOUND):
            self.force(f'from: "1s" in_function: "{function}" entry: {entry}')
            self.seedbed(status, "replay", "forced.repro")
        return report


@slow
class Native(Ledger):
    def setUp(self):
        super().setUp()
        self.build_c()

    @quick
    def test_auto_finds_what_other_pauses_miss_and_the_shrunk_run_survives_a_rebuild(self):
        self.scenario("./ledger", PAUSE + " in_functions: false")
        self.seedbed(PASS, *HUNT, "--explorer", "auto", "--seeds", "20")
        self.scenario("./ledger", PAUSE)
        report = self.find(APPENDS, "append_entry", "--shrink", explorer="auto")
        self.assertEqual(self.reproducer.read_text().count("in_function:"), 1)
        self.assertRegex(report, r"as it entered append_entry; meanwhile other threads called "
                                 r"[a-z, ]*rename in save")
        self.build_c("-DSTEP=2", "-falign-functions=256")
        self.assertIn("is back", self.seedbed(FOUND, "regress", "found"))
        self.scenario("./ledger locked", PAUSE)
        self.assertIn("stays fixed", self.seedbed(PASS, "regress", "found"))

    def test_both_bugs(self):
        self.assert_both_bugs("./ledger", "append_entry", "credit")

    def test_a_fault_begins_between_two_calls_of_one_function(self):
        self.build("cc", SOURCES / "pairs.c", "-o", "pairs")
        self.assertIn("kill db in mark (entry 2)",
                      self.assert_entries_are_counted("./pairs", "mark"))
        self.force('from: "1s" in_function: "mark" entry: 0')
        self.seedbed(REFUSED, "replay", "forced.repro")
        self.assertIn("`entry` counts from 1", " ".join(self.log.split()))

    def test_a_fault_that_was_written_by_hand_replays_and_shrinks(self):
        self.scenario("./ledger", KILL + " in_functions: true")
        self.force('from: "1s"', 'from: "2s" in_function: "credit" hold: "200ms"')
        report = self.one_line(FOUND, "replay", "forced.repro")
        self.assertIn("no recorded run to compare with", report)
        self.assertNotIn("revision", report)
        self.seedbed(PASS, "shrink", "forced.repro", "--out", "small.repro")
        self.assertEqual((self.folder / "small.repro").read_text().count('fault: "kill" target'), 1)

    def test_a_kill_follows_some_pauses_so_that_damaged_files_show(self):
        self.scenario("./ledger defers", PAUSE + KILL)
        report = self.find(APPENDS, "append_entry", "--shrink")
        self.assertRegex(report, "pause db in append_entry.* kill db")

    def test_a_function_without_a_symbol_has_its_address_as_a_name(self):
        self.build_c("-s")
        self.scenario("./ledger", PAUSE)
        report = self.seedbed(FOUND, *HUNT, "--explorer", "functions", "--fail-fast")
        self.assertRegex(" ".join(report.split()), r"pause db in ledger\+0x[0-9a-f]+")

    def test_the_faults_keep_to_the_dose_and_the_bounds(self):
        self.scenario("./ledger", PAUSE)
        self.find(APPENDS, "append_entry")
        pauses = re.findall(r'lasts: "([\d.]+)s".*hold: "([\d.]+)s"', self.reproducer.read_text())
        self.assertTrue(pauses)
        for lasts, hold in pauses:
            self.assertLessEqual(float(lasts) + float(hold), 0.6001)
        self.scenario("./ledger", PAUSE + KILL + "bounds { servers_down: 0 }")
        report = self.seedbed(PASS, *HUNT, "--explorer", "functions", "--seeds", "6", "--json")
        self.assertFalse(any(report["faults"].values()), report["faults"])

    def test_mistakes_are_named(self):
        self.scenario("./ledger", 'dose { fault: "disk_stall" }')
        self.seedbed(REFUSED, *HUNT, "--explorer", "functions")
        self.assertIn("a dose of pause, kill", self.log)
        self.scenario("./ledger", PAUSE)
        self.find(APPENDS, "append_entry")
        text = self.reproducer.read_text()
        for old, new, message in [("in_functions: true", "", "in_functions: true"),
                                  ('fault: "pause" target', 'fault: "slow" target', "only pause"),
                                  ('hold: "', 'hold: "-', "is not a time")]:
            with self.subTest(message):
                self.write("edited.repro", text.replace(old, new))
                self.seedbed(REFUSED, "replay", "edited.repro")
                self.assertIn(message, " ".join(self.log.split()))


@full
class Languages(Ledger):
    def test_python(self):
        shutil.copy(SOURCES / "ledger.py", self.folder)
        self.assert_both_bugs("/usr/bin/python3 -S ledger.py", "ledger.append_entry",
                              "ledger.credit")

    def test_python_between_two_calls(self):
        shutil.copy(SOURCES / "pairs.py", self.folder)
        self.assert_entries_are_counted("/usr/bin/python3 -S pairs.py", "pairs.mark")

    @unittest.skipUnless(shutil.which("javac"), "needs a JDK")
    def test_java_between_two_calls(self):
        self.build("javac", "-d", ".", SOURCES / "Pairs.java")
        self.assert_entries_are_counted(f"{JAVA} Pairs", "Pairs.mark")

    @unittest.skipUnless(shutil.which("go"), "needs Go")
    def test_go(self):
        self.build("go", "build", "-trimpath", "-o", "ledger", SOURCES / "ledger.go")
        self.assert_both_bugs("./ledger", "main.appendEntry", "main.credit")

    @unittest.skipUnless(shutil.which("go"), "needs Go")
    def test_the_major_version_of_a_go_module_is_no_part_of_a_name(self):
        (self.folder / "main").mkdir()
        self.write("go.mod", "module example.com/store/v2\n")
        self.write("store.go", "package store\n\n//go:noinline\nfunc Put() { print() }\n")
        self.write("main/main.go", """package main
            import ("time"; "example.com/store/v2")
            func main() { for { store.Put(); time.Sleep(time.Second) } }""")
        self.build("go", "build", "-trimpath", "-o", "store", "./main")
        self.scenario("./store", KILL + " in_functions: true")
        self.force('from: "1s" in_function: "store.Put"')
        self.assertIn("kill db in store.Put", self.seedbed(INCONCLUSIVE, "replay", "forced.repro"))

    @unittest.skipUnless(shutil.which("javac"), "needs a JDK")
    def test_java(self):
        self.build("javac", "-d", ".", SOURCES / "Ledger.java")
        self.assert_both_bugs(f"{JAVA} Ledger", "Ledger.appendEntry", "Ledger.credit")

    @unittest.skipUnless(shutil.which("javac"), "needs a JDK")
    def test_java_that_is_compiled(self):
        self.build("javac", "-d", ".", SOURCES / "Ledger.java")
        self.scenario(f"{JAVA} -Xcomp -XX:-Inline -XX:TieredStopAtLevel=1 "
                      "-XX:CompileCommand=compileonly,Ledger::* Ledger", PAUSE)
        self.find(APPENDS, "Ledger.appendEntry")

    @unittest.skipUnless(shutil.which("node"), "needs Node.js")
    def test_node_has_its_system_calls_as_functions(self):
        shutil.copy(SOURCES / "lease.js", self.folder)
        self.scenario("node lease.js", PAUSE)
        report = self.seedbed(FOUND, *HUNT, "--explorer", "functions", "--fail-fast")
        self.assertIn("pause db in the system call ", " ".join(report.split()))
