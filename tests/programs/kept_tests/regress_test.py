"""`regress` and reproducers of users' programs."""

import shutil

from harness import PYTHON, full, quick, slow
from project import BANK, HUNT, RELEASED, ProjectTest

# A report in text would first shrink the run.
RECORD = ["run", "kv.textproto", "--seed", "1", "--json", "--record", "regs/a.repro"]


@slow
class Workflow(ProjectTest):
    def test_a_found_bug_is_kept_fixed_and_noticed_again_from_another_folder(self):
        self.keep("kv.textproto")
        regress = ["regress", "my project/regs", "--nearby", "4"]
        self.edit("server.py", "if sync:", "if True:")
        fixed = self.seedbed(0, *regress, cwd=self.place)
        self.assertIn("stays fixed", fixed)
        self.assertIn("with the recorded faults and with 4 nearby schedules", fixed)
        self.edit("server.py", "if True:", "if sync:")
        back = self.seedbed(1, *regress, cwd=self.place)
        self.assertIn("is back: violation Linearizable", back)

    def test_a_fix_that_makes_the_schedule_stale_passes_and_json_says_stale(self):
        self.seedbed(1, *RECORD)
        self.edit("server.py", "if sync:", "if True:")
        row = self.regress(0)
        self.assertEqual((row["ok"], row["outcome"], row["nearby_runs"]), (True, "stale", 2))
        self.assertIn("disk.unsynced_write", row["stale_lines"][0])
        self.assertFalse(row["scenario_changed"])

    def test_a_fix_in_the_scenario_runs_the_present_command(self):
        self.seedbed(1, *RECORD)
        self.edit("kv.textproto", "/data/log", "/data/log sync")
        self.assertTrue(self.regress(0)["scenario_changed"])
        self.assertIn("kv.textproto has changed", self.seedbed(1, "replay", "regs/a.repro"))

    @quick
    def test_paths_are_relative_to_the_reproducer(self):
        self.seedbed(1, *RECORD)
        row = self.regress(1, cwd=self.place)
        self.assertRegex(row["what"], "^is back: violation Linearizable")
        self.assertFalse(row["changed"])

    def test_a_fix_by_the_environment_is_a_change(self):
        self.seedbed(1, *RECORD)
        self.assertEqual(self.regress(0, SYNC="1")["nearby_runs"], 2)


@full
class Scenarios(ProjectTest):
    def test_the_changes_of_the_shrinker_and_the_explorer_are_not_the_users(self):
        for options in (["--shrink"], ["--explorer=dense"], ["--explorer=mutate", "--shrink"]):
            with self.subTest(options):
                self.switch(has_bug=True)
                reproducer = self.keep("bank.textproto", *options)
                self.edit("bank.textproto", "workload {", "# a comment\nworkload {")
                self.assertFalse(self.regress(1)["changed"])
                self.switch(has_bug=False)
                row = self.regress(0)
                self.assertEqual((row["changed"], row["scenario_changed"]), (True, False))
                reproducer.unlink()

    def test_the_options_of_the_recording_apply_to_the_present_scenario(self):
        self.edit("bank.textproto", "bank.py", "ids.py")
        options = ["--command", f"{PYTHON} 'my project/bank.py'", "--level", "supervised"]
        options += ["--set", "description=it's --set  here"]
        self.keep("my project/bank.textproto", *options, cwd=self.place)
        self.assertFalse(self.regress(1)["changed"])
        self.edit("bank.textproto", "operations: 12", "operations: 14")
        row = self.regress(1)
        self.assertTrue(row["scenario_changed"])
        self.assertRegex(row["what"], "^is back")

    def test_a_merge_records_the_scenario_and_its_options(self):
        options = ["--set", "workload.operations=14", "--store", "s"]
        self.seedbed(1, *HUNT, "bank.textproto", "--seeds", "4", *options)
        self.seedbed(1, "merge", "s", "--record", "regs")
        self.assertFalse(self.regress(1)["changed"])
        self.edit("bank.textproto", "end_ms: 3000", "end_ms: 3100")
        self.assertTrue(self.regress(1)["scenario_changed"])

    def test_faults_follow_their_roles_when_nodes_are_added(self):
        self.keep("bank.textproto", "--shrink")
        self.edit("bank.textproto", 'name: "bank"', 'name: "bank" count: 3')
        row = self.regress(1)
        self.assertEqual((row["scenario_changed"], row["nearby_runs"]), (True, 0))

    def test_a_scenario_that_is_gone_is_named(self):
        self.keep("bank.textproto")
        (self.folder / "bank.textproto").unlink()
        row = self.regress(1)
        self.assertRegex(row["what"], "^is back")
        self.assertIn("bank.textproto is gone", row["remark"])

    def test_an_unreachable_that_is_no_longer_reached_passes(self):
        self.edit("bank.textproto", "bank.py", "bank.py unreachable")
        self.assertIn("counts_twice", self.keep("bank.textproto").name)
        self.switch(has_bug=False)
        self.regress(0)


