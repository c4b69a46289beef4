"""What tools/test runs, leaves out and reports.

It runs in a small repository that has the real scripts. The set-up, most of the build and the
linters are fakes there, and each folder of tests has one script, which the real ctest runs.
"""

import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from harness import ROOT, SEEDBED, quick, slow

sys.path.append(str(ROOT / "tools/dev"))

from suite.cases import read_cases
from suite.tree import is_page

# Folders of tests.
CODE = {"raft", "core", "guest", "consumer", "outside_suites"}
PAGES = {"docs", "tidy"}
EMPTY = {"compose", "fuzz", "history", "images", "traffic", "released", "setup", "trace",
         "world"}
SYSTEMS = ("raft", "saga", "calvin", "dynamo", "cache", "outbox")
SOURCES = ("sim/os/supervisor/kernel.cc", "docs/STYLE.md", "docs/reference/faults.md",
           "tests/raft/cluster.cc")
# A test takes its exit status from the file of its name in $ANSWERS.
TEST = 'echo "$1" >>"$ANSWERS/ran"; echo "said by $1"; sh "$ANSWERS/$1" 2>/dev/null; s=$?\n' \
       '[ -e "$ANSWERS/$1" ] || s=0; exit $s'
SETUP = """
for name in require_packages wish_packages unpack_servers; do
  eval "$name() { echo \\$* >>$ANSWERS/packages; }"
done
absent_packages=()
configure() { mkdir -p "$root/build/$1" && cp -r "$root/fake_build" -T "$root/build/$1"; }
build() { configure "$1" && ninja -C "$root/build/$1" >/dev/null && "$root/test" build; }
"""
# Every target needs the same object file.
NINJA = """
rule compile
  command = sh ../../tools/dev/cmake/keep_warnings c++ -I. -MD -MF $out.d -o $out -c $in
  deps = gcc
  depfile = $out.d
build kernel.o: compile ../../sim/os/supervisor/kernel.cc
build all seedbed timed_test planted_mistake determinism_runner servers_test {}: phony kernel.o
"""
UNDECLARED_HEADER = """
rule generate
  command = touch $out
build wire.h: generate
"""
# It reports one case into the last destination among its options.
FAKE_NODE = """for word; do case $word in *-destination=*) report=${word#*=} ;; esac; done
echo '<testsuites><testcase name="hashes"/></testsuites>' >"$report"
"""
PLANTED_MISTAKE = 'echo report >"${0%/bin/*}/sanitizer_reports/report.1"'
PYTHON_CASES, CASES = ROOT / "tools/dev/cmake/python_cases.py", ROOT / "tools/dev/suite/cases.py"
NODE = shutil.which("node")
PASSES = "def test_passes(self): pass"
SKIPS = "def test_skips(self): self.skipTest('needs Go')"
FAILS = "def test_fails(self): self.fail()"


def script_of(*members):
    """A script with the suite A."""
    body = "".join(f"    {line}\n" for member in members for line in member.splitlines())
    return f"import unittest\nclass A(unittest.TestCase):\n{body}"


