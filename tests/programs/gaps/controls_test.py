"""A hunt of programs begins with a calm run, and earns its pass by two controls.

keys/ has a server with many keys, and a client that can make the mistakes of users.
"""

import contextlib
import shutil
import sqlite3

from gaps_test import HERE, Case
from harness import FOUND, INCOMPLETE, PASS, PYTHON, full, quick, slow

HISTORY = 'history { model: "register" }'
CRASHES = 'dose { fault: "crash" odds_percent: 100 duration_ms { min: 100 max: 300 } }'


def outcomes(hunt):
    return {entry["control"]: entry["outcome"] for entry in hunt["controls"]}


def control(hunt, name):
    (entry,) = (entry for entry in hunt["controls"] if entry["control"] == name)
    return entry


class KeysCase(Case):
    def setUp(self):
        super().setUp()
        shutil.copytree(HERE / "keys", self.folder, dirs_exist_ok=True)

    def scenario(self, manners="", server="sync", more=HISTORY, dose=CRASHES, role="", name="s"):
        self.write(
            f"{name}.textproto",
            f"""protocol: "servers"
            role {{ name: "kv" command: "{PYTHON} server.py {server}" {role} }}
            role {{ name: "user" client: true command: "{PYTHON} client.py {manners}" }}
            workload {{ operations: 20 final_operations: 1 minimum_ok_percent: 20 }}
            faults {{ after_setup: true end_ms: 3000 {dose} }}
            {more}""",
        )

    def gap_of(self, kind, **options):
        gaps = self.hunt(INCOMPLETE, "s", **{"seeds": 1, **options})["gap_details"]
        (gap,) = (gap for gap in gaps if gap["kind"] == kind)
        return gap

    def text(self, code, *words):
        words = words or ("hunt", "s.textproto", "--seeds", "1", "--store", "none")
        return self.one_line(code, *words)


@slow
class Rollback(KeysCase):
    @quick
    def test_a_sound_test_passes_and_names_the_check_that_noticed(self):
        self.scenario()
        hunt = self.hunt(PASS, "s")
        self.assertEqual(
            outcomes(hunt), {"calm": "passed", "rollback": "noticed", "outage": "noticed"}
        )
        self.assertEqual([entry["runs"] for entry in hunt["controls"]], [1, 1, 1])
        self.assertEqual((hunt["runs"], hunt["verdicts"]["pass"]), (2, 2))
        self.assertEqual(hunt["faults"], {"crash": 2})
        self.assertIn("`Linearizable` noticed the loss of acknowledged writes", self.text(PASS))

    def test_a_missing_key_that_raises_is_a_gap_with_its_error(self):
        self.scenario("missing_raises")
        gap = self.gap_of("unnoticed_rollback")
        self.assertRegex(gap["cause"], "threw away [0-9]+ acknowledged writes.*no check noticed")
        self.assertIn("ended unknown", gap["cause"])
        self.assertIn("404 Not Found", gap["output"])


@full
class Mistakes(KeysCase):
    def test_a_missing_key_that_raises_is_a_gap_also_if_the_server_loses_writes(self):
        self.scenario("missing_raises", server="")
        words = ("hunt", "s.textproto", "--seeds", "2", "--store", "none")
        self.assertIn("404 Not Found", self.text(INCOMPLETE, *words))

    def test_a_client_that_never_reads(self):
        self.scenario("no_reads")
        kinds = [gap["kind"] for gap in self.hunt(INCOMPLETE, "s", seeds=1)["gap_details"]]
        self.assertEqual(kinds, ["never_read"])

    def test_a_client_that_reads_each_key_only_at_once(self):
        self.scenario("reads_at_once")
        self.assertIn("No write was read after", self.gap_of("unnoticed_rollback")["cause"])

    def test_operations_that_only_a_weak_assertion_sees(self):
        self.scenario("asserts_no_foreign", more="")
        self.assertIn("no model or checker saw", self.gap_of("unnoticed_rollback")["cause"])

    def test_a_client_that_records_what_it_expects(self):
        self.scenario("echoes")
        self.assertIn("accepted the results", self.gap_of("unnoticed_rollback")["cause"])

    def test_a_client_that_falls_back_to_its_own_copy(self):
        self.scenario("falls_back", dose='dose { fault: "pause" odds_percent: 100 }')
        self.assertIn("could reach no server", self.gap_of("unnoticed_outage")["cause"])

    def test_seedbed_test_fails_by_a_control_unless_gaps_are_warnings(self):
        self.scenario("echoes")
        words = ("test", "s.textproto", "--seeds", "1", "--twice", "0", "--json")
        (gap,) = self.seedbed(INCOMPLETE, *words, "--gaps", "warn-coverage")["gap_details"]
        self.assertEqual(gap["kind"], "unnoticed_rollback")
        (warning,) = self.seedbed(PASS, *words, "--gaps", "warn")["warnings"]
        self.assertIn("no check noticed", warning)


