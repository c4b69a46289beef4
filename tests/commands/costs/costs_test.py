"""`compare --save-costs` and `--check-costs`, and the table of the built-in systems."""

import json
import random

from harness import FOUND, INCONCLUSIVE, PASS, REFUSED, ROOT, SeedbedTest, full, quick, slow

RISEN = FOUND


class Case(SeedbedTest):
    needs_supervisor = False
    process_options = {"cwd": ROOT, "errors": "replace"}

    def setUp(self):
        super().setUp()
        self.table = self.folder / "costs.json"

    def save(self, line):
        self.seedbed(PASS, f"compare {line} --save-costs {self.table}")

    def check(self, code, line=""):
        return self.start(f"compare --check-costs {self.table} {line}", code=code).output

    def risen(self, line):
        result = self.seedbed(RISEN, f"compare --check-costs {self.table} --json {line}")
        return {change["cost"]: [cause["part"] for cause in change["causes"]]
                for change in result["changes"]
                if change["has_risen"] and not change["part"]}


@full
class Tables(Case):
    def setUp(self):
        super().setUp()
        self.save("raft/calm --seeds 6 "
                  "--set options.snapshot_entries=20 --set workload.operations=900")

    @quick
    def test_the_same_build_has_the_same_costs(self):
        self.assertIn("No cost has risen.", self.check(PASS, "--tolerance 0"))
        text = self.table.read_text()
        self.save("")
        self.assertEqual(self.table.read_text(), text)

    def test_other_seeds_stay_within_the_tolerance(self):
        self.check(PASS, "--seeds 101..106")

    def test_each_kind_of_rise_is_named(self):
        self.assertIn("raft/wal.#", self.risen("--set options.snapshot_entries=0")["stored bytes"])
        self.assertIn("AppendEntries", self.risen("--set options.heartbeat_interval_ms=10")[
            "idle messages per second"])
        self.assertIn("median latency of get in ms", self.risen("--set disk.sync_mean_us=4000"))
        self.assertIn("syncs per operation", self.risen("--set options.snapshot_entries=2"))
        report = self.check(RISEN, "--set servers=9")
        self.assertRegex(report, r"messages per operation rose from .*\n +AppendEntries")

    def test_the_tolerance_decides(self):
        self.check(PASS, "--set servers=9 --tolerance 150")

    def test_a_cost_that_falls_passes_and_is_told(self):
        self.save("raft/calm --seeds 6 --set servers=9")
        self.assertIn("messages per operation fell", self.check(PASS, "--set servers=5"))

    def test_runs_that_fail_do_not_pass_for_being_cheap(self):
        report = self.check(INCONCLUSIVE, "--set limits.events=500 --tolerance 10000")
        self.assertIn("unexpected verdict", report)

    def test_mistakes_are_refused(self):
        self.assertIn("has no costs of raft/crashes", self.check(REFUSED, "raft/crashes"))
        self.assertIn("--tolerance", self.check(REFUSED, "--tolerance -1"))
        self.assertIn("SCENARIO is required", self.start("compare", code=REFUSED).output)

    def test_a_table_reads_as_an_editor_saves_it(self):
        text = self.table.read_text()
        for encoding in "utf-8-sig", "utf-16":
            self.table.write_bytes(text.replace("\n", "\r\n").encode(encoding))
            self.check(PASS, "--seeds 1")

    def test_a_damaged_table_is_refused_or_judged(self):
        text, dice = self.table.read_text(), random.Random(1)
        for _ in range(25):
            at = dice.randrange(len(text))
            damage = dice.choice(["", "-", "null", '"', "[", "1e999", "{}"])
            self.table.write_text(text[:at] + damage + text[at + dice.randrange(1, 9):])
            ran = self.start(f"compare --check-costs {self.table} --seeds 1")
            self.assertIn(ran.returncode, (PASS, RISEN, REFUSED), ran.stderr)


@slow
class Programs(Case):
    def test_a_users_program_has_costs_too(self):
        scenario = self.folder / "echo.textproto"
        scenario.write_text(f"""protocol: "maelstrom" servers: 1 faults {{ end_ms: 2000 }}
            command: "/usr/bin/python3 {ROOT}/nodes/python/echo.py"
            workload {{ kind: "echo" operations: 20 }}""")
        self.save(f"{scenario} --seeds 2")
        self.assertIn('"part":"echo_ok"', self.table.read_text())
        self.check(PASS, "--tolerance 0")
        self.assertIn("median latency of echo in ms",
                      self.risen("--set network.latency_mean_us=5000"))


@slow
class BuiltInSystems(Case):
    """After an intended change: tools/seedbed compare --save-costs tests/budget/costs.json"""

    table_of_systems = "tests/budget/costs.json"

    def test_no_cost_has_risen(self):
        self.seedbed(PASS, f"compare --check-costs {self.table_of_systems}")

    def test_the_table_has_every_system(self):
        protocols = {row["scenario"]: row["protocol"]
                     for row in json.loads(self.start("list scenarios --json").stdout)}
        rows = (ROOT / "protocols/list.txt").read_text().splitlines()
        systems = {row.split()[0] for row in rows if row[0] != "#"} - {"maelstrom", "servers"}
        names = [one["scenario"]
                 for one in json.loads((ROOT / self.table_of_systems).read_text())["scenarios"]]
        covered = {name.split("/")[0] for name in names} | {protocols.get(name) for name in names}
        self.assertEqual(systems - covered, set())
