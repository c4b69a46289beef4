"""A pass has tested something: each gap is reported, can be declared, and has a remedy that works.

project/ has a register whose server acknowledges writes without a sync.
"""

import json
import pathlib
import shutil
import textwrap

from harness import (
    FOUND,
    INCOMPLETE,
    INCONCLUSIVE,
    PASS,
    PYTHON,
    REFUSED,
    SeedbedTest,
    full,
    quick,
    slow,
)

HERE = pathlib.Path(__file__).parent
EXPLORERS = ("uniform", "dense", "pct", "crash-points", "mutate", "auto")
SYNCED = f"role[kv].command={PYTHON} server.py /data/log sync"
JUDGE = """role { name: "judge" client: true command: "sh judge.sh" }
           limits { progress_ms: 2000 settle_ms: 0 } """
ALWAYS = '{"type": "assert", "kind": "always", "name": "runs", "holds": true}'


def client(mistake):
    return f"role[user].command={PYTHON} client.py {mistake}"


def one_fault(name):
    return (
        f"disk {{ lose_unsynced_percent: 100 }} faults {{ begin_ms: 1000 end_ms: 2000 "
        f"bounds {{ disks_lost: 1 }} "
        f"dose {{ fault: '{name}' odds_percent: 100 duration_ms {{ min: 100 max: 100 }} }} }}"
    )


class Case(SeedbedTest):
    def setUp(self):
        super().setUp()
        shutil.copytree(HERE / "project", self.folder, dirs_exist_ok=True)
        self.write("judge.sh", f"echo '{ALWAYS}' >>\"$SEEDBED_RECORDS\"\n")

    def hunt(self, code, name, *sets, seeds=2, explorer="uniform", store="none"):
        return self.seedbed(code, "hunt", f"{name}.textproto", "--workers", "1", "--store", store,
                            "--seeds", str(seeds), "--explorer", explorer, "--twice", "0", "--json",
                            sets=sets)

    def gap(self, name, *sets, **options):
        (sentence,) = self.hunt(INCOMPLETE, name, *sets, **options)["missing"]
        return sentence

    def run_once(self, name, *sets, code=PASS):
        return self.seedbed(code, "run", f"{name}.textproto", "--seed", "1", "--json",
                            sets=(*sets, "options.show_stderr=true"))

    def write_server(self, script, fault="crash", fields="", more=""):
        """The scenario s has a shell script as its only server, which starts twice."""
        self.write("s.sh", script)
        self.write(
            "s.textproto",
            f"""protocol: "servers" {JUDGE} {one_fault(fault)} {more}
            role {{ name: "s" command: "sh s.sh" {fields} }}""",
        )

    def run_server(self, *arguments, **options):
        self.write_server(*arguments, **options)
        return self.run_once("s")


