"""The kit for servers: docs/reference/server_kit.md.

With SEEDBED_FULL=1, the correct servers get more seeds.
"""

import json
import re
import shutil
from pathlib import Path

from harness import IS_FULL_SUITE, REFUSED, SeedbedTest, full, quick, require, slow

HERE = Path(__file__).resolve().parent
SCALE = 20 if IS_FULL_SUITE else 1
SERVER = "/usr/bin/python3 -S toy_server.py {directory} {first}"
ADAPTER = "/usr/bin/python3 -S toy_adapter.py"
SHORT = "workload { operations: 80 } faults { end_ms: 5000 }"
CALM = """workload { operations: 30 } limits { progress_ms: 4000 }
          faults { end_ms: 1000 dose { fault: "crash" slots: 0 } }"""
RACES = CALM.replace("operations: 30", "operations: 30 keys: 1 at_once_percent: 90")
POWER_CUT = """workload { operations: 30 } limits { progress_ms: 8000 }
    faults { begin_ms: 1000 end_ms: 2000
             dose { fault: "power_loss" odds_percent: 100 duration_ms: 50 } }"""


class Case(SeedbedTest):
    def setUp(self):
        super().setUp()
        for file in "toy_server.py", "toy_adapter.py":
            shutil.copy(HERE / file, self.folder)

    def scenario(self, workload="register", bug="", variant="", role="", rest=SHORT):
        (self.folder / "server.textproto").write_text(f"""
            protocol: "servers"
            role {{ name: "toy" command: "{SERVER} {bug}" {role} }}
            options {{
              kit {{ adapter: "{ADAPTER} {variant}" workload: "{workload}" redelivery_ms: 2500 }}
            }}
            {rest}""")

    def run_once(self, *words, scenario="server.textproto", seed=1):
        return self.json_of("run", scenario, "--seed", str(seed), *words)

    def hunt(self, seeds, *words):
        return self.json_of("hunt", "server.textproto", "--seeds", str(seeds), "--fail-fast",
                            "--workers", "1", "--twice", "0", "--store", "none", *words)

    def expect_finding(self, check, *words):
        failures = self.hunt(40, *words)["failures"]
        self.assertTrue(failures)
        self.assertEqual(failures[0]["check"], check, failures[0])

    def expect_pass(self, seeds, *words):
        result = self.hunt(seeds * SCALE, *words)
        self.assertEqual((result["failures"], result["verdicts"]["pass"]), ([], seeds * SCALE))
        self.assertEqual(result["missing"], [])


@full
class Workloads(Case):
    def try_workload(self, workload, bug, check, variant="", role=""):
        self.scenario(workload, variant=variant, role=role)
        self.expect_pass(1)
        self.scenario(workload, bug, variant, role)
        self.expect_finding(check)

    def test_stale_reads_of_a_replica(self):
        self.try_workload("register", "stale_reads", "Linearizable", role="count: 2")

    @slow
    def test_a_cas_that_does_not_compare(self):
        self.scenario("register", "blind_cas", rest=CALM)
        self.expect_finding("Linearizable")

    def test_a_set_without_syncs(self):
        self.try_workload("set", "no_sync", "Linearizable")

    def test_a_queue_out_of_order(self):
        self.try_workload("queue", "last_first", "Linearizable")
        self.expect_pass(1, "--set", "history.model=unordered-queue")

    def test_a_queue_that_does_not_deliver_again(self):
        self.try_workload("at-least-once-queue", "forgets_deliveries", "JobQueue", "leases")

    def test_transactions_without_isolation(self):
        self.try_workload("transactions", "no_isolation", "Isolated")

    def test_appends_without_isolation_are_read_committed(self):
        self.try_workload("list-append", "no_isolation", "Isolated")
        self.expect_pass(1, "--set", "history.consistency=strong-read-committed")


@full
class BurstsAndOperators(Case):
    def test_only_a_burst_overloads_the_server(self):
        self.scenario("set", "sheds_load", rest=CALM)
        self.expect_pass(5, "--set", "workload.bursts=0", "--gaps", "warn")
        self.expect_finding("Linearizable")

    def test_only_an_operator_compacts(self):
        self.scenario("set", "compaction_drops", "operates", rest=CALM)
        self.expect_pass(5, "--set", "workload.operator_percent=0", "--gaps", "warn")
        self.expect_finding("Linearizable")

    def test_a_correct_server_passes_both_amid_faults(self):
        for workload, consistency in (
            ("register", ""), ("register", "sequential"), ("set", ""), ("log", ""),
            ("at-least-once-queue", ""), ("unique-ids", ""), ("transactions", ""),
            ("transactions", "serializable"), ("list-append", "snapshot-isolation"),
        ):
            with self.subTest(workload, consistency=consistency):
                variant = "leases" if workload == "at-least-once-queue" else "operates"
                history = f'history {{ consistency: "{consistency}" }}' if consistency else ""
                self.scenario(workload, variant=variant, role="count: 2", rest=SHORT + history)
                self.expect_pass(3, "--set", "workload.bursts=12", "--gaps", "warn")