@full
class Claims(KeysCase):
    def rollback(self):
        return control(self.hunt(PASS, "s", seeds=1), "rollback")

    def test_an_assertion_can_notice(self):
        self.scenario("asserts_survival", more="")
        self.assertEqual(self.rollback()["check"], "writes survive")

    def test_a_client_that_exits_does_not_count_and_is_no_gap(self):
        self.scenario("plain_assert asserts_no_foreign", more="")
        self.assertEqual(self.rollback()["outcome"], "undecided")

    def test_a_cache_claims_nothing(self):
        self.scenario("asserts_no_foreign", server="memory", more="")
        self.assertIn("not tested the loss of acknowledged writes, since the se", self.text(PASS))

    def test_operations_that_no_model_knows_claim_nothing(self):
        self.scenario("moves asserts_no_foreign", more="")
        self.assertIn("record no writes", self.rollback()["summary"])

    def test_faults_that_lose_no_data_claim_nothing(self):
        self.scenario("echoes", dose='dose { fault: "pause" odds_percent: 100 }')
        self.assertEqual((self.rollback()["outcome"], self.rollback()["runs"]), ("not_claimed", 0))

    def test_a_documented_loss_claims_nothing(self):
        loss = 'options { lost_writes { fault: "crash" before_ms: 60000 source: "a test" } }'
        self.scenario("echoes", more=HISTORY + loss)
        self.assertIn("documented loss", self.rollback()["summary"])

    def test_both_controls_can_be_declared(self):
        declared = 'expect { gap: "unnoticed_rollback" gap: "unnoticed_outage" }'
        self.scenario("echoes falls_back", more=HISTORY + declared)
        self.assertEqual(
            outcomes(self.hunt(PASS, "s", seeds=1)),
            {"calm": "passed", "rollback": "declared", "outage": "declared"},
        )

    def test_controls_continue_a_snapshot_of_the_set_up(self):
        self.scenario(role='ready: "true"')
        self.assertEqual(self.rollback()["check"], "Linearizable")


@slow
class Doubts(KeysCase):
    CHECKER = f'checker {{ command: "{PYTHON} checker.py" }}'
    PAUSES = 'dose { fault: "pause" odds_percent: 100 }'

    def doubts(self, *sets):
        return " ".join(self.hunt(PASS, "s", *sets, seeds=1)["evidence"][0]["doubts"])

    def write_checker(self, field):
        self.write(
            "checker.py",
            f"""import json, sys
            reads = [o for o in json.load(sys.stdin)["history"] if o["f"] == "read"]
            wrong = [o for o in reads if o["outcome"] == "ok" and o["{field}"] != o["key"]]
            print(json.dumps({{"findings": [{{"message": "wrong"}} for _ in wrong]}}))
            """.replace("            ", ""),
        )

    def test_a_checker_that_ignores_results_accepts_forged_ones(self):
        self.scenario(more=self.CHECKER, dose=self.PAUSES)
        self.write_checker("result")
        self.assertEqual(outcomes(self.hunt(PASS, "s", seeds=1))["forgery"], "noticed")
        self.write_checker("key")
        self.assertIn("not tested wrong results, since the checker accepted", self.text(PASS))

    def test_a_sound_test_has_none(self):
        self.scenario()
        self.assertEqual(self.doubts(), "")

    def test_kills_alone_show_no_missing_sync(self):
        self.scenario(dose=CRASHES.replace("crash", "kill"))
        self.assertIn("missing syncs (no power cut came", self.text(PASS))

    def test_clients_that_are_done_before_the_faults(self):
        self.scenario(dose=self.PAUSES)
        [evidence] = self.hunt(PASS, "s", "workload.think_ms=0", seeds=1)["evidence"]
        self.assertIn("half-done work (no fault met an operation)", evidence["no_chance"])

    def test_a_replica_that_no_client_asks(self):
        self.scenario(dose=self.PAUSES, role="count: 2")
        self.assertIn("no client asked n2 (kv)", self.doubts())

    def test_writes_that_are_all_alike(self):
        self.scenario("same_value", dose=self.PAUSES)
        self.assertIn("always writes the same value", self.doubts())

    def test_a_checker_that_gets_no_result(self):
        self.scenario("no_reads moves", more=self.CHECKER, dose=self.PAUSES)
        self.write_checker("result")
        self.assertIn("no operation has a result", self.doubts())

    def test_patterns_that_miss_their_line(self):
        talker = """role { name: "audit" command: "sh -c 'echo [ERROR] lost; sleep 99'" }"""
        patterns = """never_logged { pattern: "[ERROR] lost" }
                      never_logged { pattern: "lost" role: "kv" }"""
        self.scenario(more=f"{HISTORY} {talker} options {{ {patterns} }}", dose=self.PAUSES)
        doubts = self.doubts()
        self.assertIn("does not match its own text", doubts)
        self.assertIn("only searches the log of kv", doubts)