@full
class Work(Case):
    def test_an_operation_that_never_succeeds_is_a_gap_with_its_error(self):
        for mistake, kind, error in (
            ("writes_raise", "write", "ValueError: invalid literal"),
            ("writes_refused", "write", "HTTP 401"),
            ("reads_raise", "read", "KeyError: 'vaule'"),
        ):
            with self.subTest(mistake):
                sentence = self.gap("kv", client(mistake))
                self.assertIn(f"no `{kind}` ended ok", sentence)
                self.assertIn(error, sentence)

    def test_a_run_warns_in_its_text_its_json_and_its_trace(self):
        text = self.seedbed(PASS, "run", "kv.textproto", "--seed", "1", "--trace", "t.seedtrace",
                            sets=[client("writes_refused")])
        self.assertIn("Warning: no `write` ended ok", text)
        self.assertIn("Warning: no `write` ended ok", self.seedbed(PASS, "check", "t.seedtrace"))
        self.assertIn("HTTP 401", self.run_once("kv", client("writes_refused"))["warnings"][0])
        self.assertEqual(self.run_once("kv", SYNCED)["warnings"], [])

    def test_a_gap_is_kept_in_the_store_and_shown_by_explorers_and_crash_points(self):
        first = self.gap("kv", client("writes_refused"), store="s.sqlite")
        self.assertEqual(self.gap("kv", client("writes_refused"), store="s.sqlite"), first)
        for explorer in ("dense", "pct"):
            self.assertIn("no `write`", self.gap("kv", client("writes_refused"), explorer=explorer))
        points = self.seedbed(INCOMPLETE, "hunt", "kv.textproto", "--crash-points", "--json",
                              sets=[client("writes_refused")])
        self.assertIn("no `write`", points["missing"][0])

    @quick
    def test_transactions_that_only_read_do_not_vouch_for_those_that_write(self):
        self.write(
            "client.py",
            """
            import seedbed_client as sim
            for turn in sim.turns():
                sim.invoke("txn", [["r", "x", None]]).ok()
                sim.invoke("txn", [["w", "x", turn.unique]]).fail("read-only")
                sim.always(True, "runs")""",
        )
        self.write("s.textproto", (self.folder / "no_check.textproto").read_text())
        sentence = self.gap("s", "expect.gap=no_contact", seeds=1)
        self.assertIn("no `txn that writes` ended ok", sentence)

    def test_a_client_that_gives_up_is_a_gap(self):
        sentence = self.gap("kv", SYNCED, client("gives_up"), seeds=4)
        self.assertIn("a client of the role user left before its final turns", sentence)

    def test_a_client_may_leave_after_its_work_in_a_final_turn_but_not_before(self):
        loop = """
            import seedbed_client as sim
            for turn in sim.turns():
                if turn.final and {early}: break
                sim.invoke("read", key="x").ok(None)
                if turn.final: break"""
        self.write("client.py", loop.format(early=False))
        alone = "expect.gap=no_contact"
        self.assertEqual(self.run_once("kv", alone)["warnings"], [])
        self.assertEqual(
            self.run_once("kv", alone, "faults.dose[client_crash].odds_percent=100")["warnings"], []
        )
        self.write("client.py", loop.format(early=True))
        self.assertIn("left before its final turns", self.run_once("kv")["warnings"][0])

    def test_a_declared_gap_is_none_and_excuses_no_other(self):
        self.hunt(PASS, "kv", client("writes_refused"), "expect.gap=never_ok:write", seeds=1)
        self.hunt(PASS, "kv", SYNCED, client("gives_up"), "expect.gap=client_left", seeds=4)
        self.gap("kv", client("writes_refused"), "expect.gap=never_ok:read", seeds=1)
        self.hunt(REFUSED, "kv", "expect.gap=never_okay")
        self.assertIn("did you mean 'never_ok'", self.log)

    def test_a_scenario_without_a_check_is_inconclusive_with_every_explorer(self):
        for explorer in EXPLORERS:
            with self.subTest(explorer):
                found = self.hunt(
                    INCONCLUSIVE, "no_check", "workload.operations=6", explorer=explorer
                )
                self.assertIn("nothing judged this run", json.dumps(found))


@slow
class Faults(Case):
    def test_a_set_up_that_swallows_the_faults_is_named(self):
        sentence = self.gap("slow_setup")
        self.assertIn("no crash fired in 2 runs: 4 were due during the set-up", sentence)
        self.assertIn("after_setup", sentence)
        self.assertIn("due during the set-up", self.run_once("slow_setup")["warnings"][0])

    def test_a_rate_that_fires_does_not_hide_that(self):
        self.assertIn("no crash fired", self.gap("slow_setup", "network.duplicate_permille=500"))

    def test_faults_that_strike_nothing_are_a_gap_in_the_shortest_hunt(self):
        never = (
            "faults.dose[crash].at_disk_operation_percent=100",
            "faults.dose[crash].max_disk_operation=1000000",
        )
        self.assertIn("has faults, and none fired", self.gap("kv", *never, seeds=1))
        self.hunt(PASS, "kv", *never, "expect.gap=no_fault", seeds=1)

    def test_a_scenario_without_faults_has_no_such_gap(self):
        self.hunt(PASS, "kv", "faults.dose[crash].slots=0", seeds=1)