@slow
class Places(ProjectTest):
    def move_project(self):
        """Returns the earlier place, which then has a copy without the bug."""
        earlier, self.folder = self.folder, self.place / "clones/of/it"
        shutil.copytree(earlier, self.folder)
        (earlier / "switches.py").write_text("HAS_BUG = IS_EDITED = False")
        return earlier

    def test_every_verb_finds_the_programs_of_a_clone_from_anywhere(self):
        name = self.keep(self.folder / "bank.textproto", cwd="/").name
        earlier = self.move_project()
        kept = self.folder / "regs" / name
        self.assertNotIn(self.place.name, kept.read_text().split("# What goes")[1])
        self.assertIn("the same run", self.seedbed(1, "replay", kept, cwd=earlier))
        self.seedbed(0, "show", kept, cwd=earlier)
        self.assertIn("counts once", self.seedbed(0, "explain", kept, "--time", "1h", cwd="/"))
        small = self.folder / "regs/deeper/small.repro"
        small.parent.mkdir()
        self.seedbed(0, "shrink", kept, "--out", small, cwd=earlier)
        kept.unlink()
        self.assertFalse(self.regress(1, cwd=earlier)["changed"])

    def test_a_reproducer_that_is_copied_to_another_depth_finds_its_programs(self):
        found = self.keep("bank.textproto")
        deeper = self.folder / "regs/a/b"
        deeper.mkdir(parents=True)
        shutil.copy(found, self.place)
        found.rename(deeper / found.name)
        self.assertFalse(self.regress(1, cwd="/")["changed"])
        self.assertIn("the same run", self.seedbed(1, "replay", self.place / found.name))

    def test_directories_checkers_and_templates_move_with_the_project(self):
        self.write("files/limit.txt", "7")
        self.write("check/run.sh", """cat >&2; echo '{"findings": [], "checked": {"a": 1}}'""")
        self.write("app/serve.sh", "exec sleep 1000")
        for name, status in (("anytime_idle", 0), ("finally_check", 3)):
            self.write(f"tests/main/{name}", f"#!/bin/sh\nexit {status}\n")
            (self.folder / "tests/main" / name).chmod(0o755)
        self.write(
            "scenarios/all.textproto",
            """protocol: "servers" test_template: "../tests"
            role { name: "db" command: "sh serve.sh" directory: "../app"
                   file { path: "limit" template: "../files/limit.txt" } }
            checker { command: "sh run.sh" directory: "../check" }
            workload { operations: 4 } faults { end_ms: 1000 } limits { settle_ms: 0 }""",
        )
        name = self.keep("scenarios/all.textproto").name
        shutil.rmtree(self.move_project())
        self.seedbed(1, "replay", self.folder / "regs" / name, cwd="/")
        self.assertRegex(self.regress(1, cwd="/")["what"], "^is back: violation finally_check")
        self.edit("tests/main/finally_check", "exit 3", "exit 0")
        self.regress(0, cwd="/")

    def test_a_reproducer_of_an_earlier_release_works_from_its_folder_and_from_others(self):
        shutil.copy(RELEASED / "kv.repro", self.folder / "regs")
        for folder in (self.folder, "/"):
            self.assertRegex(self.regress(1, cwd=folder)["what"], "^is back: .* Linearizable")
        self.edit("server.py", "if sync:", "if True:")
        self.regress(0, cwd="/")


