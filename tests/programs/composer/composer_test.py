"""Test templates of Antithesis, as a user meets them on the command line."""

import dataclasses
import functools
import itertools
import json
import re
import tempfile

from harness import INCOMPLETE, ROOT, Project, SeedbedTest, full, slow

EXAMPLE = str(ROOT / "scenarios/servers/test_template.textproto")
FAULTS_END_NS = 3_000_000_000
SERVER = 'role { name: "db" command: "sleep 1000" }\n'
SHORT = "workload { operations: 8 } faults { end_ms: 3000 } limits { settle_ms: 0 }\n"


def assertion(message, holds):
    """A shell command that records an `always` as an SDK does."""
    record = {"assert_type": "always", "message": message, "hit": True, "must_hit": True,
              "condition": holds, "details": {"balance": -1}}
    line = json.dumps({"antithesis_assert": record})
    return f"echo '{line}' >>$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"


@dataclasses.dataclass
class Execution:
    name: str
    start: dict
    end: dict | None = None  # the event of its end, or of the crash that killed it
    outcome: str = ""

    def is_a(self, *prefixes):
        return self.name.split("/")[-1].startswith(prefixes)

    def overlaps(self, other):
        return self.start["event"] < other.end["event"] and other.start["event"] < self.end["event"]


@dataclasses.dataclass
class Run:
    result: dict
    events: list
    executions: list

    def of(self, *prefixes):
        return [one for one in self.executions if one.is_a(*prefixes)]

    def beside(self, execution):
        return [one for one in self.executions if one is not execution and one.overlaps(execution)]

    def kinds(self, *kinds):
        return [event for event in self.events if event["kind"] in kinds]


def executions_in(events):
    executions, running, composer = [], {}, None
    for event in events:
        probe = re.search(r'Command(Start|End): name: "(.*?)"(?: turn: (\d+))?(?: outcome: (\w+))?',
                          event["text"])
        if probe and probe[1] == "Start":
            composer = event["node"]
            executions.append(Execution(probe[2], event))
            running[probe[3]] = executions[-1]
        elif probe:
            ended = running.pop(probe[3])
            ended.end, ended.outcome = event, probe[4] or "SUCCEEDED"
        elif event["kind"] == "crash" and event["node"] == composer:
            while running:
                _, ended = running.popitem()
                ended.end, ended.outcome = event, "CRASHED"
    return executions


class Templates(Project):
    """A folder with the scenario s.textproto and the templates of a test."""

    def commands(self, template="main", **scripts):
        for name, script in scripts.items():
            self.write(f"{template}/{name}", f"#!/bin/sh\n{script}\n", mode=0o755)

    def scenario(self, text=SERVER + SHORT, template="main"):
        self.write("s.textproto", f'protocol: "servers" test_template: "{template}"\n{text}')

    def events(self, record):
        shown = self.start("show", record, "--json").stdout
        return [json.loads(line) for line in shown.splitlines()]

    def run(self, seed=1, *words):
        ran = self.start("run", "s.textproto", "--seed", str(seed), "--json", "--trace", "t",
                         *words)
        assert ran.stdout.startswith("{"), ran.stderr
        events = self.events("t")
        return Run(json.loads(ran.stdout), events, executions_in(events))

    def hunt(self, seeds, scenario="s.textproto"):
        return self.start("hunt", scenario, "--seeds", seeds, "--store", "none", "--workers", "1",
                          "--twice", "0")


class Case(SeedbedTest):
    def setUp(self):
        super().setUp()
        self.project = Templates(self.folder)
        self.project.scenario()

    def expect(self, run, verdict, check=None, reason=""):
        self.assertEqual((run.result["verdict"], run.result.get("check") or None),
                         (verdict, check), run.result.get("reason"))
        self.assertIn(reason, run.result.get("reason") or "")


@functools.cache
def runs_with_all_prefixes():
    with tempfile.TemporaryDirectory() as folder:
        project = Templates(folder)
        seconds = {"first_a": 0.3, "first_b": 0.4, "parallel_driver_short": 0.2,
                   "parallel_driver_long": 0.7, "serial_driver_a": 0.3, "singleton_driver_a": 3,
                   "anytime_a": 0.6, "eventually_a": 0.1, "finally_a": 0.1}
        project.commands(**{name: f"exec sleep {time}" for name, time in seconds.items()})
        project.scenario("""
            role { name: "db" command: "sh -c 'sleep 0.2; touch /tmp/up; exec sleep 1000'"
                   ready: "test -e /tmp/up" }
            setup: "echo joins"
            workload { operations: 20 } limits { settle_ms: 0 }
            faults { begin_ms: 0 end_ms: 3000
                     dose { fault: "pause" slots: 6 odds_percent: 100
                            duration_ms { min: 50 max: 400 } }
                     dose { fault: "client_crash" odds_percent: 40
                            duration_ms { min: 50 max: 100 } } }""")
        return [project.run(seed) for seed in range(1, 25)]