@full
class PlantedBugs(Case):
    """Each bug shows in the run of one seed, which the correct server passes."""

    def expect_only_with(self, bug, workload, words, variant="", rest=CALM, seed=1):
        self.scenario(workload, variant=variant, rest=rest)
        result = self.run_once(seed=seed)
        self.assertEqual((result["verdict"], result["warnings"]), ("pass", []))
        self.scenario(workload, bug, variant, rest=rest)
        result = self.run_once(seed=seed)
        self.assertEqual(result["verdict"], "violation")
        self.assertIn(words, f"{result['check']}: {result['reason']}")

    def test_a_counter_that_loses_an_increment(self):
        self.expect_only_with("no_isolation", "counter", "the writes add up to", rest=RACES)

    @quick
    def test_a_bank_that_loses_a_transfer(self):
        self.expect_only_with("no_isolation", "bank", "Linearizable: read", rest=RACES)

    def test_a_lease_that_ends_early(self):
        self.expect_only_with("hasty", "lock", "Lease: two-holders", "no_tokens")

    def test_a_lock_of_two_connections(self):
        self.expect_only_with("shares_locks", "lock", "Lease: ", "sessions", RACES)

    def test_tokens_that_are_not_synced(self):
        self.expect_only_with("no_sync", "lock", "Lease: stale-token", "sessions", POWER_CUT)

    def test_ids_that_are_not_synced(self):
        self.expect_only_with("no_sync", "unique-ids", "UniqueIds: duplicate-id", rest=POWER_CUT)

    def test_a_log_that_is_not_synced(self):
        self.expect_only_with("no_sync", "log", "Feed: ", rest=POWER_CUT)

    def test_a_lease_that_never_ends(self):
        self.scenario("lock", "no_expiry", "never_unlocks", rest=CALM)
        self.assertIn("the lock stays taken", self.run_once()["output"])

    def test_writes_reach_a_leader_that_has_no_client_of_its_own(self):
        self.scenario("set", "all_lead", role="count: 2",
                      rest=CALM + 'role { name: "kit" count: 1 }')
        self.assertEqual(self.run_once()["check"], "Linearizable")


@full
class CorrectServers(Case):
    CASES = (("counter", "", "Linearizable"), ("bank", "", "Linearizable"), ("lock", "", "Lease"),
             ("lock", "sessions", "Lease"), ("unique-ids", "", "UniqueIds"), ("log", "", "Feed"))

    def test_a_hunt_passes_and_notices_its_controls(self):
        for workload, variant, check in self.CASES:
            with self.subTest(workload, variant=variant):
                self.scenario(workload, variant=variant, rest=SHORT + "expect { durable: true }")
                result = self.hunt(SCALE)
                self.assertEqual((result["verdicts"]["pass"], result["missing"]), (SCALE, []))
                controls = {one["control"]: one for one in result["controls"]}
                self.assertEqual(controls["rollback"]["check"], check)
                self.assertEqual(controls["outage"]["outcome"], "noticed")

    def test_ten_minutes_with_hundreds_of_unknown_outcomes_pass(self):
        rest = """workload { operations: 1000 } role { name: "kit" count: 5 }
            faults { end_ms: 600000 dose { fault: "pause" slots: 20 odds_percent: 100 } }"""
        for workload, variant, _ in self.CASES:
            with self.subTest(workload, variant=variant):
                self.scenario(workload, "unreliable", variant, rest=rest)
                result = self.run_once()
                self.assertEqual(result["verdict"], "pass")
                self.assertGreater(result["operations"]["info"], 200)


