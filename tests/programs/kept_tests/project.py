"""A user's project in a temporary folder. The variable SEEDBED names the program under test."""

import json
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

SEEDBED = os.path.abspath(os.environ["SEEDBED"])
HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
# server.py acknowledges writes without a sync, unless it gets `sync` or has SYNC=1.
RELEASED = ROOT / "tests/released/files-bda2e7a5"
HUNT = ["hunt", "--workers", "1"]
PYTHON = "/usr/bin/python3 -S"

BANK = f"""
command: "{PYTHON} bank.py"
role {{ name: "bank" }}
role {{ name: "customer" client: true }}
workload {{ operations: 12 final_operations: 1 }}
faults {{ end_ms: 3000 rate {{ fault: "message_loss" permille: 100 }} }}
"""


class ProjectTest(unittest.TestCase):
    """`project` has kv.textproto with real servers, bank.textproto with nodes, and regs/."""

    def setUp(self):
        self.place = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="seedbed-")))
        self.project = self.place / "my project"
        shutil.copytree(HERE / "programs", self.project)
        for name in ("server.py", "client.py", "kv.textproto"):
            shutil.copy(RELEASED / name, self.project)
        shutil.copy(ROOT / "nodes/python/seedbed.py", self.project)
        self.write("bank.textproto", BANK)
        (self.project / "regs").mkdir()

    def write(self, name, text):
        (self.project / name).parent.mkdir(parents=True, exist_ok=True)
        (self.project / name).write_text(text)

    def edit(self, name, old, new):
        text = (self.project / name).read_text()
        self.assertIn(old, text)
        self.write(name, text.replace(old, new))

    def switch(self, has_bug, is_edited=False):
        self.write("switches.py", f"HAS_BUG = {has_bug}\nIS_EDITED = {is_edited}\n")

    def seedbed(self, code, *arguments, folder=None, program=SEEDBED, **variables):
        """Returns the stdout of a command that must exit with `code`, unless that is None."""
        ran = subprocess.run(
            [program, *map(str, arguments)],
            cwd=folder or self.project,
            env={n: v for n, v in os.environ.items() if not n.startswith("SEEDBED")} | variables,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            encoding="utf-8",
            check=False,
        )
        self.code = ran.returncode
        self.assertIn(code, (self.code, None), ran.stdout + ran.stderr)
        return ran.stdout

    def keep(self, scenario, *options, folder=None):
        """Hunts for the bug, and returns its reproducer in regs/."""
        options = ["--seeds", "30", "--store", "none", "--fail-fast", *options]
        self.seedbed(1, *HUNT, scenario, *options, "--record", self.project / "regs", folder=folder)
        (reproducer,) = (self.project / "regs").iterdir()
        return reproducer

    def regress(self, code, *options, folder=None, **variables):
        """Returns the JSON of the only reproducer in regs/. Two nearby schedules by default."""
        arguments = ["regress", self.project / "regs", "--json", *(options or ["--nearby", "2"])]
        (row,) = json.loads(self.seedbed(code, *arguments, folder=folder, **variables))["files"]
        return row