@full
class Rules(Case):
    """Each rule holds in the traces of 24 seeds, and some of them put it to the test."""

    DRIVERS = ("parallel_driver_", "serial_driver_", "singleton_driver_")

    def all_of(self, *prefixes):
        found = [(run, one) for run in runs_with_all_prefixes() for one in run.of(*prefixes)]
        self.assertTrue(found)
        return found

    def test_every_run_passes(self):
        for run in runs_with_all_prefixes():
            self.expect(run, "pass")

    def test_one_first_command_runs_after_the_set_up_and_before_all_faults_and_commands(self):
        for run in runs_with_all_prefixes():
            (first,) = run.of("first_")
            joins = next(event for event in run.events if "joins" in event["text"])
            self.assertLess(joins["event"], first.start["event"])
            for later in run.kinds("fault_begin") + [one.start for one in run.executions[1:]]:
                self.assertLess(first.end["event"], later["event"])
        self.assertEqual({one.name for _, one in self.all_of("first_")}, {"first_a", "first_b"})

    def test_parallel_drivers_run_beside_their_kind_and_anytime_commands(self):
        pairs = {(one.name, other.name) for run, one in self.all_of("parallel_driver_long")
                 for other in run.beside(one)}
        self.assertEqual({other for _, other in pairs},
                         {"parallel_driver_long", "parallel_driver_short", "anytime_a"})

    def test_serial_drivers_repeat_and_run_only_beside_anytime_commands(self):
        serial = self.all_of("serial_driver_")
        self.assertEqual({other.name for run, one in serial for other in run.beside(one)},
                         {"anytime_a"})
        self.assertTrue(any(len(run.of("serial_")) > 1 and run.of("parallel_")
                            for run, _ in serial))

    def test_a_singleton_driver_is_the_only_driver_of_its_run(self):
        singletons = self.all_of("singleton_driver_")
        for run, one in singletons:
            self.assertEqual(run.of(*self.DRIVERS), [one])
        self.assertEqual({other.name for run, one in singletons for other in run.beside(one)},
                         {"anytime_a"})

    def test_drivers_and_anytime_commands_start_and_run_while_faults_are_on(self):
        for prefix in (*self.DRIVERS, "anytime_"):
            found = self.all_of(prefix)
            self.assertLess(max(one.start["time_ns"] for _, one in found), FAULTS_END_NS)
            self.assertTrue(any(one.start["event"] < fault["event"] < one.end["event"]
                                for run, one in found for fault in run.kinds("fault_begin")))

    def test_one_last_command_runs_alone_after_a_driver_and_after_the_faults(self):
        for run in runs_with_all_prefixes():
            (last,) = run.of("eventually_", "finally_")
            self.assertIs(last, run.executions[-1])
            self.assertEqual((run.beside(last), last.outcome), ([], "SUCCEEDED"))
            self.assertTrue(run.of(*self.DRIVERS))
            for event in run.kinds("fault_begin", "fault_end", "heal"):
                self.assertLess(event["event"], last.start["event"])
            self.assertLess(run.events[-1]["time_ns"] - last.end["time_ns"], 1_000_000)

    def test_an_eventually_command_kills_what_runs_and_does_not_wait(self):
        killed = set()
        for run, last in self.all_of("eventually_"):
            self.assertLess(last.start["time_ns"] - FAULTS_END_NS, 50_000_000)
            killed |= {one.name for one in run.executions if one.outcome == "KILLED"}
        self.assertLessEqual({"anytime_a", "parallel_driver_long"}, killed)

    def test_a_finally_command_runs_only_if_all_commands_ended_by_themselves(self):
        finals = self.all_of("finally_")
        self.assertEqual({one.outcome for run, _ in finals for one in run.executions},
                         {"SUCCEEDED"})
        self.assertTrue(any(last.start["time_ns"] - FAULTS_END_NS > 1e8 for _, last in finals))
        self.assertTrue(any(one.outcome == "CRASHED" for _, one in self.all_of(*self.DRIVERS)))

    def test_a_run_draws_one_template_and_skips_helpers(self):
        for name in ("a", "b"):
            self.project.commands(f"v1/{name}", serial_driver_x="true", helper_y="exit 1")
        self.project.commands("v1/helper_library", junk="exit 1")
        self.project.write("v1/a/.gitignore", "")
        self.project.scenario(template="v1")
        drawn = {tuple({one.name for one in self.project.run(seed).executions})
                 for seed in range(1, 7)}
        self.assertEqual(drawn, {("a/serial_driver_x",), ("b/serial_driver_x",)})

    def test_without_gaps_each_turn_waits_until_its_command_may_start(self):
        self.project.commands(anytime_a="exec sleep 0.1", finally_a="true")
        run = self.project.run(1, "--set", "workload.think_ms=0")
        self.assertEqual([one.name for one in run.executions], ["anytime_a"] * 8 + ["finally_a"])
        for one, following in itertools.pairwise(run.of("anytime_")):
            self.assertEqual(one.end["time_ns"], following.start["time_ns"])