@slow
class OutsideData(Case):
    def test_a_file_in_the_working_directory_is_named(self):
        sentence = self.gap("outside_data")
        self.assertIn("the role kv wrote the file log outside of the simulated disk", sentence)
        self.assertIn("data_path", sentence)
        self.hunt(PASS, "outside_data", "expect.gap=outside_data:log", seeds=1)

    def test_data_is_noticed_however_it_is_written_and_read(self):
        maps = (
            f"{PYTHON} -c \"import mmap; f = open('m', 'ab+'); f.write(b'x'); f.flush(); "
            'mmap.mmap(f.fileno(), 0)[0]"'
        )
        sqlite = (
            f"{PYTHON} -c \"import sqlite3; c = sqlite3.connect('a.db'); "
            "c.execute('create table if not exists t(x)')\""
        )
        for script, file in (
            ("cat /tmp/gap/a; mkdir -p /tmp/gap; echo 1 >>/tmp/gap/a", "/tmp/gap/a"),
            ("cat clock; echo 1 >new; mv new clock", "clock"),
            (maps, "m"),
            (sqlite, "a.db"),
        ):
            with self.subTest(file):
                (warning,) = self.run_server(script + "; sleep 99")["warnings"]
                self.assertIn(f"wrote the file {file} outside", warning)

    def test_a_shared_path_is_outside_too(self):
        self.write("host/keep", "")
        script = "cat host/f; echo 1 >host/new; mv host/new host/f; sleep 99"
        self.write_server(script, more="options { supervision { shared_path: 'host' } }")
        self.assertIn("host/f", self.gap("s", seeds=1))

    def test_locks_logs_caches_and_what_the_set_up_wrote_are_no_data(self):
        script = """
            for f in app.lock app.pid LOCK; do cat $f; echo held >$f; done
            cat running; echo $$ >running
            echo line >>app.log
            echo a >fresh; cat fresh
            cat made .cache/x; mkdir -p .cache; echo 1 >.cache/x
            sleep 99"""
        result = self.run_server(script, fields="setup: \"sh -c 'echo 1 >made'\"")
        self.assertEqual((result["faults"]["crash"], result["warnings"]), (1, []))

    def test_a_kill_is_no_power_cut(self):
        self.assertEqual(self.run_server("cat f; echo 1 >>f; sleep 99", "kill")["warnings"], [])


@slow
class DataPaths(Case):
    def seen(self, script, path, fault="crash"):
        """What the script prints with the prefix "sees", at each of its starts."""
        result = self.run_server(
            textwrap.dedent(script) + "\nsleep 99", fault, f"data_path: '{path}'"
        )
        self.assertEqual(result["warnings"], [])
        return [
            line.split("sees", 1)[1].strip() for line in self.log.splitlines() if "sees" in line
        ]

    def test_the_missing_sync_shows_once_the_working_directory_is_on_the_disk(self):
        here = "role[kv].data_path=."
        self.hunt(FOUND, "outside_data", here)
        self.hunt(PASS, "outside_data", here, f"role[kv].command={PYTHON} server.py log sync")
        self.assertFalse((self.folder / "log").exists())

    def test_a_folder_that_the_host_lacks_is_created_on_the_disk(self):
        script = """
            cd /var/lib/seedbed-test/n1; echo sees $(cat kept lost 2>/dev/null)
            echo kept >kept; sync; echo lost >lost"""
        self.assertEqual(self.seen(script, "/var/lib/seedbed-test/{name}"), ["", "kept"])

    def test_changes_to_files_of_the_host_last_only_if_they_are_synced(self):
        script = """
            cd state; echo sees $(ls . deep) $(cat a)
            test -e b || exec sleep 99
            echo more >>a; rm b; mv deep/c deep/d; chmod 600 e; echo new >deep/f; {sync}"""
        before = ".: a b deep e deep: c old"
        for sync, fault, after in (
            ("", "crash", before),
            ("sync a deep/f deep", "crash", ".: a deep e deep: d f old more"),
            ("", "kill", ".: a deep e deep: d f old more"),
            ("sync", "wiped_disk", before),
        ):
            with self.subTest(f"{sync} {fault}"):
                for name in ("a", "b", "e", "deep/c"):
                    self.write(f"state/{name}", "old\n")
                self.assertEqual(self.seen(script.format(sync=sync), ".", fault), [before, after])
                self.assertEqual((self.folder / "state/a").read_text(), "old\n")
                self.assertTrue((self.folder / "state/b").exists())

    def test_what_is_no_folder_is_refused(self):
        for path in ("/", "/proc/self"):
            self.hunt(REFUSED, "kv", f"role[kv].data_path={path}")
            self.assertIn("name a folder", self.log)
        result = self.run_once("kv", "role[kv].data_path=server.py", code=FOUND)
        self.assertIn("a data_path names a folder", result["reason"])


