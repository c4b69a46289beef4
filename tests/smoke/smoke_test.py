"""One short run of each system, of each way to run a program, and of the main commands."""

import re
import sys

from harness import FOUND, PASS, PYTHON, REFUSED, ROOT, SeedbedTest

sys.path.append(str(ROOT / "tests/programs/images"))

from builder import archive, host_programs, saved

SHORT = ("--seed", "1", "--set", "faults.end_ms=2000", "--set", "workload.operations=20")
COMPOSE = """
services:
  app:
    {service}
x-seedbed: {{faults: {{end_ms: 600, dose: []}}}}
"""
ECHO_WITHOUT_A_LIBRARY = f"""#!{PYTHON}
import json, sys
for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    body.update(type=body["type"] + "_ok", in_reply_to=body.pop("msg_id"))
    print(json.dumps(dict(src=request["dest"], dest=request["src"], body=body)), flush=True)
"""
RACE = """
import threading
count = 0
def add():
    global count
    seen = count
    threading.Event().wait(0.001)
    count = seen + 1
threads = [threading.Thread(target=add) for _ in range(2)]
[thread.start() for thread in threads]
[thread.join() for thread in threads]
assert count == 2, "an update was lost"
"""
STALE_READ = """
{:process 0, :type :invoke, :f :write, :value 1}
{:process 0, :type :ok, :f :write, :value 1}
{:process 0, :type :invoke, :f :write, :value 2}
{:process 0, :type :ok, :f :write, :value 2}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :ok, :f :read, :value 1}
"""


class Case(SeedbedTest):
    needs_supervisor = False

    def expect(self, code, text, *words):
        """Expects the exit code, and the text in what the command prints."""
        ended = self.start(*words, code=code, XDG_CACHE_HOME=str(self.folder / "cache"))
        self.assertIn(text, ended.output)


class Systems(Case):
    def test_a_scenario_of_each_system_runs_as_it_should(self):
        files = sorted(ROOT.glob("scenarios/*/*.textproto"), key=lambda file: file.stem != "calm")
        systems = re.findall(r"^\w+", (ROOT / "protocols/list.txt").read_text(), re.MULTILINE)
        for system in sorted(set(systems) - {"servers"}):
            with self.subTest(system):
                file = next(file for file in files if f'protocol: "{system}"' in file.read_text())
                self.expect(PASS, "seed 1", "run", file, "--seed", "1")


class Programs(Case):
    needs_supervisor = True

    def test_a_node_with_a_library(self):
        self.copy("nodes/python/echo.py", "nodes/python/seedbed.py")
        self.expect(PASS, "PASS", "run", "maelstrom/echo", *SHORT, "--command",
                    f"{PYTHON} echo.py")

    def test_a_node_with_the_flags_of_maelstrom(self):
        self.write("node", ECHO_WITHOUT_A_LIBRARY, mode=0o755)
        self.expect(PASS, "Everything looks good", "maelstrom", "test", "-w", "echo", "--bin",
                    "./node", "--node-count", "1", "--time-limit", "2")

    def test_a_real_server(self):
        self.expect(PASS, "PASS", "run", "servers/example", *SHORT)

    def test_an_embedded_store(self):
        self.copy("tests/programs/stores/log_store.py", "nodes/python/store/seedbed_store.py")
        self.expect(PASS, "PASS", "run", "servers/store", *SHORT, "--command",
                    f"{PYTHON} log_store.py", "--set", "workload.max_value_bytes=2000")

    def test_a_test_template(self):
        self.write("template/parallel_driver_work", "#!/bin/sh\ntrue\n", mode=0o755)
        self.write("template/finally_check", "#!/bin/sh\necho unbalanced; exit 1\n", mode=0o755)
        (self.folder / "s.textproto").write_text("""
            protocol: "servers" test_template: "template"
            role { name: "app" command: "sleep 1000" }""")
        self.expect(FOUND, "unbalanced", "hunt", "s.textproto", "--seeds", "8", "--fail-fast",
                    "--store", "none", *SHORT[2:])

    def test_a_command_that_passes(self):
        self.expect(PASS, "hello", "exec", "--seed", "1", "--", "echo", "hello")

    def test_a_command_with_a_race(self):
        (self.folder / "race.py").write_text(RACE)
        self.expect(FOUND, "an update was lost", "exec", "--seeds", "5", "--", *PYTHON.split(),
                    "race.py")

    def test_a_compose_file_whose_service_fails(self):
        service = "command: sh -c 'echo broken; exit 3'"
        (self.folder / "compose.yaml").write_text(COMPOSE.format(service=service))
        self.expect(FOUND, "broken", "run", "compose.yaml", "--seed", "1")

    def test_a_container_image(self):
        image = saved([host_programs("sh", "sleep")], Cmd=["sh", "-c", "echo inside; sleep 1000"])
        (self.folder / "image").write_bytes(archive(image))
        (self.folder / "image.textproto").write_text("""
            protocol: "servers"
            role { name: "app" }
            options { show_stderr: true check_health: true service { role: "app" image: "image" } }
            faults { end_ms: 500 }""")
        self.expect(PASS, "inside", "run", "image.textproto", "--seed", "1")


class Commands(Case):
    def test_a_planted_bug_is_reported_recorded_and_replayed(self):
        self.expect(FOUND, "CommitTermRule", "run", "raft/crashes", "--seed", "14", "--mutant",
                    "raft.b01-commit-old-term", "--trace", "run.seedtrace", "--html", "run.html")
        self.expect(FOUND, "CommitTermRule", "replay", "run.seedtrace")

    def test_a_hunt_of_correct_code_passes(self):
        self.expect(PASS, "raft/calm", "hunt", "raft/calm", "--seeds", "2", "--store", "store")

    def test_the_cycle_of_a_test_passes_on_correct_code(self):
        self.expect(PASS, "PASS  raft/calm  2 runs", "test", "raft/calm", "--seeds=2")

    def test_a_built_in_system_refuses_the_settings_of_programs(self):
        (self.folder / "s.textproto").write_text("protocol: 'raft' role { name: 'a' }")
        self.expect(REFUSED, "'role' is for programs", "run", "s.textproto")
        self.expect(REFUSED, "run no command", "run", "raft/calm", "--command", "true")
        self.expect(REFUSED, 'protocol: "servers"', "run", "raft/calm", "--set",
                    "limits.early_final_ms=0")

    def test_a_history_with_a_stale_read_is_refuted(self):
        (self.folder / "history.edn").write_text(STALE_READ)
        self.expect(FOUND, "history.edn", "check", "history.edn", "--model", "register")