@slow
class Findings(Case):
    def test_a_failing_command_is_reported_with_its_stderr_shrinks_and_replays(self):
        self.project.commands(
            first_a="true", anytime_idle="true", parallel_driver_mark=": >/tmp/mark",
            finally_check="test -e /tmp/mark || exit 0\necho marked >&2\n"
                          "for i in 1 2 3 4 5 6; do echo chatter; sleep 0.1; done; exit 3")
        run = self.project.run(1, "--record", "whole.repro")
        self.expect(run, "violation", "finally_check", "exited with status 3; its stderr: marked")
        self.assertGreater(len(run.executions), 5)
        self.project.start("shrink", "whole.repro", "--out", "small.repro", "--time", "1h")
        self.assertEqual([one.name for one in executions_in(self.project.events("small.repro"))],
                         ["first_a", "parallel_driver_mark", "finally_check"])
        report = self.project.start("replay", "small.repro").stdout
        self.assertIn("the same run, event by event", report)
        self.assertRegex(report, r"\d\.\d+ s .*#9 finally_check starts")
        self.project.commands(anytime_idle="false")
        self.assertRegex(self.project.start("replay", "small.repro").stdout,
                         "have changed: .*anytime_idle")

    def test_a_failing_assertion_is_caught_and_replays_after_a_crash_of_the_composer(self):
        self.project.commands(parallel_driver_a=assertion("no debt", False))
        self.project.scenario(SERVER + """workload { operations: 8 }
            faults { end_ms: 3000 dose { fault: "client_crash" odds_percent: 100 } }""")
        run = self.project.run(1, "--record", "whole.repro")
        self.expect(run, "violation", "no debt", "balance=-1")
        self.assertTrue(run.kinds("crash"))
        self.assertIn("the same run, event by event",
                      self.project.start("replay", "whole.repro").stdout)

    def test_a_command_that_dies_of_a_signal_fails(self):
        self.project.commands(singleton_driver_a="kill -KILL $$")
        self.expect(self.project.run(), "violation", "singleton_driver_a", "killed by signal 9")

    def test_nothing_runs_after_a_first_command_that_fails(self):
        self.project.commands(first_a="echo no schema; exit 1", serial_driver_a="true")
        run = self.project.run()
        self.expect(run, "violation", "first_a", "no schema")
        self.assertEqual(len(run.executions), 1)

    def test_a_first_command_must_end_before_the_faults_do(self):
        self.project.commands(first_a="exec sleep 99", serial_driver_a="true")
        self.expect(self.project.run(), "violation", "ProgramRuns", "`./first_a` did not end")

    def test_a_command_that_never_ends_fails_progress(self):
        self.project.commands(singleton_driver_a="exec sleep 99", finally_a="true")
        self.expect(self.project.run(), "liveness", "Progress", "singleton_driver_a had not ended")

    def test_a_run_in_which_only_the_first_command_ends_is_inconclusive(self):
        self.project.commands(first_a="true", singleton_driver_a="exec sleep 99")
        self.project.scenario(SERVER + """faults { end_ms: 3000
            dose { fault: "client_crash" odds_percent: 100 } }""")
        self.expect(self.project.run(), "inconclusive", "Exercised", "ran to its end")

    def test_a_command_that_never_exits_with_0_is_a_gap_of_the_hunt(self):
        self.project.commands(singleton_driver_a="exec sleep 99", eventually_a="true")
        ran = self.project.hunt("1..3")
        self.assertEqual(ran.returncode, INCOMPLETE, ran.stdout)
        self.assertIn("met sometimes: singleton_driver_a exits with 0",
                      " ".join(ran.stdout.split()))
        self.project.commands(singleton_driver_a="true")
        self.assertEqual(self.project.hunt("1..3").returncode, 0)


