"""Tests of `regress` and `test` with the reproducers of `exec`."""

import json
import shutil
import unittest

from exec_test import Case
from harness import SEEDBED, full, slow

KEPT = "seedbed_reproducers"
# A lost update, in a test that also gives its workers only 50 ms.
JOBS = """#include <assert.h>
#include <pthread.h>
#include <stdatomic.h>
#include <unistd.h>
static atomic_int count = START;
static void* work(void* unused) {
  ADD;
  return unused;
}
int main(void) {
  pthread_t workers[2];
  for (int i = 0; i < 2; ++i) pthread_create(&workers[i], NULL, work, NULL);
  usleep(50000);
  assert(count == 2);
}
"""
RACY = "const int seen = count; count = seen + 1"


class RelapseCase(Case):
    def judged(self, code, *words):
        done = self.call(SEEDBED, "regress", "--json", *words, code=code)
        (row,) = json.loads(done.stdout)["files"]
        return row


@slow
class Relapses(RelapseCase):
    def build(self, add=RACY, start=0, header=""):
        self.write("jobs.c", header + JOBS)
        self.call("cc", "-g", "-pthread", f"-DADD={add}", f"-DSTART={start}", "-ojobs", "jobs.c")

    def setUp(self):
        super().setUp()
        self.build()
        self.exec("--seeds", "300", "--record", "found/a.repro", "./jobs", code=1)
        (race,) = (file for file in (self.folder / "found").iterdir()
                   if 'kind: "race"' in file.read_text())
        (self.folder / KEPT).mkdir()
        race.rename(self.folder / KEPT / "a.repro")

    def test_a_timeout_that_only_new_stalls_meet_is_a_warning(self):
        self.build(add="atomic_fetch_add(&count, 1)")
        row = self.judged(0)
        self.assertEqual(row["what"], "stays fixed")
        self.assertIn("a tight timeout", row["warnings"][0])

    def test_a_race_that_has_moved_is_back(self):
        self.build(add="bump(&count)", header="""#include <stdatomic.h>
            static void bump(atomic_int* value) { const int old = *value; *value = old + 1; }\n""")
        self.assertRegex(self.judged(1)["what"], "^is back")

    def test_a_failure_that_needs_no_stall_is_another(self):
        self.build(start=5)
        self.assertRegex(self.judged(1)["what"], "^fails in another way")

    def test_the_verb_test_takes_these_reproducers(self):
        self.assertIn("is back", self.call(SEEDBED, "test", code=1).stdout)
        self.assertIn("still fails", self.call(SEEDBED, "test", "raft/partitions", code=1).stdout)


@full
@unittest.skipUnless(shutil.which("go"), "needs Go")
class GoRelapses(RelapseCase):
    def build(self, name, body):
        self.write("go.mod", "module shop\ngo 1.19\n")
        self.write("a_test.go", f"""package shop
import "testing"
func {name}(t *testing.T) {{ {body} }}
func TestCoinToss(t *testing.T) {{}}""")
        self.call("go", "test", "-vet=off", "-c", "-o", "t")

    def test_a_test_that_did_not_run_is_neither_a_pass_nor_a_fix(self):
        self.build("TestCoin", "t.Fail()")
        self.assertIn("no test ran",
                      self.exec("--seeds", "2", "./t", "-test.run=Typo", code=2).stderr)
        self.exec("./t", "-test.run=Typo")
        self.exec("--seeds", "1", "--record", f"{KEPT}/a.repro", "./t", "-test.run=Coin", code=1)
        for name, body in (("TestDie", "t.Fail()"), ("TestCoin", "t.Skip()")):
            self.build(name, body)
            self.assertIn("no longer runs the test TestCoin", self.judged(2)["what"])
        self.build("TestCoin", "")
        self.assertEqual(self.judged(0, "--nearby", "1")["what"], "stays fixed")

    def test_each_replay_has_the_present_code_or_says_that_it_has_not(self):
        self.build("TestCoin", "t.Fail()")
        self.exec("--suite", "--seeds", "1", "--record", KEPT, "go", "test", "-vet=off", code=1)
        (file,) = (self.folder / KEPT).iterdir()
        self.build("TestCoin", "")
        self.exec("--replay", file)
        self.assertIn("not with later edits", self.call(SEEDBED, "replay", file, code=1).stderr)
        shutil.rmtree(self.temporary + "/" + self.call("ls", self.temporary).stdout.split()[0])
        self.assertNotIn("later edits", self.call(SEEDBED, "replay", file).stderr)


@full
@unittest.skipUnless(shutil.which("pytest"), "needs pytest")
class PytestRelapses(RelapseCase):
    def test_a_module_counts_although_only_its_bytecode_was_read(self):
        self.variables.pop("PYTHONDONTWRITEBYTECODE", None)
        self.variables |= {"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1",
                           "PYTHONPYCACHEPREFIX": self.temporary + "/bytecode"}
        self.write("shop.py", "PRICE = 1\n")
        self.write("test_shop.py", "import shop\ndef test_price(): assert shop.PRICE == 20\n")
        self.call("pytest", code=1)
        self.exec("--suite", "--seeds", "1", "--record", KEPT, "pytest", code=1)
        self.write("shop.py", "PRICE = 20\n")
        self.assertEqual(self.judged(0, "--nearby", "1")["what"], "stays fixed")
