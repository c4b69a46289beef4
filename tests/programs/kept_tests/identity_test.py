"""Replays and hunts tell failures apart by their identity."""

import shutil
import subprocess

from harness import PYTHON, ROOT, full, quick, slow
from project import HUNT, ProjectTest

# By language: the file, its text, the commands that build and run it, and its identity.
CRASHES = {
    "python": ("a.py", "def pay():\n    {}['x']\npay()\n", "true", f"{PYTHON} a.py",
               ["status 1", "", "KeyError", "a.py, pay: {}['x']"]),
    "unittest": ("a_test.py", "import unittest\nclass A(unittest.TestCase):\n"
                 "    def test_sum(self):\n        self.assertEqual([id(self)], [0])\n", "true",
                 f"{PYTHON} -m unittest a_test",
                 ["status 1", "test_sum", "AssertionError",
                  "a_test.py, test_sum: self.assertEqual([id(self)], [0])"]),
    "c": ("a.c", "#include <assert.h>\nint main(int n, char** v) { assert(n > 1); }\n",
          "cc a.c -o a", "./a", ["signal 6", "", "", "a.c, main: n > 1"]),
    "go": ("a.go", "package main\nfunc pay(p *int) { *p = 1 }\nfunc main() { pay(nil) }\n",
           "go build -o a a.go", "./a", ["status 2", "", "panic", "a.go, main.pay"]),
    "rust": ("a.rs", "#[test]\nfn sums() { assert!(1 + 1 == 3); }\n", "rustc --test a.rs", "./a",
             ["status 101", "sums", "panic", "a.rs: 1 + 1 == 3"]),
    "java": ("A.java", 'class A { public static void main(String[] a) { Long.parseLong("x"); } }',
             "javac A.java", "java A",
             ["status 1", "", "java.lang.NumberFormatException", "A.java, A.main"]),
    "node": ("a.js", "function pay() { null.x; }\npay();\n", "node --version", "node a.js",
             ["status 1", "", "TypeError", "a.js, pay"]),
}
TWO_CRASHES = """import os, time
def load(): raise ValueError(os.urandom(4))
def save(): raise ValueError(os.urandom(4))
if os.path.exists("/data/started"): (load, save)[os.urandom(1)[0] % 2]()
os.mkdir("/data/started")
os.sync()
time.sleep(1000)
"""


class Case(ProjectTest):
    def find_race(self):
        self.seedbed(1, "exec", "--seeds", "20", "--record", "regs/a.repro", "--",
                     *PYTHON.split(), "tally.py")

    def expect_other_failure(self, words):
        row = self.regress(1)
        self.assertRegex(row["what"], "^fails in another way")
        self.assertTrue(row["other_failure"])
        found = self.seedbed(1, "replay", "regs/a.repro", "--json")["reproduction"]
        self.assertEqual((found["outcome"], found["other_failure"]), ("not_reproduced", True))
        self.assertIn(words, found["explanation"])


@full
class Replays(Case):
    def test_only_the_recorded_failure_is_back(self):
        self.find_race()
        self.edit("tally.py", "total = 0", "\n\ntotal = 0")
        self.assertRegex(self.regress(1)["what"], "^is back")
        self.edit("tally.py", "total != 6", "time.sleep(1) or 1")
        self.expect_other_failure("also without")
        self.edit("tally.py", "import os", "import absent_module")
        self.expect_other_failure("ModuleNotFoundError")
        (self.folder / "tally.py").unlink()
        self.expect_other_failure("status 2")

    def test_an_older_reproducer_gets_the_second_test(self):
        shutil.copy(ROOT / "tests/released/files-1b806b82/exec/counter.repro",
                    self.folder / "regs/a.repro")
        shutil.copy("/bin/false", self.folder / "counter")
        self.expect_other_failure("also without")

    def test_a_hunt_and_its_store_tell_two_crashes_apart(self):
        self.write("two.py", TWO_CRASHES)
        self.write("two.textproto", f"""protocol: "servers" options {{ check_health: true }}
            role {{ name: "db" command: "{PYTHON} two.py" }}
            faults {{ end_ms: 3000 dose {{ fault: "crash" slots: 1 odds_percent: 100 }} }}""")
        for _ in "a new store", "the full store":
            found = self.seedbed(1, *HUNT, "two.textproto", "--seeds", "10", "--json",
                                 "--store", "a.sqlite", "--record", "regs", "--shrink")
            self.assertCountEqual([group["site"].split(":")[0] for group in found["groups"]],
                                  ["two.py, load", "two.py, save"])
        kept = self.seedbed(1, "regress", "regs", "--json")["files"]
        self.assertEqual(len({row["site"] for row in kept}), 2)


@full
class Runtimes(Case):
    def expect_identities(self, *languages):
        for language in languages:
            name, text, build, command, identity = CRASHES[language]
            with self.subTest(language):
                if not shutil.which(build.split()[0]):
                    self.skipTest(f"{build.split()[0]} is not installed")
                self.write(name, text)
                subprocess.run(build.split(), cwd=self.folder, check=True, capture_output=True)
                run = self.seedbed(1, "exec", "--seeds", "1", "--no-shrink", "--json",
                                              "--", *command.split())["run"]
                found = [run[field] for field in ("process_end", "test", "exception", "site")]
                self.assertEqual(found, identity, run["stdout"] + run["stderr"])

    @quick
    def test_python_and_c(self):
        self.expect_identities("python", "unittest", "c")

    def test_other_languages(self):
        self.expect_identities("go", "rust", "java", "node")


@slow
class Bundles(Case):
    def test_what_a_bundle_lacks_is_not_its_failure(self):
        cache = self.place / "cache"

        def replay(code, *words):
            return self.seedbed(code, "replay", "a.bundle", *words, XDG_CACHE_HOME=str(cache))

        self.find_race()
        self.seedbed(0, "pack", "regs/a.repro", "--out", "a.bundle", XDG_CACHE_HOME=str(cache))
        self.write("fix/deeper/tally.py", "from concurrent.futures import Future\n")
        self.assertIn("INCONCLUSIVE", replay(2, "--overlay", "fix/deeper/tally.py"))
        replay(4, "--overlay", "fix")
        replay(0, "--inside", "n1", "--", *PYTHON.split(), "-c", "import sqlite3")
        for kind in "layer", "programs":
            largest = max(cache.glob(f"seedbed/images/{kind}-*/*"), key=lambda f: f.lstat().st_size)
            largest.chmod(0o700)
            largest.write_bytes(b"")
            self.assertIn("the same run", replay(1))