class Surroundings(Case):
    def test_a_command_with_any_name_finds_its_template_below_opt(self):
        self.project.write("my tests/helper_data", "")
        self.project.commands("my tests", **{
            "singleton_driver_it's \"odd\"":
                'test -e helper_data && test -e "/opt/antithesis/test/v1/my tests/helper_data"'})
        self.project.scenario(template="my tests/")
        self.expect(self.project.run(), "pass")

    def test_the_folder_above_test_v1_is_opt_antithesis(self):
        self.project.write("root/resources/data", "")
        self.project.commands("root/test/v1/main", singleton_driver_a=(
            "test -e /opt/antithesis/resources/data && test -d /opt/antithesis/test/v1/main"))
        for template in ("root/test/v1", "root/test/v1/main"):
            self.project.scenario(template=template)
            self.expect(self.project.run(), "pass")

    def test_servers_have_the_names_of_their_roles(self):
        self.project.commands(singleton_driver_a=(
            "for name in db db0 db1 my-cache; do getent hosts $name | cut -d' ' -f1; done >&2\n"
            "exit 1"))
        self.project.scenario("""role { name: "db" count: 2 command: "sleep 1000" }
                                 role { name: "my-cache" command: "sleep 1000" }""" + SHORT)
        self.expect(self.project.run(), "violation", "singleton_driver_a",
                    "10.0.0.1 | 10.0.0.1 | 10.0.0.2 | 10.0.0.3")

    def test_commands_wait_for_setup_complete_of_the_entrypoint_and_get_its_variables(self):
        self.project.commands(singleton_driver_a='test "$DB" = db0 -a -z "$ANTITHESIS_STOP_FAULTS"')
        self.project.scenario(SERVER + SHORT + """
            role { name: "composer" client: true command: "sh entry.sh" env: "DB=db0" }""")
        self.project.write("entry.sh", """sleep 1
            echo '{"antithesis_setup": {"status": "complete"}}' >>$ANTITHESIS_OUTPUT_DIR/sdk.jsonl
            exec sleep 1000""")
        run = self.project.run()
        self.expect(run, "pass")
        self.assertAlmostEqual(run.executions[0].start["time_ns"], 1.1e9, delta=1e8)
        self.project.write("entry.sh", "exec sleep 1000")
        self.expect(self.project.run(), "violation", "ProgramRuns",
                    "neither recorded setup_complete")


class Refusals(Case):
    def refused(self, message):
        ran = self.project.start("run", "s.textproto")
        self.assertEqual((ran.returncode, ran.stdout), (4, ""), ran.stderr)
        self.assertIn(message, ran.stderr)

    def test_a_file_that_is_no_command_is_named_before_any_run(self):
        self.project.commands(serial_driver_a="true")
        for name, text, mode, message in [
            ("README.md", "", 0o644, "main/README.md is no test command"),
            ("Finally_a", "#!/bin/sh\n", 0o755, "main/Finally_a is no test command"),
            ("finally_a", "#!/bin/sh\n", 0o644, "chmod +x main/finally_a"),
            ("finally_a", "#!/bin/sh\r\n", 0o755, "has Windows line ends"),
            ("finally_a", "\ufeff#!/bin/sh\n", 0o755, "byte order mark"),
            ("finally_a", "true\n", 0o755, "does not say what runs it"),
        ]:
            with self.subTest(message):
                self.project.write(f"main/{name}", text, mode=mode)
                self.refused(message)
                (self.project.folder / "main" / name).unlink()

    def test_a_template_needs_a_folder_and_a_driver(self):
        self.refused("the folder main cannot be read")
        self.project.commands(first_a="true", eventually_a="true", finally_a="true")
        self.refused("the template main needs a parallel_driver_")

    def test_the_composer_is_one_client(self):
        self.project.commands(serial_driver_a="true")
        for fields in ("", "client: true count: 2"):
            self.project.scenario(SERVER + f'role {{ name: "composer" {fields} }}')
            self.refused("the role composer runs the test template")


@slow
class Example(Case):
    def setUp(self):
        super().setUp()
        self.require_redis()
        self.project.variables = self.variables

    @full
    def test_every_command_succeeds_in_some_run(self):
        ran = self.project.hunt("1..8", EXAMPLE)
        self.assertEqual(ran.returncode, 0, ran.stdout + ran.stderr)

    def test_a_run_repeats(self):
        ran = self.project.start("run", EXAMPLE, "--seed", "1", "--twice")
        self.assertEqual(ran.returncode, 0, ran.stdout + ran.stderr)
