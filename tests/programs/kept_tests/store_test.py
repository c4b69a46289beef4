"""The store of hunts, and the environment of users' programs."""

import os
import shutil

from harness import ROOT, SEEDBED, full
from project import HUNT, ProjectTest

# The bank has its bug unless the variable FIXED is set.
SWITCHES = "import os\nHAS_BUG = not os.environ.get('FIXED')\nIS_EDITED = False\n"
BANK = [*HUNT, "bank.textproto", "--seeds", "4"]


@full
class Store(ProjectTest):
    def hunt(self, code, *arguments, **variables):
        """True if the store has answered."""
        return "earlier hunts have run" in self.seedbed(code, *arguments, **variables)

    def test_real_servers_run_again_when_a_variable_has_changed(self):
        hunt = [*HUNT, "kv.textproto", "--seeds", "1", "--store", "s"]
        self.assertFalse(self.hunt(0, *hunt, SYNC="1"))
        self.assertFalse(self.hunt(1, *hunt))
        self.assertTrue(self.hunt(0, *hunt, SYNC="1", TERM="other"), "no server inherits TERM")

    def test_nodes_run_again_when_any_variable_that_they_inherit_has_changed(self):
        self.write("switches.py", SWITCHES.replace("FIXED", "SSH_TTY"))
        for explorer in ("uniform", "dense"):
            hunt = [*BANK, "--store", "s", "--explorer", explorer]
            self.assertFalse(self.hunt(0, *hunt, SSH_TTY="1"))
            self.assertFalse(self.hunt(1, *hunt, SSH_TTY=""))
            self.assertTrue(self.hunt(0, *hunt, SSH_TTY="1", OLDPWD="/"))

    def test_shards_with_other_environments_merge_and_then_answer_for_none(self):
        self.write("switches.py", SWITCHES)
        for shard in ("1", "2"):
            self.seedbed(0, *BANK, "--shard", f"{shard}/2", "--store", shard, FIXED=shard)
        for _ in range(2):
            merged = self.seedbed(0, "merge", "1", "2", "--into", "all", "--json")
            self.assertEqual(merged["runs"], 4)
        self.assertEqual(self.seedbed(0, "merge", "all", "--json")["runs"], 4)
        self.assertFalse(self.hunt(0, *BANK, "--store", "all", FIXED="1"))

    def test_a_merge_reports_only_the_last_environment_of_a_store(self):
        self.write("switches.py", SWITCHES)
        self.seedbed(1, *BANK, "--store", "s")
        self.seedbed(0, *BANK, "--store", "s", FIXED="1")
        self.seedbed(0, "merge", "s")
        self.seedbed(1, *BANK, "--store", "s")
        self.seedbed(1, "merge", "s")

    def test_no_file_and_no_report_has_the_value_of_a_variable(self):
        secret = "c4nary-s3cret"
        variables = {"TOKEN": secret, "PYTHONPATH": f"/{secret}"}
        variables["TMPDIR"] = str(self.place / secret)
        variables["PATH"] = f"/{secret}:{os.environ['PATH']}"
        (self.place / secret).mkdir()
        out = self.folder / "out"
        out.mkdir()
        printed = ""
        for name, seeds in (("kv", "1"), ("bank", "4")):
            files = [f"--{kind}=out/{name}.{kind}" for kind in ("store", "junit", "sarif", "html")]
            hunt = [*HUNT, f"{name}.textproto", "--seeds", seeds, "--record", f"out/{name}"]
            printed += self.start(*hunt, *files, "--pages", "--json", code=1, **variables).stdout
            (kept,) = (out / name).glob("*.repro")
            printed += self.seedbed(1, "replay", kept, f"--trace=out/{name}.trace", **variables)
            printed += self.seedbed(0, "show", f"out/{name}.trace", **variables)
        self.assertNotIn(secret, printed)
        written = [path for path in out.rglob("*") if path.is_file()]
        self.assertGreaterEqual(len(written), 14)
        for path in written:
            self.assertNotIn(secret.encode(), path.read_bytes(), path)

    def test_an_installation_names_and_makes_the_folder_of_its_store(self):
        program = self.place / "prefix/bin/seedbed"
        program.parent.mkdir(parents=True)
        self.program = shutil.copy(SEEDBED, program)
        (self.place / "prefix/share/seedbed").mkdir(parents=True)
        (self.place / "prefix/share/seedbed/scenarios").symlink_to(ROOT / "scenarios")
        absent = self.place / "absent"
        for state, folder in ((absent, absent), ("relative", self.place / ".local/state")):
            options = {"HOME": str(self.place), "XDG_STATE_HOME": str(state)}
            store = folder / "seedbed/hunt.sqlite"
            self.assertIn(f"[{store}]", self.seedbed(0, "help", "hunt", **options))
            self.seedbed(1, *BANK, **options)
            self.assertTrue(store.is_file())
            listed = self.start("list findings --json", code=0, **options)
            self.assertIn("counts once", listed.stdout)
