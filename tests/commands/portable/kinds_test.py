"""A finding of each kind replays in a fresh clone, and `regress` passes there after the fix."""

import os
import shutil
import subprocess

from harness import FOUND, PASS, ROOT, SEEDBED, full
from machines import EXEC, GO_CACHE, HUNT, RELEASED, Case


@full
class Kinds(Case):
    def travel(self, file, fix):
        self.assertNotRegex(self.server.read(file), f"build-server|{ROOT}")
        check = self.server.json(FOUND, "replay", file)["check"]
        laptop = self.laptop()
        replayed = laptop.json(FOUND, "replay", file)
        self.assertEqual(replayed["check"], check)
        self.assertNotEqual(replayed["reproduction"]["outcome"], "not_reproduced")
        self.assertIn("is back", laptop.seedbed(FOUND, "regress", file).text)
        laptop.edit(*fix)
        self.assertIn("stays fixed", laptop.seedbed(PASS, "regress", file, "--nearby", "4").text)

    def init(self, *options):
        shutil.rmtree(self.server.folder / ".git")
        self.server.seedbed(PASS, "init", *options, ".")
        (self.server.folder / ".git").mkdir()

    def test_built_in(self):
        self.server.seedbed(FOUND, *HUNT, "raft/crashes", "--mutant", "raft.b10-vote-before-sync",
                            "--explorer", "auto", "--record", "kept")
        laptop = self.laptop()
        file = min(laptop.folder.glob("kept/*.repro"))
        self.assertIn("the same run", laptop.seedbed(FOUND, "replay", file).text)
        laptop.seedbed(PASS, "regress", file)  # which also runs it without the mutant

    def test_node(self):
        self.add_bank()
        self.travel(self.server.keep("bank.textproto"), ("switches.py", "True", "False"))

    def test_server(self):
        self.add_register()
        self.travel(self.server.keep("kv.textproto"), ("server.py", "if sync:", "if True:"))

    def test_store(self):
        self.init("--template", "store", "--lang", "python")
        file = self.server.keep("servers/store", "--command", "python3 -S adapter.py")
        self.travel(file, ("adapter.py", "SYNCS_DIRECTORY = False", "SYNCS_DIRECTORY = True"))

    def test_compose(self):
        self.server.copy(*(RELEASED / "files-9763bd3c/compose" / name
                           for name in ("compose.yaml", "client.py", "server.py")))
        self.server.edit("compose.yaml", '{PORT: "', '{API_TOKEN: "${API_TOKEN:?}", PORT: "')
        self.server.write(".env", "API_TOKEN=k3y-0f-th3-bu1ld\n")
        self.server.edit("server.py", "log.seek",
                         'os.fsync(os.open("/var/lib/notes", 0)); log.seek')
        self.travel(self.server.keep("compose.yaml"),
                    ("server.py", "flush=True)", "flush=True); os.fsync(log.fileno())"))

    def test_exec(self):
        self.record_race()
        self.travel("race.repro", ("visits.py", "count = before + 1", "count += 1"))

    def test_exec_with_an_absolute_path(self):
        self.server.write("test.sh", "exit 1")
        self.server.seedbed(FOUND, *EXEC, "--seeds", "1", "--record", "a.repro", "--", "sh",
                            self.server.folder / "test.sh")
        self.travel("a.repro", ("test.sh", "exit 1", "exit 0"))

    def travel_with_test_runner(self, words, fix, **variables):
        self.server.run(FOUND, *words, **variables)
        (file,) = self.server.folder.rglob("*.repro")
        self.assertNotRegex(file.read_text(), f"build-server|{ROOT}")
        laptop = self.laptop()
        variables["SEEDBED_COMMAND"] = str(laptop.program)
        self.assertIn("a kept reproducer still fails", laptop.run(FOUND, *words, **variables).text)
        laptop.edit(*fix)
        laptop.run(PASS, *words, **variables)

    def test_pytest(self):
        tests = ROOT / "tests/programs/python"
        script = f'source "{tests}/venv.sh"; make_venv "$0" -r "{tests}/requirements.txt"'
        if subprocess.run(["bash", "-c", script, self.place / "venv"], check=False).returncode != 0:
            self.skipTest("the package pytest is not installed")
        self.init("--lang", "python")
        self.server.copy(ROOT / "nodes/python/seedbed.py")
        shutil.copytree(ROOT / "nodes/python/pytest_seedbed", self.server.folder / "pytest_seedbed",
                        dirs_exist_ok=True)
        self.server.variables["PATH"] += f":{os.path.dirname(SEEDBED)}"
        words = [self.place / "venv/bin/python3", "-m", "pytest", "-p", "pytest_seedbed.plugin",
                 "--seedbed-workers=1", "--seedbed-shrink-time=1ms", "--seedbed-seeds=20"]
        self.travel_with_test_runner(words, ("test_job_queue.py", "{job: 0 ",
                                             "{job: node.now_ms + LEASE_MS "))

    def test_go_test(self):
        go = self.tool("go")
        self.init("--lang", "go")
        self.travel_with_test_runner([go, "test"], ("bank.go", "id != account", "id > account"),
                                     GOCACHE=GO_CACHE, SEEDBED_COMMAND=SEEDBED,
                                     SEEDBED_WORKERS="1", SEEDBED_SHRINK_TIME="1ms")
