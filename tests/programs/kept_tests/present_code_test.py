"""The verbs agree about each reproducer, and `regress` and `test` judge the present code."""

import shutil
import unittest

from harness import ROOT, full, slow
from project import HERE, HUNT, ProjectTest

KEPT = "seedbed_reproducers/kv"
SYNC = ("server.py", 'if "--sync" in sys.argv', "if True")
COIN = """package sample

import (
\t"math/rand"
\t"testing"
)

func TestCoin(t *testing.T) {
\tif rand.Intn(2) < 2 {
\t\tt.Fatal("tails")
\t}
}
"""


class Case(ProjectTest):
    """The project is a register whose server loses a write in a power cut."""

    def setUp(self):
        super().setUp()
        self.take(HERE / "register")

    def take(self, folder):
        shutil.copytree(folder, self.folder, dirs_exist_ok=True, copy_function=shutil.copyfile)

    def find(self, **variables):
        self.seedbed(1, "test", "kv.textproto", "--seeds", "6", "--no-shrink", "--workers", "1",
                     **variables)
        (file,) = (self.folder / KEPT).iterdir()
        return file

    def judged(self, code, *words, **variables):
        result = self.seedbed(code, "regress", "--json", "--nearby", "2", *words, **variables)
        (row,) = result["files"]
        return row

    def as_test(self, code, scenario="kv.textproto"):
        result = self.seedbed(code, "test", scenario, "--reproducers", KEPT, "--seeds", "1",
                              "--gaps", "warn", "--json")
        (replay,) = result["replays"]
        return replay["what"]

    def move_project(self):
        """The old checkout stays, with its bug."""
        self.folder = shutil.copytree(self.folder, self.place / "clones/another")


@full
class Kinds(Case):
    def expect_bug(self, file, scenario="kv.textproto"):
        self.assertIn("VIOLATION", self.seedbed(1, "replay", file, "--trace", "a.trace"))
        self.seedbed(0, "diff", file, "a.trace")
        self.assertIn("crashes", self.seedbed(0, "show", file))
        self.assertIn("server.py", self.seedbed(0, "replay", file, "--inside", "n1", "--", "ls"))
        # The limit grows until the first run ends within it, however slow the machine is.
        for limit in "4s", "40s", "400s":
            explanation = self.seedbed(None, "explain", file, "--time", limit)
            if "before the first run had ended" not in " ".join(explanation.split()):
                break
        self.assertEqual(self.code, 0, explanation)
        self.assertIn("Linearizable", explanation)
        self.seedbed(0, "shrink", file, "--out", "small.repro", "--time", "1s")  # may stop anywhere
        self.assertRegex(self.judged(1)["what"], "^is back")
        self.assertRegex(self.as_test(1, scenario), "^is back")

    def expect_fix(self, scenario="kv.textproto"):
        self.assertEqual(self.judged(0)["what"], "stays fixed")
        self.assertEqual(self.as_test(0, scenario), "stays fixed")

    def test_a_plain_reproducer_goes_from_the_finding_to_the_fix(self):
        file = self.find()
        self.expect_bug(file)
        self.edit(*SYNC)
        self.expect_fix()
        self.assertIn("not reproduced", self.seedbed(5, "replay", file))
        self.seedbed(4, "shrink", file, "--out", "small.repro")
        self.seedbed(4, "pack", file)

    def test_a_reproducer_gets_its_variables_back(self):
        self.edit("kv.textproto", "server.py", "server.py --sync")
        self.expect_bug(self.find(PYTHONOPTIMIZE="1"))
        self.assertEqual(self.judged(1)["restored_variables"], ["PYTHONOPTIMIZE"])
        self.edit("server.py", "assert os.fsync(log.fileno()) is None", "os.fsync(log.fileno())")
        self.expect_fix()

    def test_a_reproducer_from_a_bundle_judges_this_checkout(self):
        file = self.find()
        self.seedbed(0, "pack", file, "--out", "a.bundle")
        self.seedbed(0, "shrink", "a.bundle", "--out", file, "--time", "2s")
        self.expect_bug(file)
        self.move_project()
        self.edit(*SYNC)
        self.assertEqual(self.judged(0)["what"], "stays fixed")
        self.assertEqual(self.judged(0, "a.bundle")["what"], "stays fixed")
        self.seedbed(1, "replay", f"{KEPT}/{file.name}")
        self.take(HERE / "register")
        self.edit("kv.textproto", "server.py", "server.py --sync")
        (self.folder / "a.bundle").unlink()
        self.expect_fix()

    def test_a_reproducer_of_release_0_4_0(self):
        self.take(ROOT / "tests/released/files-9763bd3c/compose")
        self.write(f"{KEPT}/notes.repro", (self.folder / "notes.repro").read_text())
        self.expect_bug(f"{KEPT}/notes.repro", "compose.yaml")
        self.edit("server.py", "flush=True)", "flush=True); os.sync()")
        # It has no manifest, so nothing shows that the program has changed.
        self.assertEqual(self.judged(0)["what"], "passes, but no input is known to have changed")


