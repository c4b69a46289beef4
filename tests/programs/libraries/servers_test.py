"""Each library as a client of a real server, and the mistakes that the libraries refuse."""

import json
import os
import pathlib
import shutil
import tempfile
import textwrap
import unittest
import zlib

import clients
from harness import ROOT, SEEDBED, Folder, full, quick, require_supervisor, run, slow

SERVERS = 'protocol: "servers"\n'
MAELSTROM = 'protocol: "maelstrom"\n'
IDLE = 'role { name: "kv" command: "sleep 1000" }\n'
SHORT = """workload { operations: 2 final_operations: 1 minimum_ok_percent: 0 }
           faults { end_ms: 3000 } limits { progress_ms: 4000 settle_ms: 0 }\n"""
KEEP_INPUT = r"""checker { command: "sh -c 'cat >input.json; echo {\\\"findings\\\":[]}'" }"""
# Node.js takes three times as long to start if it must read certificates.
ENVIRONMENT = {name: text for name, text in os.environ.items() if name != "NODE_EXTRA_CA_CERTS"}
ENVIRONMENT["CARGO_TARGET_DIR"] = os.environ.get("CARGO_TARGET_DIR", "target")


class Project(unittest.TestCase):
    """A folder with the library as a copied file."""

    probe, library = "true", ()

    @classmethod
    def setUpClass(cls):
        require_supervisor()
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory())).resolve()
        for file in cls.library:
            shutil.copy(ROOT / "nodes" / file, cls.folder)
        if cls.shell(cls.probe).returncode != 0:
            raise unittest.SkipTest(f"`{cls.probe}` fails")

    @classmethod
    def write(cls, name, text):
        Folder(cls.folder).write(name, text)

    @classmethod
    def shell(cls, line):
        return run(None, "/bin/sh", "-c", line, cwd=cls.folder, env=ENVIRONMENT)

    def seedbed(self, verb, scenario, flags):
        self.write("s.textproto", scenario)
        if KEEP_INPUT in scenario:
            flags += " --set options.supervision.shared_path=input.json"
        return self.shell(f"'{SEEDBED}' {verb} s.textproto {flags}")

    def verdict(self, scenario, expected, *reasons):
        """Runs the scenario, and returns its log."""
        ran = self.seedbed("run", scenario, "--seed 1 --json --set options.show_stderr=true")
        self.assertTrue(ran.stdout.startswith("{"), ran.stderr)
        result = json.loads(ran.stdout)
        self.assertEqual(result["verdict"], expected, f"{result.get('reason')}\n{ran.stderr}")
        for reason in reasons:
            self.assertIn(reason, result["reason"])
        return ran.stderr

    def checker_input(self):
        return json.loads((self.folder / "input.json").read_text())


def user(command, count=1):
    return f'role {{ name: "user" client: true count: {count} command: "{command}" }}\n'