@slow
class AfterSetup(Case):
    AFTER = ("faults.after_setup=true", "workload.operations=60")

    def test_faults_and_turns_count_from_the_end_of_the_set_up(self):
        result = self.run_once("slow_setup", *self.AFTER, SYNCED, "role[kv].setup=sleep 60")
        times = [float(line.split()[0]) for line in self.log.splitlines() if "crash begins" in line]
        self.assertTrue(times and all(60.5 <= time <= 65.2 for time in times), times)
        self.assertGreater(result["operations"]["ok"], 30)
        self.assertEqual(result["warnings"], [])

    @full
    def test_every_explorer_finds_the_missing_sync_behind_a_long_set_up(self):
        for explorer in EXPLORERS:
            with self.subTest(explorer):
                self.seedbed(FOUND, "hunt", "slow_setup.textproto", "--explorer", explorer,
                             "--seeds", "40", "--fail-fast", "--workers", "1", "--store", "none",
                             sets=self.AFTER)

    def test_a_reproducer_keeps_its_faults_when_the_set_up_gets_longer(self):
        self.seedbed(FOUND, "hunt", "slow_setup.textproto", "--seeds", "8", "--fail-fast",
                     "--workers", "1", "--store", "none", "--record", "found", sets=self.AFTER)
        path = min((self.folder / "found").iterdir())
        self.assertIn("sleep 4.9", path.read_text())
        path.write_text(path.read_text().replace("sleep 4.9", "sleep 24.9"))
        self.assertIn("crash", self.seedbed(FOUND, "replay", str(path)))

    def test_the_set_up_has_a_limit_of_its_own(self):
        result = self.run_once("slow_setup", *self.AFTER, "limits.setup_ms=3000", code=FOUND)
        self.assertIn("limits.setup_ms = 3000", json.dumps(result))


@slow
class Roles(Case):
    NODE = """
        import os
        from seedbed import Node
        node = Node()
        node.on("echo")(lambda request: {{"echo": request["echo"]}})
        async def main():
            {main}
        node.on_turn(lambda turn: node.always(True, "runs"))
        node.run(main)"""

    def write_node(self, main, scenario):
        shutil.copy(HERE.parents[2] / "nodes/python/seedbed.py", self.folder)
        self.write("node.py", self.NODE.format(main=main))
        self.write("s.textproto", f"command: '{PYTHON} node.py' {scenario}")

    def test_the_name_of_a_role_resolves(self):
        self.run_once("role_name")
        self.write(
            "judge.sh", "getent hosts db db1 n1 >&2\n" + (self.folder / "judge.sh").read_text()
        )
        self.write(
            "s.textproto",
            f"""protocol: "servers" {JUDGE}
            role {{ name: "db" count: 2 command: "sleep 99" }}
            role {{ name: "n" command: "true" }}""",
        )
        self.run_once("s")
        self.assertEqual(
            [line.split()[2:] for line in self.log.splitlines() if "10.0.0" in line][:3],
            [["10.0.0.1", "db"], ["10.0.0.2", "db1"], ["10.0.0.1", "n1"]],
        )

    def test_a_node_on_stdin_has_variables_at_every_level(self):
        self.write_node(
            'node.always(os.environ["WHO"] == node.id + "!", "has its variable")',
            "role { name: 'a' count: 2 env: 'WHO={name}!' }",
        )
        for level in ("AUTO", "SUPERVISED", "UNMODIFIED"):
            self.run_once("s", f"options.supervision.level={level}")
        self.run_once("s", "role[a].env=WHO=other", code=FOUND)

    def test_a_node_on_stdin_has_files_and_a_set_up(self):
        main = (
            'node.always(node.role == "c" or '
            'open("/data/a").read() + open("b").read() == node.id * 2, "is set up")'
        )
        role = """role { name: 'a' count: 2 file { path: 'a' text: '{name}' }
                         setup: 'cp /data/a b' setup: 'sleep 30' }"""
        faults = one_fault("crash").replace("faults {", "faults { after_setup: true")
        for clients in (
            "role { name: 'c' client: true }",
            "workload { kind: 'echo' operations: 9 }",
        ):
            self.write_node(main, f"{role} {clients} {faults}")
            for discards in ("false", "true"):
                with self.subTest(f"{clients} {discards}"):
                    result = self.run_once(
                        "s",
                        "role[a].setup=cp /data/a b",
                        f"options.supervision.crash_discards_files={discards}",
                    )
                    self.assertEqual((result["faults"]["crash"], result["warnings"]), (1, []))
            self.assertGreater(self.run_once("s")["simulated_ns"], 32e9)
        self.assertFalse((self.folder / "b").exists())
        self.assertIn(
            "exited with status 1", self.run_once("s", "role[a].setup=false", code=FOUND)["reason"]
        )
        self.run_once("s", "options.supervision.level=UNMODIFIED", code=REFUSED)
        self.assertIn("only under the supervisor", self.log)

    def test_a_node_on_stdin_is_warned_of_data_in_its_private_files(self):
        main = (
            'f = open("state", "a+"); f.seek(0); f.read(); f.write("x"); f.close(); '
            'node.always(True, "starts")'
        )
        self.write_node(main, "role { name: 'a' } " + one_fault("crash"))
        (warning,) = self.run_once("s", "options.supervision.level=SUPERVISED")["warnings"]
        self.assertIn("wrote the file state outside", warning)
        self.assertIn("the service `disk`", warning)
