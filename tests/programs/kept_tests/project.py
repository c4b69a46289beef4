"""A user's project in a temporary folder."""

import shutil
from pathlib import Path

from harness import PYTHON, ROOT, SeedbedTest

HERE = Path(__file__).resolve().parent
# server.py acknowledges writes without a sync, unless it gets `sync` or has SYNC=1.
RELEASED = ROOT / "tests/released/files-bda2e7a5"
HUNT = ["hunt", "--workers", "1"]

BANK = f"""
command: "{PYTHON} bank.py"
role {{ name: "bank" }}
role {{ name: "customer" client: true }}
workload {{ operations: 12 final_operations: 1 }}
faults {{ end_ms: 3000 rate {{ fault: "message_loss" permille: 100 }} }}
"""


class ProjectTest(SeedbedTest):
    """`folder` has kv.textproto with real servers, bank.textproto with nodes, and regs/."""

    def setUp(self):
        super().setUp()
        self.variables = {name: value for name, value in self.variables.items()
                          if not name.startswith("SEEDBED")}
        self.place, self.folder = self.folder, self.folder / "my project"
        shutil.copytree(HERE / "programs", self.folder)
        for name in ("server.py", "client.py", "kv.textproto"):
            shutil.copy(RELEASED / name, self.folder)
        shutil.copy(ROOT / "nodes/python/seedbed.py", self.folder)
        self.write("bank.textproto", BANK)
        (self.folder / "regs").mkdir()

    def switch(self, has_bug, is_edited=False):
        self.write("switches.py", f"HAS_BUG = {has_bug}\nIS_EDITED = {is_edited}\n")

    def keep(self, scenario, *options, **where):
        """Hunts for the bug, and returns its reproducer in regs/."""
        options = ["--seeds", "30", "--store", "none", "--fail-fast", *options]
        self.seedbed(1, *HUNT, scenario, *options, "--record", self.folder / "regs", **where)
        (reproducer,) = (self.folder / "regs").iterdir()
        return reproducer

    def regress(self, code, *options, **where):
        """Returns the JSON of the only reproducer in regs/. Two nearby schedules by default."""
        arguments = ["regress", self.folder / "regs", "--json", *(options or ["--nearby", "2"])]
        (row,) = self.seedbed(code, *arguments, **where)["files"]
        return row