class Language:
    """The tests of a program of clients.py."""

    build = "true"
    mistakes = {"declare": "kind", "rpc": "no messages between nodes", "on": "no messages"}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.write("server.py", clients.SERVER)
        cls.write(cls.file, cls.source)
        built = cls.shell(cls.build)
        assert built.returncode == 0, built.stdout + built.stderr

    def alone(self, mode):
        return SERVERS + IDLE + user(f"{self.command} {mode}") + SHORT

    def hunt(self, server_flags, seeds):
        return self.seedbed("hunt", SERVERS + user(f"{self.command} client") + f"""
            role {{ name: "kv" command: "/usr/bin/python3 -S server.py {server_flags}" }}
            history {{ model: "register" }}
            workload {{ operations: 40 minimum_ok_percent: 20 }}
            limits {{ progress_ms: 4000 settle_ms: 0 }}
            faults {{ begin_ms: 1000 end_ms: 5000
                      dose {{ fault: "crash" slots: 3 odds_percent: 100
                              duration_ms {{ min: 100 max: 300 }} }} }}""",
            f"--seeds {seeds} --workers 1 --store none --explorer uniform")

    def test_a_client_finds_the_missing_sync_and_passes_with_it(self):
        found = self.hunt("", 4)
        self.assertEqual(found.returncode, 1, found.stdout + found.stderr)
        self.assertIn("Linearizable", found.stdout)
        self.assertNotIn("ProgramRuns", found.stdout)
        fixed = self.hunt("sync", 4)
        self.assertEqual(fixed.returncode, 0, fixed.stdout + fixed.stderr)

    def test_a_server_records_without_run_and_a_finding_has_its_place(self):
        lines = textwrap.dedent(self.source).splitlines()
        line = next(number for number, text in enumerate(lines, 1) if '"fails"' in text)
        self.verdict(
            SERVERS + f"""role {{ name: "zone" command: "{self.command} facts" }}
                          role {{ name: "kv" count: 10 command: "sleep 1000" }}"""
            + user("true") + SHORT + KEEP_INPUT, "violation", f" at {self.file}:{line}")
        ids = [f"n{number}" for number in range(1, 12)]
        self.assertEqual(self.checker_input()["observations"][0]["value"], [
            "n1", ids, ids[1:], "zone", {"zone": ["n1"], "kv": ids[1:], "user": ["c12"]},
            [f"10.0.0.{number}" for number in range(2, 12)]])

    def test_a_client_without_a_handler_asks_for_no_turn(self):
        self.write("idle.sh", f"""
            : >/tmp/records
            SEEDBED_RECORDS=/tmp/records {self.command} idle &
            sleep 2; cat /tmp/records""")
        ran = self.seedbed("run", SERVERS + IDLE + user("sh idle.sh") + SHORT,
                           "--seed 1 --json --set options.show_stderr=true")
        self.assertIn('"timer"', ran.stderr)
        self.assertNotIn('"turn"', ran.stderr)

    def test_a_turn_outlasts_a_timer_and_an_exception_becomes_the_error(self):
        self.verdict(self.alone("timer") + KEEP_INPUT, "pass")
        given = self.checker_input()
        self.assertTrue(given["completed"])
        self.assertEqual([op["f"] for op in given["history"][-4:]], ["read", "sleep"] * 2)
        self.assertIn("no route", given["history"][0]["error"])
        self.assertGreaterEqual(given["history"][1]["result"], 49)  # virtual, and rounded down
        randoms = [observation["value"] for observation in given["observations"]]
        self.assertEqual(len(set(randoms)), len(given["history"]) // 2)

    def test_the_workload_has_the_shape_of_the_run_on_both_channels(self):
        shape = """workload { operations: 150 keys: 3 max_value_bytes: 900 omitted_operations: 3 }
                   faults { end_ms: 3000 } limits { progress_ms: 4000 settle_ms: 0 }"""
        on_stdin = f'{MAELSTROM} role {{ name: "kv" command: "{self.command} varied" }}'
        for servers in SERVERS + IDLE, on_stdin:
            self.verdict(servers + user(f"{self.command} varied") + shape + KEEP_INPUT, "pass")
            given = self.checker_input()
            history, keys = given["history"], ["k0", "k1", "k2"]
            self.assertEqual({op["f"] for op in history}, {"put", "scan"})
            self.assertEqual([seen["value"] for seen in given["observations"]], ["get"])
            self.assertEqual({op["key"] for op in history}, set(keys))
            sizes = [len(op["value"]) for op in history]
            self.assertTrue(min(sizes) == 0 and 450 < max(sizes) <= 900, sizes)
            for op in history:
                data = op["value"].encode()
                long = f"??{data[2:12].decode()}#{len(data)}#{zlib.crc32(data):08x}"
                self.assertRegex(op["value"], "^(\u00e9[a-z]*)?$")
                self.assertEqual(op["result"], [long if data[64:] else op["value"], keys, 900])

    def test_some_turns_are_bursts_or_an_operators_on_both_channels(self):
        shape = """workload { operations: 60 bursts: 20 operator_percent: 50 final_operations: 1 }
                   faults { end_ms: 3000 } limits { progress_ms: 4000 settle_ms: 0 }"""
        on_stdin = f'{MAELSTROM} role {{ name: "kv" command: "{self.command} kinds" }}'
        for servers in SERVERS + IDLE, on_stdin:
            kinds = set()
            for seed in range(1, 20):
                scenario = servers + user(f"{self.command} kinds") + shape + KEEP_INPUT
                self.assertEqual(self.seedbed("run", scenario, f"--seed {seed}").returncode, 0)
                turns = [op["result"] for op in self.checker_input()["history"]]
                self.assertEqual(turns[-1][1:], [1, False])
                self.assertLessEqual({burst for _, burst, _ in turns}, {1, *range(8, 33)})
                kinds |= {(burst > 1, for_operator) for _, burst, for_operator in turns}
                if len(kinds) == 3:
                    break
            self.assertEqual(kinds, {(False, False), (True, False), (False, True)})

    def test_an_exception_in_the_last_turn_is_a_finding(self):
        self.assertIn("broken handler", self.verdict(self.alone("throws"), "violation", "c2"))

    def test_a_mistake_ends_the_program_although_it_catches_exceptions(self):
        for mode, message in self.mistakes.items():
            with self.subTest(mode):
                self.verdict(self.alone(mode), "violation", "seedbed: ", message)


@full
class Python(Language, Project):
    library, file, source = ["python/seedbed.py"], "src/client.py", clients.PYTHON
    command = "env PYTHONPATH=. /usr/bin/python3 -B -S src/client.py"

    @quick
    def test_a_server_records_without_run_and_a_finding_has_its_place(self):
        super().test_a_server_records_without_run_and_a_finding_has_its_place()


@full
class Go(Language, Project):
    probe, library, file, source = "go version", ["go/seedbed.go"], "src/client.go", clients.GO
    build, command = "mv seedbed.go src && go build -o client src/*.go", "./client"


@full
class JavaScript(Language, Project):
    probe, library = "node --version", ["javascript/seedbed.js"]
    file, source, command = "src/client.js", clients.JAVASCRIPT, "node src/client.js"

    def test_an_assertion_that_cannot_fail_ends_a_node(self):
        scenario = MAELSTROM + """command: "node 'a b/node.js'"
                                  role { name: "kv" } role { name: "user" client: true }"""
        for statement, message in [
            ('n.always("unique", false)', "always() got false as the name"),
            ('n.sometimes("unique", true)', "sometimes() got true as the name"),
            ('n.reachable(false, "name")', "reachable() got false as the name"),
            ('n.always(() => false, "name")', "a function as the condition"),
            ('n.always((async () => false)(), "name")', "a promise as the condition"),
            ('n.sometimes(n.sleep(1), "name")', "a promise as the condition"),
            ('n.invoke("read").ok(n.sleep(1))', "ok() got a promise"),
            ("n.onTurn(function* () {})", "is a generator"),
            ('n.addresses("kv")', 'needs a scenario with protocol "servers"'),
        ]:
            with self.subTest(statement):
                self.write("a b/node.js", f"""const n = new (require("../seedbed.js").Node)();
                    n.run(() => {{ try {{ {statement}; }} catch {{}} }});""")
                self.verdict(scenario, "violation", "seedbed: a b/node.js:2: ", message)


@full
class Java(Language, Project):
    probe, library = "javac --version", ["java/Node.java"]
    file, source, build = "src/Main.java", clients.JAVA, "javac -d . Node.java src/Main.java"
    command = "java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -cp . Main"


@full
class Rust(Language, Project):
    probe, library = "touch node.rs && cargo fetch", ["rust/seedbed.rs", "rust/Cargo.toml"]
    file, source, command = "src/client.rs", clients.RUST, "./client"
    build = """sed -i 's#node.rs#src/client.rs#; s#"node"#"client"#' Cargo.toml &&
               cargo build && cp "$CARGO_TARGET_DIR/debug/client" ."""
    mistakes = {"rpc": "no messages between nodes", "on": "no messages"}  # a kind has its own type


@full
class Cpp(Language, Project):
    probe, library, file, source = "c++ --version", ["cpp/seedbed.h"], "src/client.cc", clients.CPP
    build = 'c++ -std=c++20 -Wall -Wextra -Werror -o client "$PWD/src/client.cc"'
    command = "./client"


@slow
class PythonStyles(Project):
    """What only the Python library has: checkers, asyncio, `with`, and seedbed_client."""

    library = ["python/seedbed.py"]
    COMMAND = "/usr/bin/python3 -B -S main.py"
    CLIENT = SERVERS + IDLE + user(COMMAND) + SHORT
    NODES = MAELSTROM + f'role {{ name: "kv" command: "{COMMAND}" }}' + user(COMMAND)

    def test_an_assertion_that_cannot_fail_ends_a_node(self):
        for statement, message in [
            ('n.always("unique", False)', "got False as the name, which is no text"),
            ('n.sometimes("unique", 1)', "got 1 as the name"),
            ('n.reachable(False, "name")', "got False as the name"),
            ('n.always([].clear, "name")', "as the condition, which is always true: call it"),
            ('n.always(n.sleep(1), "name")', "await it"),
            ('n.always(setup(), "name")', "a coroutine as the condition"),
            ('n.always((x > 0 for x in [0]), "name")', "use all() or any()"),
            ('n.invoke("read").ok(n.sleep(1))', "ok() got a Future"),
            ("n.turns()", 'needs a scenario with protocol "servers"'),
        ]:
            with self.subTest(statement):
                self.write("main.py", f"""
                    import seedbed
                    n = seedbed.Node()
                    async def setup():
                        try: {statement}
                        except BaseException: pass
                    n.run(setup)""")
                self.verdict(self.NODES, "violation", "seedbed: main.py:5: ", message)

    def test_a_check_that_cannot_fail_ends_a_checker(self):
        self.write("main.py", 'import seedbed_client as sim; sim.always("a text", "runs")')
        for statement, message in [
            ('run.always("unique", False, "twice")', "got False as the name, which is no text"),
            ('run.always("unique", "twice", False)', "the condition comes first"),
            ('run.always(lambda: False, "unique", "twice")', "call it"),
            ('run.examined(3, "unique")', "got 3 as the name"),
            ("1 / 0", "ZeroDivisionError"),
        ]:
            with self.subTest(statement):
                self.write("check.py", "import seedbed\n"
                                       f"seedbed.run_checker(lambda run: {statement})")
                self.verdict(self.CLIENT + 'checker { command: "/usr/bin/python3 -B check.py" }',
                             "violation", message)

    def test_a_pass_names_the_assertions_of_a_checker_that_no_run_reached(self):
        self.write("main.py", 'import seedbed_client as sim; sim.always("a text", "runs")')
        self.write("rules.py", """
            class Terms:
                def check(self, run):
                    for seen in run.observations:
                        run.always(seen.value > 0, "terms are positive", "it is not")
            RULES = {"terms": lambda run: Terms().check(run)}
            def of_another_checker(run):
                run.always(False, "unused", "never called")""")
        self.write("check.py", """
            import rules, seedbed
            def check(run):
                rules.RULES["terms"](run)
                run.always(run.completed, "completes", "it does not")
                for operation in run.history:
                    run.always(False, name="fails", message="always")
            seedbed.run_checker(check)""")
        scenario = self.CLIENT + 'checker { command: "/usr/bin/python3 -B check.py" }'
        for verb, flags in ("run", "--seed 1"), ("hunt", "--seeds 2 --store none --gaps warn"):
            ran = self.seedbed(verb, scenario, flags)
            self.assertEqual(ran.returncode, 0, ran.stdout)
            self.assertRegex(" ".join(ran.stdout.split()), 'unreached .*fails.*terms are positive')
            self.assertNotIn("unused", ran.stdout)
        ran = self.seedbed("hunt", scenario, f"{flags} --json")
        self.assertEqual(json.loads(ran.stdout)["evidence"][0]["unreached"],
                         ["fails", "terms are positive"])

    def test_a_mistake_ends_a_client_of_real_servers(self):
        for program, message in [
            ('sim.always("unique", False)', "main.py:3: always(condition, name, details) got"),
            ('sim.declare("a name", "reachable")', "seedbed_client.declare(kind, name)"),
            ("def turn(_): yield\nn.on_turn(turn); n.run()", "is a generator"),
            ("async def task(): raise OSError('lost')\nn.spawn(task()); n.run()", "OSError: lost"),
            ("async def task(): assert False, 'lost'\n"
             "async def turn(_): asyncio.create_task(task()); await asyncio.sleep(0.1)\n"
             "n.on_turn(turn); n.run()", "AssertionError: lost"),
            ("with sim.invoke('read'): raise ExceptionGroup('tasks', [NameError()])", "NameError"),
        ]:
            with self.subTest(program):
                self.write("main.py", "import seedbed, seedbed_client as sim; n = seedbed.Node()\n"
                           + "import asyncio" * ("asyncio" in program) + "\n" + program)
                self.verdict(self.CLIENT, "violation", message)

    def test_asyncio_tasks_run_between_turns(self):
        self.write("main.py", """
            import asyncio, seedbed
            n, ticks = seedbed.Node(), []
            async def tick():
                while True:
                    await asyncio.sleep(0.1)
                    ticks.append(n.now_ms)
            async def double(number): return 2 * number
            async def setup(): n.ticker = asyncio.create_task(tick())
            @n.on_turn
            async def turn(turn):
                n.always(await n.spawn(double(4)) == 8, "spawn() has a result")
                if turn.final:
                    n.always(len(ticks) > 30, "the task has run", ticks)
            n.run(setup)""")
        self.verdict(self.CLIENT, "pass")

    def test_a_with_block_of_a_node_records_the_exception(self):
        self.write("main.py", """
            import seedbed
            n = seedbed.Node()
            @n.on_turn
            def turn(turn):
                with n.invoke("write", turn.unique_text): int("x")
                with n.invoke("write", turn.unique): pass
            n.run()""")
        self.verdict(self.NODES + SHORT + KEEP_INPUT, "pass")
        lost, written = self.checker_input()["history"][:2]
        self.assertEqual((lost["value"], lost["outcome"]), ("c2.1", "unknown"))
        self.assertIn("ValueError: invalid literal", lost["error"])
        self.assertEqual((written["result"], written["outcome"]), (2000001, "ok"))

    def test_seedbed_client_starts_without_slow_imports_beside_a_released_library(self):
        program = """
            import sys, seedbed_client as sim
            slow = {"typing", "asyncio"} & set(sys.modules)
            sim.always(holds=not slow or "old" in __file__, title="starts fast", details=slow)
            sim.always((sim.name, sim.number, sim.address) == ("c2", 2, "10.0.0.2"), "is c2")
            for turn in sim.turns():
                sim.invoke("write", turn.unique).ok()"""
        self.write("new/main.py", program)
        self.write("old/main.py", program)
        shutil.copy(ROOT / "tests/released/files-3b3874d2/seedbed.py", self.folder / "old")
        for folder in ("new", "old"):
            self.verdict(self.CLIENT.replace("main.py", f"{folder}/main.py"), "pass")