@full
class NoPass(ProjectTest):
    def setUp(self):
        super().setUp()
        self.keep("bank.textproto", "--shrink")
        self.switch(has_bug=False)

    def test_a_program_that_does_not_start_fails_and_is_not_called_back(self):
        self.edit("bank.py", "import sys", "import absent_module")
        self.assertRegex(self.regress(1)["what"], "^cannot run: .*absent_module")

    def test_an_invalid_scenario_is_bad_input(self):
        self.write("bank.textproto", BANK + "colour: 1")
        self.assertRegex(self.regress(4)["what"], "^cannot run: .*bank.textproto.*colour")

    def test_another_broken_check_fails_and_is_not_called_back(self):
        self.edit("bank.py", "operation.ok(", "node.always(False, 'new')\n    operation.ok(")
        self.assertRegex(self.regress(1)["what"], "^fails in another way: violation new")

    def test_a_client_that_does_nothing_is_inconclusive(self):
        self.edit("bank.py", "async def pay(turn):", "async def pay(turn):\n    return")
        row = self.regress(2)
        self.assertEqual((row["ok"], row["outcome"]), (False, "inconclusive"))

    def test_a_run_on_a_starved_machine_is_inconclusive(self):
        # No Python starts within a millisecond.
        self.write("bank.textproto", BANK + "limits { real_step_ms: 1 }")
        row = self.regress(2)
        self.assertIn("limits.real_step_ms", row["what"])
        self.assertEqual(row["nearby_runs"], 0)

    def test_an_assertion_that_is_gone_is_inconclusive(self):
        self.edit("bank.py", 'reply["count"] == 1, "each deposit counts once"', 'True, "other"')
        self.assertIn("each deposit counts once had nothing to judge", self.regress(2)["what"])


def kv_scenario(bug, dose):
    return f"""protocol: "servers"
    role {{ name: "kv" command: "{PYTHON} store.py {bug}" }}
    role {{ name: "user" client: true command: "{PYTHON} client.py" }}
    history {{ model: "register" }}
    workload {{ operations: 16 final_operations: 1 minimum_ok_percent: 20 }}
    faults {{ end_ms: 2000 dose {{ fault: "crash" odds_percent: 100 {dose}
                                  duration_ms {{ min: 100 max: 200 }} }} }}"""


def node_scenario(program, servers, fault, judge):
    return f"""command: "{PYTHON} {program}"
    role {{ name: "server" count: {servers} }} role {{ name: "user" client: true }} {judge}
    workload {{ operations: 16 final_operations: 1 minimum_ok_percent: 20 }}
    faults {{ end_ms: 3000 dose {{ fault: "{fault}" odds_percent: 100
                                  duration_ms {{ min: 300 max: 600 }} }} }}"""


@full
class Bugs(ProjectTest):
    """Each kept test is shrunk, so that it has no fault or operation to spare."""

    def survives_fix_and_notices_return(self, scenario, check):
        """Returns the JSON of the returned bug."""
        self.write("bug.textproto", scenario)
        self.keep("bug.textproto", "--shrink")
        self.switch(has_bug=False)
        self.assertEqual(self.regress(0, "--nearby", "8")["nearby_runs"], 8)
        self.switch(has_bug=True, is_edited=True)
        row = self.regress(1, "--record", "again")
        self.assertRegex(row["what"], f"^is back: violation {check}")
        self.assertTrue(row["changed"])
        replayed = self.seedbed(1, "replay", row["reproducer"], "--json")
        self.assertEqual(replayed["trace_hash"], replayed["recorded"]["trace_hash"])
        return row

    def test_a_write_without_a_sync(self):
        self.survives_fix_and_notices_return(kv_scenario("no_sync", ""), "Linearizable")

    def test_a_file_that_is_rewritten_in_place(self):
        dose = "at_disk_operation_percent: 100 max_disk_operation: 25"
        self.survives_fix_and_notices_return(kv_scenario("in_place", dose), "ProgramRuns")

    @slow
    def test_a_retry_that_counts_twice(self):
        row = self.survives_fix_and_notices_return(BANK, "each deposit counts once")
        self.assertGreater(row["nearby_runs"], 0, "the recorded schedule alone misses it")
        self.assertEqual(self.regress(1, "--record", "again"), row, "the schedules are the same")

    def test_ids_that_repeat_after_a_crash(self):
        checker = f'checker {{ command: "{PYTHON} ids.py check" }}'
        scenario = node_scenario("ids.py", 1, "crash", checker)
        self.survives_fix_and_notices_return(scenario, "ids differ")

    @slow
    def test_a_write_that_is_acknowledged_in_a_partition(self):
        scenario = node_scenario("replicas.py", 2, "partition", 'history { model: "register" }')
        self.survives_fix_and_notices_return(scenario, "Linearizable")