@full
class FinalReads(Case):
    def test_each_workload_notices_a_disk_that_is_wiped_after_the_last_turn(self):
        rest = """workload { operations: 20 think_ms: 20 }
            faults { begin_ms: 1000 end_ms: 1500 bounds { disks_lost: 1 }
                     dose { fault: "wiped_disk" odds_percent: 100 duration_ms: 50 } }"""
        for workload in ("register", "set", "queue", "at-least-once-queue", "transactions",
                         "list-append", "counter", "bank", "lock", "unique-ids", "log"):
            with self.subTest(workload):
                self.scenario(workload, variant="leases" * workload.startswith("at-"), rest=rest)
                result = self.run_once()
                self.assertNotEqual(result["verdict"], "pass")
                self.assertIn(result["check"], ("Linearizable", "JobQueue", "Isolated", "Lease",
                                                "UniqueIds", "Feed"))

    def test_an_exception_for_a_missing_key_is_quoted(self):
        for workload, answer in ("register", "return MISSING"), ("queue", "return EMPTY"):
            with self.subTest(workload):
                self.scenario(workload, variant="raises_for_missing_key", rest=CALM)
                result = self.run_once()
                self.assertEqual(result["check"], "every key can be read after the faults")
                self.assertIn("LookupError: 404 Not Found", result["output"])
                self.assertIn(answer, result["output"])

    def test_servers_that_never_answer_are_a_loss_of_liveness(self):
        self.scenario(rest=CALM)
        result = self.run_once("--set", "role[toy].command=sleep 1000")
        self.assertEqual((result["verdict"], result["check"]), ("liveness", "Progress"))
        self.assertIn("ConnectionRefusedError", json.dumps(result))

    def test_an_address_without_a_server_is_avoided(self):
        self.scenario(role="count: 2", rest=CALM)
        command = f"sh -c 'test {{number}} = 1 && exec {SERVER}; exit 0'"
        result = self.run_once("--set", f"role[toy].command={command}")
        self.assertEqual(result["verdict"], "pass")
        self.assertGreater(result["operations"]["ok"], 25)


@slow
class Adapters(Case):
    def test_the_report_names_the_mistake(self):
        for variant, words in (
            ("returns_none", "answered read with <None>, but must return a value or MISSING"),
            ("returns_empty_text", "return MISSING"),
            ("forgets_to_return", "answered write with <None>, but must return OK"),
            ("misspells", "AttributeError"),
            ("exits", "exited with status 3 in write"),
            ("lacks_write", "lacks write, which the workload register needs"),
            ("never_serves", "exited with status 0 before it served"),
            ("omits_writes", "transact"),
        ):
            with self.subTest(variant):
                workload = "transactions" if variant == "omits_writes" else "register"
                self.scenario(workload, variant=variant, rest=CALM)
                result = self.run_once()
                self.assertEqual(result["verdict"], "violation")
                self.assertIn(words, result["output"])

    def test_the_report_names_a_wrong_number_or_entry(self):
        for workload, variant, words in (
            ("counter", "garbles", "answered count with =many, which is no integer"),
            ("bank", "garbles", "gave 3 balances for 4 accounts"),
            ("lock", "garbles", "with <True>, but must return a value or OK or LOCK_BUSY"),
            ("lock", "lacks_lock", "lacks lease or lock"),
            ("unique-ids", "garbles", "answered generate with ok, but must return a value"),
            ("log", "garbles", "an offset looks like 7"),
            ("log", "omits_offsets", "each entry must have an offset and a value"),
        ):
            with self.subTest(words):
                self.scenario(workload, variant=variant, rest=CALM)
                self.assertIn(words, self.run_once()["output"])

    def test_a_missing_program_is_named(self):
        self.scenario(rest=CALM)
        result = self.run_once("--set", "options.kit.adapter=./absent")
        self.assertIn("./absent cannot be started", result["output"])

    def test_a_write_that_is_wrongly_called_failed_is_a_violation(self):
        self.scenario(variant="calls_it_failed", rest=CALM)
        self.expect_finding("Linearizable", "--set", "workload.keys=1")

    def test_refused_writes_are_a_gap(self):
        self.scenario(variant="refuses_writes", rest=CALM)
        self.assertIn("read-only replica", str(self.run_once()["warnings"]))

    def test_a_stuck_adapter_is_restarted(self):
        self.scenario(variant="freezes", rest=CALM)
        ran = self.start("run", "server.textproto", "--seed", "1", "--set",
                         "options.show_stderr=true", "--set", "options.kit.timeout_ms=100")
        self.assertEqual(ran.returncode, 0, ran.stdout)
        self.assertIn("so the adapter was restarted", ran.stderr)

    def test_methods_may_be_async(self):
        self.scenario(variant="async", rest=CALM)
        result = self.run_once()
        self.assertEqual((result["verdict"], result["warnings"]), ("pass", []))