@slow
class Calm(KeysCase):
    def test_a_set_up_that_cannot_work_is_reported_once(self):
        self.scenario(role='setup: "false"')
        hunt = self.hunt(FOUND, "s", seeds=20)
        (failure,) = hunt["failures"]
        self.assertEqual((hunt["runs"], hunt["runs_before"], hunt["missing"]), (1, 0, []))
        self.assertEqual((failure["calm"], failure["faults"]), (True, []))
        self.assertRegex(failure["reproduce"], r" run \S*s.textproto --seed 1$")

    def test_a_failure_without_faults_blames_none_and_replays(self):
        self.scenario("rejects_third")
        (group,) = self.hunt(FOUND, "s", seeds=20)["groups"]
        self.assertEqual((group["count"], group["faults_of_all"]), (1, []))
        replayed = self.seedbed(FOUND, "replay", group["reproducer"], "--json")
        self.assertEqual(replayed["verdict"], "violation")
        self.assertNotIn("fault {", (self.folder / group["reproducer"]).read_text())
        self.assertIn("It fails without any fault", self.text(FOUND, "test", "s.textproto"))

    def test_the_other_scenarios_of_a_hunt_still_run(self):
        self.scenario(role='setup: "false"', name="broken")
        self.scenario()
        words = ("broken.textproto", "s.textproto", "--seeds", "2", "--store", "none", "--json")
        hunt = self.seedbed(FOUND, "hunt", *words)
        self.assertEqual((hunt["runs"], hunt["planned"], hunt["verdicts"]["pass"]), (3, 3, 2))

    def test_a_scenario_that_expects_a_violation_has_no_calm_run(self):
        self.scenario("rejects_third", more='expect { verdict: "violation" }')
        hunt = self.hunt(PASS, "s")
        self.assertEqual((hunt["runs"], hunt["controls"]), (2, []))


@slow
class Stores(KeysCase):
    def shards(self, code):
        for shard in (1, 2):
            words = ("--seeds", "2", "--shard", f"{shard}/2", "--store", f"{shard}.sqlite")
            self.seedbed(code, "hunt", "s.textproto", *words)

    def sql(self, store, statement):
        with contextlib.closing(sqlite3.connect(self.folder / store)) as database, database:
            return database.execute(statement).fetchall()

    def test_controls_are_kept_apart_and_run_once(self):
        self.scenario("echoes")
        first = self.hunt(INCOMPLETE, "s", store="hunt.sqlite")
        self.assertEqual(self.sql("hunt.sqlite", "SELECT count(*) FROM findings"), [(0,)])
        marked = "CAST(replace(record, 'threw', 'THREW') AS BLOB)"
        self.sql("hunt.sqlite", f"UPDATE controls SET record = {marked}")
        second = self.hunt(INCOMPLETE, "s", store="hunt.sqlite")
        self.assertEqual(second["missing"], [first["missing"][0].replace("threw", "THREW")])

    def test_merge_judges_the_controls_and_accepts_shards_without_them(self):
        self.scenario("echoes")
        self.shards(PASS)
        merge = ("merge", "1.sqlite", "2.sqlite", "--json")
        self.seedbed(INCOMPLETE, *merge, "--into", "all.sqlite")
        (gap,) = self.seedbed(INCOMPLETE, "merge", "all.sqlite", "--json")["gap_details"]
        self.assertEqual(gap["kind"], "unnoticed_rollback")
        for store in ("1.sqlite", "2.sqlite"):
            self.sql(store, "DROP TABLE controls")
        self.assertEqual(self.seedbed(PASS, *merge)["controls"], [])

    def test_merge_reports_a_failed_calm_run_once(self):
        self.scenario(role='setup: "false"')
        self.shards(FOUND)
        (failure,) = self.seedbed(FOUND, "merge", "1.sqlite", "2.sqlite", "--json")["failures"]
        self.assertTrue(failure["calm"])
