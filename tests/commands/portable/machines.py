"""A project on a build server, and its clone on a laptop."""

import json
import os
import re
import shlex
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness import FOUND, ROOT, SEEDBED, Folder, require_supervisor, run

PROGRAMS = Path(__file__).resolve().parent / "programs"
RELEASED = ROOT / "tests/released"
HUNT = ["hunt", "--workers", "1", "--store", "none", "--fail-fast"]
EXEC = ["exec", "--workers", "1", "--quiet"]
CLOSED = "--set=options.supervision.closed_environment=true"
OTHER_USER = 4321
GO_CACHE = os.environ.get("GOCACHE", os.path.expanduser("~/.cache/go-build"))


class Machine(Folder):
    """A folder in which commands run, with their variables and an installation of Seedbed."""

    def __init__(self, folder, variables, program=SEEDBED, prefix=()):
        super().__init__(folder)
        self.variables, self.program, self.prefix = variables, program, prefix

    def run(self, code, *words, **variables):
        """A variable of None is removed. `code` None accepts any exit status."""
        merged = {name: value for name, value in (self.variables | variables).items() if value}
        return run(code, *self.prefix, *words, cwd=self.folder, env=merged, errors="replace")

    def seedbed(self, code, *words, **variables):
        return self.run(code, self.program, *words, **variables)

    def json(self, code, verb, *words, **variables):
        return json.loads(self.seedbed(code, verb, "--json", *words, **variables).stdout)

    def reproduction(self, code, file, *words, **variables):
        return self.json(code, "replay", file, *words, **variables)["reproduction"]

    def keep(self, scenario, *options, **variables):
        """Hunts for a failure, and returns its reproducer."""
        self.seedbed(FOUND, *HUNT, scenario, "--seeds", "30", "--record", "kept", *options,
                     **variables)
        return min(self.folder.glob("kept/*.repro")).relative_to(self.folder)


def in_namespace(script):
    """The words before a command that `script` executes as "$@", with mounts of its own."""
    words = ["unshare", "--user", "--map-root-user", "--mount"]
    if subprocess.run([*words, "true"], capture_output=True, check=False).returncode != 0:
        raise unittest.SkipTest("user namespaces are not permitted")
    return [*words, "sh", "-ec", script, "sh"]


class Case(unittest.TestCase):
    def setUp(self):
        require_supervisor()
        self.place = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="seedbed-")))
        self.server = self.machine("build-server/shop", {"CI": "true", "JOB_NUMBER": "17"})
        (self.server.folder / ".git").mkdir()

    def machine(self, path, variables, **others):
        folder = self.place / path
        home = self.place / Path(path).parts[0] / "home"
        for made in folder, home:
            made.mkdir(parents=True, exist_ok=True)
        usual = {"PATH": "/usr/bin:/bin", "HOME": str(home), "LANG": "C.UTF-8"}
        return Machine(folder, usual | variables, **others)

    def tool(self, name):
        """The program's path. Its folder comes last on the server's PATH."""
        if not (found := shutil.which(name)):
            self.skipTest(f"the program {name} is not installed")
        self.server.variables["PATH"] += f":{Path(found).parent}"
        return found

    def install(self, prefix):
        for path in "bin", "share/seedbed":
            (prefix / path).mkdir(parents=True)
        shutil.copytree(ROOT / "scenarios/servers", prefix / "share/seedbed/scenarios/servers")
        return Path(shutil.copy(SEEDBED, prefix / "bin"))

    def laptop(self):
        """A fresh clone, with another installation, user and variables. It does not see the
        server's installation, and the server's checkout keeps its bugs."""
        program = self.install(self.place / "laptop/opt")
        hidden = shlex.quote(str(ROOT / "scenarios"))
        prefix = in_namespace(f"""
            mount -t tmpfs none {hidden}
            exec unshare --user --map-user={OTHER_USER} --map-group={OTHER_USER} "$@"
            """)
        variables = {"PATH": f"{program.parent}:{self.server.variables['PATH']}", "EDITOR": "vi",
                     "LANG": "de_DE.UTF-8", "USER": "developer"}
        laptop = self.machine("laptop/my work/deeper/clone", variables, program=program,
                              prefix=prefix)
        shutil.copytree(self.server.folder, laptop.folder, dirs_exist_ok=True,
                        copy_function=shutil.copy,
                        ignore=shutil.ignore_patterns("__pycache__", ".env"))
        return laptop

    def bare_machine(self, *files):
        """A root file system that has only Seedbed, its libraries and `files`, for another user."""
        root = self.place / "bare"
        program = self.install(root / "opt")
        libraries = subprocess.check_output(["ldd", SEEDBED], text=True)
        for library in re.findall(r"(/\S+) \(0x", libraries):
            (root / library[1:]).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(library, root / library[1:])
        for name in "tmp", "proc", "dev", "work", "home":
            (root / name).mkdir()
        prefix = in_namespace(f"""
            mount --rbind /proc {root}/proc
            mount --rbind /dev {root}/dev
            exec unshare --user --map-user={OTHER_USER} --map-group={OTHER_USER} \\
              --root={root} --wd=/work "$@"
            """)
        machine = Machine(root / "work", {"HOME": "/home", "PATH": "/usr/bin:/bin"},
                          "/" / program.relative_to(root), prefix)
        machine.copy(*(self.server.folder / file for file in files))
        return machine

    def add_register(self):
        """kv.textproto: a real server that does not sync, unless it has the argument `sync`."""
        self.server.copy(*(RELEASED / "files-bda2e7a5" / name
                           for name in ("server.py", "client.py", "kv.textproto")))

    def add_bank(self):
        """bank.textproto: nodes on stdin, with a bug that switches.py turns on."""
        self.server.copy(PROGRAMS / "bank.py", ROOT / "nodes/python/seedbed.py")
        self.server.write("switches.py", "HAS_BUG = True\n")
        self.server.write("bank.textproto", """
            command: "python3 -S bank.py"
            role { name: "bank" }
            role { name: "customer" client: true }
            workload { operations: 12 final_operations: 1 }
            faults { end_ms: 3000 rate { fault: "message_loss" permille: 100 } }
            """)

    def record_race(self, *options):
        """race.repro: a test in Python that fails only if a thread stalls."""
        self.server.copy(PROGRAMS / "visits.py", PROGRAMS / "visits_test.py")
        self.server.seedbed(FOUND, *EXEC, "--seeds", "100", "--no-shrink", "--record", "race.repro",
                            *options, "--", "python3", "-S", "visits_test.py")