@slow
class Inputs(Case):
    def test_a_pass_without_an_edit_claims_no_fix(self):
        self.edit("server.py", '"--sync" in sys.argv', 'not os.path.exists("../hurry")')
        (self.place / "hurry").touch()
        self.find()
        (self.place / "hurry").unlink()
        self.assertEqual(self.judged(0)["what"], "passes, but no input is known to have changed")

    def test_a_lost_variable_is_named(self):
        self.edit("server.py", '"--sync" in sys.argv', '"HURRY" not in os.environ')
        self.find(HURRY="1")
        output = self.seedbed(0, "regress", "--nearby", "2")
        self.assertIn("HURRY (not set)", output)
        self.assertNotIn("stays fixed", output)

    def test_both_default_folders_count(self):
        self.write("scenarios/regressions/old.repro", self.find().read_text())
        self.assertIn("2 reproducers, 2 failed", self.seedbed(1, "regress"))

    def lose_env_file(self, use):
        self.write(".env", "DB_PASSWORD=Invented-1a\nCOLOUR=red\n")
        self.write("compose.yaml", f"""
services:
  kv: {{image: python, command: /usr/bin/python3 -S server.py, volumes: ["kv:/data"], {use}}}
volumes: {{kv: }}
x-seedbed:
  secrets: {{public: [COLOUR]}}
  clients: {{user: {{command: /usr/bin/python3 -S client.py}}}}
  history: {{model: register}}
  workload: {{operations: 12, minimum_ok_percent: 20}}
  faults: {{end_ms: 3000, dose: [{{fault: crash, role: kv, slots: 1, odds_percent: 100}}]}}
""")
        self.seedbed(1, *HUNT, "compose.yaml", "--seeds", "20", "--fail-fast", "--record", KEPT)
        (self.folder / ".env").unlink()
        row = self.judged(1)
        self.assertEqual((row["what"][:7], row["scenario_changed"]), ("is back", False))
        self.edit("compose.yaml", "server.py", "server.py --sync")
        row = self.judged(0)
        self.assertEqual(row["what"], "stays fixed")
        return row

    def test_a_made_up_secret_needs_no_env_file(self):
        self.lose_env_file('environment: {DB_PASSWORD: "${DB_PASSWORD:?}"}')
        self.assertEqual(self.as_test(0, "compose.yaml"), "stays fixed")

    def test_a_service_keeps_the_variables_of_its_absent_env_file(self):
        self.assertIn("COLOUR", self.lose_env_file("env_file: .env")["remark"])


@full
class Searches(Case):
    def test_no_search_passes_a_test_that_cannot_fail(self):
        self.edit("kv.textproto", "client.py", "client.py --blind")
        for words in (["hunt", "--seeds", "3", "--store", "none"],
                      ["hunt", "--seeds", "3", "--store", "none", "--explorer", "auto"],
                      ["test", "--seeds", "3"],
                      ["hunt", "--crash-points"],
                      ["hunt", "--crash-points", "--set", "faults.dose[0].slots=0"]):
            with self.subTest(words):
                gaps = self.seedbed(7, *words, "--json", "kv.textproto")["gap_details"]
                self.assertEqual([gap["kind"] for gap in gaps], ["unnoticed_rollback"])

    def test_one_repeat_compares_and_records(self):
        self.write("runs", "")
        self.seedbed(1, "exec", "--seeds", "1", "--twice", "1000", "--no-shrink", "--record",
                     "a.repro", "--shared-path", "runs", "--", "sh", "-c", "echo >>runs; false")
        # The hunt's run, its repeat, and the run whose output is shown.
        self.assertEqual((self.folder / "runs").read_text(), "\n" * 3)


@slow
@unittest.skipUnless(shutil.which("go"), "Go is not installed")
class Suites(Case):
    def test_a_go_test_is_built_again(self):
        self.write("go.mod", "module sample\n\ngo 1.19\n")
        self.write("coin/coin_test.go", COIN)
        self.seedbed(1, "exec", "--suite", "--seeds", "1", "--record", KEPT, "--", "go", "test",
                     "-vet=off", "./...")
        row = self.judged(1)
        self.assertEqual((row["what"][:7], row["test"], row["programs_changed"]),
                         ("is back", "TestCoin", False))
        self.move_project()
        for binaries in (self.folder / KEPT).glob("binary-*"):
            shutil.rmtree(binaries)
        self.edit("coin/coin_test.go", "< 2", "> 2")
        self.assertEqual(self.judged(0)["what"], "stays fixed")
        (file,) = (self.folder / KEPT).iterdir()
        self.edit("coin/coin_test.go", "TestCoin", "TestDie")
        self.assertIn("no longer has the test TestCoin", self.judged(4)["what"])