class Case(unittest.TestCase):
    def setUp(self):
        self.place = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.clone, self.answers = self.place / "first", self.place / "answers"
        self.answers.mkdir()
        self.variables = {"PATH": f"{self.place}/bin:{os.environ['PATH']}", "HOME": str(self.place),
                          "ANSWERS": str(self.answers)}
        for folder in "suite", "setup", "linters", "cmake":
            shutil.copytree(ROOT / "tools/dev" / folder, self.clone / "tools/dev" / folder)
        for file in "tools/test", "tools/dev/setup.sh", "tools/dev/system.sh", ".gitignore":
            shutil.copy(ROOT / file, self.clone / file)
        self.append("tools/dev/setup.sh", SETUP)
        self.append("tests/budget/budgets.txt", "others 70\n")
        self.append("sim/os/supervisor/kernel.cc", "int SYS_call;\n")
        for system in SYSTEMS:
            self.append("protocols/list.txt", f"{system}\n")
            self.append(f"scenarios/{system}/calm.textproto", f'protocol: "{system}"\n')
        for file in SOURCES:
            self.append(file, "")
        self.write_fakes()
        self.git("init", "--quiet")
        self.commit()
        (self.clone / "tools/dev/linters/baseline.txt").write_text(self.git("rev-parse", "HEAD"))
        self.commit()

    def write_fakes(self):
        self.script("test", TEST)
        for tool in "lint", "site", "blind_spots", "instructions", "release", "known_bugs":
            self.script(f"tools/dev/{tool}", f"exec ./test {tool}")
        self.script("tools/dev/other_worlds", "")
        self.script("tools/dev/compare_engine", "")
        self.script("tools/dev/play_site", "")
        self.script("build/wasm/toolchain/bin/node", FAKE_NODE)
        self.script("tests/commands/page/with_packages", 'exec ./test "browser_$2"')
        for task in "site", "exercises":
            self.answer(f"browser_{task}", f"{CASES} node build/wasm/toolchain/bin/node")
        self.append("tests/smoke/smoke_test.py", script_of("def test_runs(self): pass"))
        self.script("tools/dev/newest", 'cd "${0%/tools/*}" && mkdir -p build/newest && '
                                        "cp -rT fake_build build/newest/build && ./test newest")
        self.script("../bin/aarch64-linux-gnu-g++", "exec ./test aarch64")
        for launcher in "dpkg-query", "go", "rustc", "node":  # the real ones are slow to answer
            self.script(f"../bin/{launcher}", "true")
        (self.place / "bin/python3").symlink_to(sys.executable)
        self.script("../bin/clang-format-14", "exec ./test clang-format")
        self.script("fake_build/bin/seedbed", "true")
        self.script("fake_build/bin/planted_mistake", PLANTED_MISTAKE)
        self.script("fake_build/bin/determinism_runner", 'echo "$0 $*" | tee -a "$ANSWERS/hashes"')
        self.append("fake_build/sanitizer_reports/.keep", "")
        folders = {*CODE, *PAGES, "smoke", "servers"}
        self.append("fake_build/build.ninja",
                    NINJA.format(" ".join(f"tests/{folder}/all" for folder in folders | EMPTY)))
        self.append("fake_build/compile_commands.json", json.dumps(
            [{"file": f"{self.clone}/sim/os/supervisor/kernel.cc", "command": "c++ -o kernel.o"}]))
        for folder in folders:
            name = "servers:Snapshots.Run" if folder == "servers" else folder
            group = "programs/" if folder == "guest" else ""
            self.append(f"tests/{group}{folder}/CMakeLists.txt", "")
            self.append("fake_build/CTestTestfile.cmake", f"subdirs(tests/{folder})\n")
            self.append(f"fake_build/tests/{folder}/CTestTestfile.cmake", f"""
                add_test({name} ../../../../test {folder})
                set_tests_properties({name} PROPERTIES SKIP_RETURN_CODE 77)""")
        for folder in EMPTY:
            self.append(f"fake_build/tests/{folder}/CTestTestfile.cmake", "")
        self.append("fake_build/tests/raft/CTestTestfile.cmake", """
            add_test(slow ../../../../test slow)
            set_tests_properties(slow PROPERTIES LABELS slow)""")

    def append(self, path, text):
        (self.clone / path).parent.mkdir(parents=True, exist_ok=True)
        with open(self.clone / path, "a") as file:
            file.write(text)

    def script(self, path, text):
        self.append(path, f"#!/bin/sh\n{text}\n")
        (self.clone / path).chmod(0o755)

    def git(self, *words):
        return subprocess.run(["git", "-c", "user.name=n", "-c", "user.email=e", *words], text=True,
                              cwd=self.clone, env=self.variables, capture_output=True,
                              check=True).stdout

    def commit(self):
        self.git("add", "--all")
        self.git("commit", "--quiet", "--message", "change")

    def answer(self, test, script):
        (self.answers / test).write_text(script)

    def run_suite(self, *words, status=0):
        """Returns which of CODE and PAGES ran. Sets `output`, and `ran` to all tests and tools."""
        (self.answers / "ran").write_text("")
        done = subprocess.run([self.clone / "tools/test", *words], env=self.variables, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        self.output, self.ran = done.stdout, (self.answers / "ran").read_text().split()
        self.assertEqual(done.returncode, status, self.output)
        self.assertRegex(self.output, r"\n\d+ passed, \d+ failed(, \d+ skipped)?\n\Z")
        return set(self.ran) & (CODE | PAGES)


@slow
class Outcomes(Case):
    def test_a_new_clone_leaves_out_what_has_passed(self):
        self.assertEqual(self.run_suite(), CODE | PAGES)
        self.assertNotIn("slow", self.ran)
        self.assertNotIn("said by raft", self.output)
        self.git("clone", "--quiet", ".", "../second")
        self.clone = self.place / "second"
        self.assertEqual(self.run_suite("--fast"), set())
        self.assertIn("smoke", self.ran)
        self.assertRegex(self.output, r"left out: tests: \d+ tests passed before")

    @quick
    def test_a_stage_that_failed_runs_again(self):
        self.answer("raft", "exit 1")
        self.run_suite(status=1)
        self.assertIn("FAILED:   raft\n    said by raft\n", self.output)
        self.assertEqual(self.run_suite(status=1), CODE)

    def test_a_skip_is_named_even_when_its_stage_is_left_out(self):
        self.answer("guest", "exit 77")
        for ran in CODE | PAGES, set():
            self.assertEqual(self.run_suite(), ran)
            self.assertIn("skipped:  guest: said by guest", self.output)
            self.assertIn(", 1 skipped", self.output)

    def test_a_test_that_cannot_be_started_fails(self):
        self.append("fake_build/tests/raft/CTestTestfile.cmake", "\nadd_test(lost /no/such/file)")
        self.run_suite(status=1)
        self.assertIn("FAILED:   lost", self.output)

    def test_the_log_has_the_processor_time_of_folders_and_of_the_dearest_tests(self):
        self.answer("raft", 'seq 40 | sed "s/.*/raft raft & test&/" >>"$SEEDBED_PROCESSOR_TIME"')
        self.run_suite("tests")
        self.assertIn("than their budget for raft", self.output)
        log = (self.clone / "build/test.log").read_text()
        self.assertIn("820.0  raft\n", log)
        self.assertEqual(re.findall(r"  test(\d+)\n", log), [str(n) for n in range(40, 10, -1)])

    def test_only_the_modes_that_use_linters_and_slurm_ask_for_them(self):
        for mode, expected in (("--fast", set()), ("--ci", {"clang-tidy"}),
                               ("--full", {"clang-tidy", "slurmd"})):
            self.run_suite(mode, "pages")
            packages = set((self.answers / "packages").read_text().split())
            self.assertEqual(packages & {"clang-tidy", "slurmd"}, expected)


@slow
class Counts(Case):
    """The last line, if the folder `raft` has a suite that is registered as the real ones are."""

    def setUp(self):
        super().setUp()
        project, build = self.place / "project", self.clone / "build/release"
        project.mkdir()
        (project / "a_test.py").write_text(script_of(PASSES))
        (project / "CMakeLists.txt").write_text(f"""
            cmake_minimum_required(VERSION 3.22)
            project(fake NONE)
            enable_testing()
            include({ROOT}/tools/dev/cmake/SeedbedTests.cmake)
            add_executable(seedbed IMPORTED)
            set_target_properties(seedbed PROPERTIES IMPORTED_LOCATION /bin/true)
            set(PROJECT_BINARY_DIR {build})
            seedbed_python_suites(Raft a_test.py)""")
        subprocess.run(["cmake", "-G", "Ninja", "-S", project, "-B", project / "build"],
                       capture_output=True, check=True)
        self.script("../bin/timed_test", 'shift 2 && exec "$@"')
        self.append("fake_build/tests/raft/CTestTestfile.cmake",
                    "\n" + (project / "build/CTestTestfile.cmake").read_text())
        self.commit()

    def last_line(self, *members, status=0):
        """Without the tests and checks of the stage that are not in the suite."""
        (self.place / "project/a_test.py").write_text(script_of(*members))
        self.run_suite("tests", status=status)
        passed, rest = self.output.splitlines()[-1].split(" ", 1)
        log = (self.clone / "build/test.log").read_text()
        others = re.findall(r"^passed:   (?!Raft\.A)", log, re.MULTILINE)
        return f"{int(passed) - len(others)} {rest}"

    @quick
    def test_each_case_counts_and_a_stage_that_is_left_out_names_its_skips_again(self):
        twice = "def test_two(self):\n for _ in 1, 2:\n  with self.subTest(): self.skipTest('no')"
        members = PASSES, PASSES.replace("passes", "too"), SKIPS, twice
        for passed in 2, 0:
            self.assertEqual(self.last_line(*members), f"{passed} passed, 0 failed, 3 skipped")
            self.assertIn("skipped:  Raft.A: A.test_skips: needs Go\n", self.output)
        self.assertIn("left out: tests", self.output)

    def test_a_suite_whose_cases_are_all_skipped_has_not_passed(self):
        self.assertEqual(self.last_line(SKIPS, SKIPS.replace("skips", "too")),
                         "0 passed, 0 failed, 2 skipped")

    def test_a_failure_hides_no_skip(self):
        self.assertEqual(self.last_line(PASSES, SKIPS, FAILS, status=1),
                         "1 passed, 1 failed, 1 skipped")
        self.assertRegex(self.output, r"FAILED:   Raft.A: A.test_fails\n(    .*\n)*    Assertion")

    def test_a_suite_that_dies_fails_whatever_an_earlier_run_reported(self):
        self.last_line(PASSES, SKIPS, FAILS, status=1)
        self.assertEqual(self.last_line("raise ImportError", status=1), "0 passed, 1 failed")

    def test_a_suite_that_fails_after_its_cases_have_passed_fails(self):
        dies = "def test_dies(self): import atexit, os; atexit.register(os._exit, 3)"
        self.assertEqual(self.last_line(dies, status=1), "1 passed, 1 failed")

    def test_a_suite_that_exits_before_its_report_fails(self):
        leaves = "def test_leaves(self): import os; os._exit(0)"
        self.assertEqual(self.last_line(leaves, status=1), "0 passed, 1 failed")

    @unittest.skipUnless(NODE, "needs Node.js")
    def test_the_checks_of_the_static_site_count_their_cases(self):
        (self.place / "a.mjs").write_text("""import { test } from "node:test";
            test("opens", () => {});
            test("grades", { skip: "needs JSPI" }, () => {});""")
        self.answer("browser_site", f"{CASES} node {NODE} {self.place}/a.mjs")
        self.answer("browser_exercises", "")
        self.run_suite("--full", "wasm", status=1)
        self.assertIn("FAILED:   the exercises in Chromium\n", self.output)  # it reports no case
        self.answer("browser_exercises", f"{CASES} node {NODE} {self.place}/a.mjs")
        for left_out in False, True:
            self.run_suite("--full", "wasm")
            self.assertEqual("left out: wasm" in self.output, left_out)
            self.assertIn("skipped:  the static site in Chromium: grades: needs JSPI", self.output)
            self.assertIn(" 0 failed, 2 skipped", self.output)


class Frameworks(unittest.TestCase):
    """What each framework reports, and the exit status that ctest sees."""

    def setUp(self):
        self.place = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def outcomes(self, command, name, text):
        (self.place / name).write_text(text)
        report = self.place / "cases.xml"
        done = subprocess.run([*command, name], cwd=self.place, capture_output=True, check=False,
                              env={**os.environ, "SEEDBED_CASE_REPORT": str(report)})
        return done.returncode, {case.name: case.reason_for_skip or not case.has_failed
                                 for case in read_cases(report)}

    def of_unittest(self, *members, before=""):
        return self.outcomes([sys.executable, "-B", PYTHON_CASES], "a_test.py",
                             before + script_of(*members))

    def test_a_skip_of_a_class_or_a_module_is_one_of_each_case(self):
        skip = "raise unittest.SkipTest('no\\x1b\\ntracing')"
        expected = 77, {"A.test_fails": "no tracing", "A.test_passes": "no tracing"}
        self.assertEqual(
            self.of_unittest(PASSES, FAILS, f"@classmethod\ndef setUpClass(cls): {skip}"), expected)
        self.assertEqual(
            self.of_unittest(PASSES, FAILS, before=f"def setUpModule(): {skip}\n"), expected)

    def test_a_subtest_is_skipped_on_its_own_and_fails_its_case(self):
        case = "def test_all(self):\n for n in 0, 1:\n  with self.subTest(n=n): n and self.{}('x')"
        self.assertEqual(self.of_unittest(case.format("skipTest")),
                         (0, {"A.test_all": True, "A.test_all (n=1)": "x"}))
        self.assertEqual(self.of_unittest(case.format("fail")), (1, {"A.test_all": False}))

    def test_a_script_without_cases_fails(self):
        self.assertEqual(self.of_unittest("pass"), (1, {}))

    def test_a_test_inside_a_case_does_not_write_the_report(self):
        case = "def test_it(self): import os; assert 'SEEDBED_CASE_REPORT' not in os.environ"
        self.assertEqual(self.of_unittest(case), (0, {"A.test_it": True}))

    @unittest.skipUnless(NODE, "needs Node.js")
    def test_node(self):
        def run(*lines):
            text = "\n".join(['import { test } from "node:test";', *lines])
            return self.outcomes([CASES, "node", NODE], "a.mjs", text)

        skips = 'test("b", (t) => t.skip("no"));'
        self.assertEqual(run('test("a", () => {});', skips), (0, {"a": True, "b": "no"}))
        self.assertEqual(run('test("a", () => a);', skips), (1, {"a": False, "b": "no"}))
        self.assertEqual(run(skips), (77, {"b": "no"}))
        self.assertEqual(run(), (1, {}))

    @unittest.skipUnless(shutil.which("pytest"), "needs pytest")
    def test_pytest(self):
        def run(*lines):
            text = "\n".join(["import pytest", *lines])
            return self.outcomes([CASES, "pytest", "pytest", "--assert=plain"], "a_test.py", text)

        skips = "def test_b(): pytest.skip('no')"
        self.assertEqual(run("def test_a(): pass", skips), (0, {"test_a": True, "test_b": "no"}))
        self.assertEqual(run(skips), (77, {"test_b": "no"}))
        self.assertEqual(run(), (1, {}))


@slow
class Record(Case):
    def test_a_page_runs_the_tests_of_pages_and_any_other_file_runs_all(self):
        self.run_suite()
        for file, ran in ("docs/STYLE.md", PAGES), ("docs/reference/faults.md", CODE | PAGES):
            self.append(file, "\n")
            self.assertEqual(self.run_suite(), ran)
        (self.clone / "tests/raft/cluster.cc").chmod(0o755)
        self.assertEqual(self.run_suite(), CODE | PAGES)
        (self.clone / "tests/raft/cluster.cc").unlink()
        self.assertEqual(self.run_suite(), CODE | PAGES)

    def test_a_run_with_an_untracked_file_records_nothing(self):
        self.append("tests/raft/new.cc", "")
        for _ in range(2):
            self.assertEqual(self.run_suite("tests"), CODE)
            self.assertIn("tests/raft/new.cc is untracked", self.output)

    def test_a_file_that_changes_during_the_run_has_not_passed(self):
        self.answer("raft", f"echo edit >>{self.clone}/tests/raft/cluster.cc")
        self.run_suite("tests")
        self.answer("raft", "")
        self.git("checkout", ".")
        self.assertEqual(self.run_suite("tests"), CODE)

    def test_a_pass_holds_only_for_the_same_tools_settings_and_mode(self):
        self.run_suite("tests")
        self.script("../bin/new-server", "true")
        self.assertEqual(self.run_suite("tests"), CODE)
        self.variables["GTEST_FILTER"] = "Nothing"
        self.assertEqual(self.run_suite("tests"), CODE)
        self.assertEqual(self.run_suite("--ci", "tests"), CODE)

    def test_a_damaged_record_is_no_pass(self):
        self.run_suite()
        for record in (self.place / ".cache/seedbed").rglob("pages/*.json"):
            record.write_text(record.read_text()[:10])
        self.assertEqual(self.run_suite(), PAGES)

    def test_the_full_suite_continues_with_the_stages_that_have_not_passed(self):
        self.assertEqual(self.run_suite("--full", "packages"), {"consumer"})
        self.answer("newest", "exit 4")
        self.assertEqual(self.run_suite("--full"), CODE - {"consumer"} | PAGES)
        self.assertIn("skipped:  Seedbed builds with the newest", self.output)
        self.answer("newest", "")
        self.run_suite("--full")
        self.assertEqual(self.ran, ["newest"])
        for preset in "clang-asan", "clang", "newest":
            self.assertRegex((self.answers / "hashes").read_text(), f"/{preset}/.* calvin/calm")


@slow
class Ci(Case):
    def test_a_tool_that_fails_or_cannot_run_fails_it(self):
        names = {"lint": "the linters", "site": "the site", "clang-format": "clang-format",
                 "aarch64": "the syntax of sim/os/supervisor/kernel.cc"}
        for status in 4, 1:
            for tool in names:
                self.answer(tool, f"exit {status}")
            self.run_suite("--ci", status=1)
            for name in names.values():
                self.assertIn(f"FAILED:   {name}", self.output)

    def test_a_broken_build_ends_it(self):
        self.answer("build", "exit 1")
        self.run_suite("--ci", status=1)
        self.assertEqual(self.ran, ["build"])

    def test_a_warning_fails_it_although_an_earlier_build_compiled_the_file(self):
        self.append("sim/os/supervisor/kernel.cc", "#warning planted\n")
        self.run_suite("tests")
        compiled = (self.clone / "build/release/kernel.o").stat().st_mtime_ns
        self.run_suite("--ci", "tests", status=1)
        self.assertRegex(self.output, "FAILED: .* has no warnings\n.*planted")
        self.assertEqual((self.clone / "build/release/kernel.o").stat().st_mtime_ns, compiled)
        self.git("checkout", ".")
        self.run_suite("--ci", "tests")

    def test_a_report_of_a_sanitizer_fails_it_although_every_test_passes(self):
        self.answer("core", "echo heap-buffer-overflow >../../sanitizer_reports/report.2")
        for _ in range(2):
            self.run_suite("--ci", "sanitizers", status=1)
            self.assertIn("of clang-asan report nothing\n    heap-buffer-overflow", self.output)

    def test_only_the_full_suite_sanitizes_the_supervisor(self):
        self.assertEqual(self.run_suite("--ci", "sanitizers"), {"core"})
        self.assertEqual(self.run_suite("--full", "sanitizers"), {"core", "guest"})

    def test_a_generated_header_without_a_dependency_fails_it(self):
        self.append("fake_build/build.ninja", UNDECLARED_HEADER)
        self.append("fake_build/wire.h", "")
        self.append("sim/os/supervisor/kernel.cc", '#include "wire.h"\n')
        self.run_suite("--ci", "tests", status=1)
        self.assertRegex(self.output, "FAILED: .* generated headers\n.*kernel.o uses wire.h")

    def test_the_full_suite_sanitizes_snapshots(self):
        self.run_suite("--full", "snapshots")
        self.answer("servers", "exit 1")
        self.append("sim/os/supervisor/snapshot/snapshot.cc", "\n")
        self.commit()
        self.run_suite("--full", "snapshots", status=1)


class Pages(unittest.TestCase):
    def test_a_page_that_a_test_of_the_code_reads_counts_as_code(self):
        named = set()
        for file in ROOT.glob("tests/**/*_test.*"):
            if file.parent.name not in {*PAGES, "suite"}:
                named.update(re.findall(r'"[./]*(?:docs/)?(\w+/[\w/]+\.md)"', file.read_text()))
        pages = {path for name in named for path in (name, f"docs/{name}")
                 if (ROOT / path).exists()}
        self.assertIn("docs/guide/real_servers.md", pages)
        self.assertEqual(set(filter(is_page, pages)), set())


class Modes(unittest.TestCase):
    SCRIPT = ("import unittest\ndef full(test): return test\n"
              "class A(unittest.TestCase):\n"
              "    @full\n"
              "    def test_long_hunt(self): print('long')\n"
              "    def test_short_run(self): print('short')\n")

    def run_test(self, name, more=""):
        script = Path(self.enterContext(tempfile.TemporaryDirectory())) / "a_test.py"
        script.write_text(self.SCRIPT + more)
        done = subprocess.run([sys.executable, "-B", PYTHON_CASES, script, name],
                              capture_output=True, text=True, check=False)
        return done.stderr if done.returncode else done.stdout

    def test_a_case_with_a_mode_of_its_own_runs_only_there(self):
        self.assertEqual(self.run_test("A"), "short\n")
        self.assertEqual(self.run_test("A.full"), "long\n")

    def test_a_case_that_ctest_would_not_know_fails(self):
        self.assertIn("never run A.test_added", self.run_test("A", "A.test_added = lambda _: 0\n"))


class Timer(unittest.TestCase):
    def test_a_script_pays_for_a_child_that_has_lost_its_parent(self):
        work = "import time\nwhile time.process_time() < 0.2: pass"
        script = 'child=$("$0" -c "$1" & echo $!); while kill -0 $child; do sleep 0.1; done; exit 7'
        timer = Path(SEEDBED).with_name("timed_test")
        done = subprocess.run([timer, "folder", "name", "sh", "-c", script, sys.executable, work],
                              env={**os.environ, "SEEDBED_PROCESSOR_TIME": "/dev/stdout"},
                              capture_output=True, text=True, check=False)
        folder, _, seconds, name = done.stdout.split()
        self.assertEqual((done.returncode, folder, name), (7, "folder", "name"))
        self.assertGreaterEqual(float(seconds), 0.2)