@full
class Loading(Case):
    def recorded(self, *words, scenario="server.textproto"):
        """The scenario as a reproducer has it, without line breaks."""
        self.start("run", scenario, "--seed", "1", "--record", "run.repro",
                   "--set", "workload.operations=4", "--set", "faults.end_ms=600", *words)
        return " ".join((self.folder / "run.repro").read_text().split())

    def test_a_reproducer_replays_without_the_file(self):
        self.scenario(bug="blind_cas", rest=CALM)
        self.start("run", "server.textproto", "--seed", "1", "--record", "run.repro",
                   "--set", "workload.bursts=0")
        (self.folder / "server.textproto").unlink()
        self.assertEqual(self.json_of("replay", "run.repro")["check"], "Linearizable")

    def test_the_faults_follow_the_role(self):
        self.scenario(rest="")
        self.assertNotIn("isolate_leader", self.recorded())
        self.scenario(role='count: 2 leader: "true" ready: "true"', rest="")
        text = self.recorded()
        self.assertIn("isolate_leader", text)
        self.assertIn("durable_first_start: true", text)
        self.assertNotIn("isolate_leader", self.recorded("--set", "role[toy].count=1"))

    @quick
    def test_own_fields_win(self):
        self.scenario(role='ready: "true"', rest="""
            role { name: "kit" count: 1 } history { consistency: "sequential" }
            limits { progress_ms: 7000 } faults { dose { fault: "pause" } }""")
        file = self.folder / "server.textproto"
        data = "data { durable_first_start: false }"
        file.write_text(file.read_text().replace("kit {", data + " kit {"))
        text = self.recorded("--set", "options.kit.workload=set")
        for words in ("workload=set", "patience_ms=7000", "count: 1 client: true", "sequential",
                      "durable_first_start: false"):
            self.assertIn(words, text)
        self.assertNotIn("power_loss", text)

    def test_json_and_compose_have_the_same_defaults(self):
        (self.folder / "server.json").write_text(json.dumps({
            "protocol": "servers", "role": {"name": "toy", "command": SERVER},
            "options": {"kit": {"adapter": ADAPTER}}, "defaults": "faults"}))
        (self.folder / "compose.yaml").write_text(json.dumps({
            "services": {"toy": {"image": "toy", "x-seedbed": {"command": SERVER}}},
            "x-seedbed": {"options": {"kit": {"adapter": ADAPTER}}}}))
        for scenario in "server.json", "compose.yaml":
            with self.subTest(scenario):
                text = self.recorded("--set", "options.kit.workload=queue", scenario=scenario)
                self.assertIn("power_loss", text)
                self.assertIn('model: "queue"', text)

    def test_mistakes_are_refused(self):
        other = 'role { name: "other" command: "true" }'
        for rest, setting, message in (
            ("", "options.kit.workload=sets", "did you mean 'set'"),
            ("", "options.kit.adapter=", "name the adapter's command"),
            ("", "options.kit.role=tox", "did you mean 'toy'"),
            ("", "options.kit.timeout_ms=0", "timeout_ms is outside"),
            ("", "options.kit.adaptor=x", "--set: unknown field 'adaptor'"),
            ("", "workload.final_operations=0", "the final reads need"),
            ('history { consistency: "sequential" }', "options.kit.workload=unique-ids",
             "does not apply to the model unique-ids"),
            (other, "options.kit.workload=set", "one of toy, other"),
            ('role { name: "kit" command: "true" }', "workload.keys=1", "leave its command out"),
            ('draw { field: "options.kit.workload" value: "set" }', "workload.keys=1",
             "only the file and --set"),
        ):
            with self.subTest(message):
                self.scenario(rest=rest)
                ran = self.start("run", "server.textproto", "--set", setting)
                self.assertEqual(ran.returncode, REFUSED)
                self.assertIn(message, ran.stderr)


@full
class Templates(Case):
    def try_template(self, language, source, build):
        require(build.split()[0])
        advice = self.start("init", "--template", "server", "--lang", language)
        self.assertIn("seedbed hunt server.textproto", advice.stdout, advice.stderr)
        if language == "python":  # a wrapper on the PATH would only cost time
            file = self.folder / "server.textproto"
            file.write_text(file.read_text().replace("python3", "/usr/bin/python3 -S"))
        self.call("sh", "-c", build)
        self.expect_finding("Linearizable")
        file, true = self.folder / source, "True" if language == "python" else "true"
        file.write_text(re.sub(r"[Ff]alse(?=.* the bug)", true, file.read_text()))
        self.call("sh", "-c", build)
        self.expect_pass(1)

    def test_python(self):
        self.try_template("python", "server.py", "true")

    def test_go(self):
        self.try_template("go", "server/server.go", "go build -o build/ ./...")

    def test_java(self):
        self.try_template("java", "Server.java", "javac -d build *.java")
