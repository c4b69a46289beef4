"""What a seed draws for programs reaches them, is reported, can be fixed, and shrinks."""

import collections
import json
import random

import gaps_test
from gaps_test import ALWAYS
from harness import FOUND, PASS, PYTHON, REFUSED, full, quick, slow

SERVER = 'protocol: "servers" role { name: "kv" command: "sleep 1000" }\n'
SHORT = "faults { end_ms: 2000 } limits { progress_ms: 4000 settle_ms: 0 }\n"
# A client in the shell, which starts faster than Python. It runs its arguments in each turn.
TURNS = f"""while echo '{{"type": "turn"}}' >>$SEEDBED_RECORDS && read -r number phase seed; do
              echo '{ALWAYS}' >>$SEEDBED_RECORDS; eval "$@"
            done"""
SHARED_INPUT = "options.supervision.shared_path=input.json"


def values(result):
    return dict(one.split("=", 1) for one in result["drawn"])


class Case(gaps_test.Case):
    def scenario(self, command, rest="", role=""):
        self.write("turns.sh", TURNS)
        user = f'role {{ name: "user" client: true command: "{command}" {role} }}\n'
        self.write("s.textproto", SERVER + user + SHORT + rest)

    def drawn(self, seed, *sets):
        words = "run", "s.textproto", "--seed", str(seed), "--json"
        return values(self.seedbed(PASS, *words, sets=(*sets, "options.show_stderr=true")))

    def drawn_in_seeds(self, seeds, *sets):
        seen = collections.defaultdict(set)
        for seed in range(1, seeds + 1):
            for field, value in self.drawn(seed, *sets).items():
                seen[field].add(value)
        return seen

    def shrunk(self):
        self.seedbed(FOUND, "hunt", "s.textproto", "--seeds", "100", "--fail-fast", "--workers",
                     "1", "--twice", "0", "--store", "none", "--record", "found", "--shrink")
        (file,) = (self.folder / "found").iterdir()
        return values(self.seedbed(FOUND, "replay", str(file), "--json"))

    def assert_refused(self, message, *sets):
        self.seedbed(REFUSED, "run", "s.textproto", sets=sets)
        self.assertIn(message, " ".join(self.log.split()))


@full
class Workloads(Case):
    def test_seeds_draw_every_dimension_within_the_written_bounds(self):
        writer = 'role { name: "writer" client: true count: 1 command: "sh turns.sh" }'
        self.scenario("sh turns.sh", writer + "workload { vary: true operations: 20 keys: 6 }",
                      "count: 2")
        seen = self.drawn_in_seeds(40)
        self.assertEqual(seen["role[user].count"], {"1", "2", "3", "4"})
        self.assertNotIn("role[writer].count", seen)
        self.assertEqual(seen["workload.operations"], {"10", "20", "40"})
        self.assertEqual(seen["workload.keys"], {"1", "2", "4", "6"})
        self.assertEqual(seen["workload.at_once_percent"], {"0", "50", "80", "90"})
        self.assertLessEqual({"0", str(2 << 20)}, seen["workload.max_value_bytes"])
        self.assertGreater(len(seen["workload.omitted_operations"]), 15)

    @quick
    def test_an_assignment_or_a_draw_of_the_scenario_takes_precedence(self):
        own = 'draw { field: "workload.operations" value: "7" }'
        self.scenario("sh turns.sh cat /proc/seedbed/node.json", "workload { vary: true }" + own)
        drawn = self.drawn(1, "workload.keys=77", "role[1].count=3")
        self.assertEqual(drawn["workload.operations"], "7")
        self.assertEqual(drawn.keys() & {"workload.keys", "role[user].count"}, set())
        self.assertIn('"keys":77', self.log)
        self.assertEqual(self.drawn(1, "workload.vary=false"), {"workload.operations": "7"})
        self.scenario("sh turns.sh")
        self.assertIn("workload.keys", self.drawn(1, "workload.vary=true"))

    def test_the_bursts_of_all_clients_begin_together(self):
        self.write("user.py", """
            import seedbed_client as sim
            for turn in sim.turns():
                sim.invoke("read").ok()""")
        self.write("keep.sh", """cat >input.json; echo '{"findings": []}'""")
        self.scenario(f"{PYTHON} user.py", """checker { command: "sh keep.sh" }
            workload { operations: 40 final_operations: 0 think_ms { min: 50 max: 90 } }""",
            "count: 2")
        for percent, expected in (80, range(3, 4)), (0, range(20, 40)):
            self.drawn(1, f"workload.at_once_percent={percent}", SHARED_INPUT)
            history = json.loads((self.folder / "input.json").read_text())["history"]
            self.assertEqual(len(history), 40)
            pauses = sum(history[i + 1]["ms"] - history[i]["ms"] > 5 for i in range(39))
            self.assertIn(pauses, expected)

    def test_only_a_burst_that_a_client_has_used_is_followed_by_a_lull(self):
        self.write("user.py", """
            import sys, seedbed_client as sim
            for turn in sim.turns():
                for _ in range(turn.burst if "uses" in sys.argv else 1):
                    sim.invoke("write", [turn.number, turn.burst]).ok()""")
        self.write("keep.sh", """cat >input.json; echo '{"findings": []}'""")

        def widths_of_turns(mode, seed):
            self.scenario(f"{PYTHON} user.py {mode}", """checker { command: "sh keep.sh" }
                workload { operations: 50 final_operations: 0 bursts: 3 }""", "count: 1")
            self.drawn(seed, SHARED_INPUT)
            history = json.loads((self.folder / "input.json").read_text())["history"]
            return dict(op["value"] for op in history)

        has_bursts = set()
        for seed in range(1, 9):
            offered, taken = widths_of_turns("ignores", seed), widths_of_turns("uses", seed)
            self.assertGreater(len(offered), 40)
            self.assertLessEqual(taken.items(), offered.items())
            first = min((turn for turn, width in offered.items() if width > 1), default=51)
            self.assertGreater(min(offered.keys() - taken.keys(), default=52), first)
            if first < 30:
                self.assertLess(len(taken), len(offered))
            has_bursts.add(first < 30)
        self.assertEqual(has_bursts, {False, True})

    def test_a_bug_of_large_values_is_found_and_only_its_size_stays(self):
        self.write("user.py", """
            import seedbed_client as sim
            for turn in sim.turns():
                sim.workload.choose({"put": 1, "get": 1, "scan": 1})
                sim.always(len(sim.workload.value("x")) < 3000, "fits a page")""")
        self.scenario(f"{PYTHON} user.py", "workload { operations: 10 vary: true }", "count: 1")
        drawn = self.shrunk()
        self.assertEqual((drawn["workload.keys"], drawn["workload.at_once_percent"]), ("1", "0"))
        self.assertEqual(drawn.get("workload.omitted_operations", "0"), "0")
        self.assertGreaterEqual(int(drawn["workload.max_value_bytes"]), 3000)
        for code, size in (PASS, 0), (FOUND, 10**7):
            sets = f"workload.max_value_bytes={size}", "workload.omitted_operations=6"
            report = self.seedbed(code, "run", "s.textproto", "--seed", "1", "--details", sets=sets)
            self.assertRegex(report, "omitted +get, scan\n")

    def test_a_hunt_says_when_busy_clients_skip_many_turns(self):
        work = "workload { operations: 40 final_operations: 1 think_ms { min: 50 max: 50 } }"
        for seconds, share in ("0.17", r"7\d"), ("1.95", r"9\d"):
            self.scenario(f"sh turns.sh sleep {seconds}", work)
            (sentence,) = self.hunt(PASS, "s")["skipped"]
            self.assertRegex(sentence, f"role user skipped about {share} %")
        self.scenario("sh turns.sh", work)
        self.assertEqual(self.hunt(PASS, "s")["skipped"], [])

    def test_fields_that_would_do_nothing_are_refused(self):
        self.write("s.textproto", 'command: "true" workload { kind: "echo" vary: true }')
        self.assert_refused("workload.vary needs roles, and no workload.kind")
        self.scenario("true", 'draw { field: "workload.vary" }')
        self.assert_refused("workload.vary cannot be drawn")
        self.scenario("true", "workload { vary: true max_value_bytes: -1 }")
        self.assert_refused("workload.max_value_bytes = -1 is outside")
        self.scenario("true", 'workload { vary: true }\ndraw { field: "sververs" }')
        self.assert_refused("s.textproto:5")


@slow
class Settings(Case):
    FEW = "workload { operations: 1 final_operations: 1 }"

    def test_commands_variables_and_templates_get_the_same_drawn_value(self):
        template = "file {draw:size} {draw:mode|wal|} {{draw:text|1}}\r\n"
        (self.folder / "t.conf").write_text(template, encoding="utf-16")
        self.scenario("sh turns.sh echo got {draw:size|100|1..3} $SIZE $(cat /data/c)", self.FEW,
                      'env: "SIZE={draw:size}" file { path: "c" template: "t.conf" }')
        seen = self.drawn_in_seeds(30)
        self.assertEqual(seen, {"setting[size].value": {"100", "1", "2", "3"},
                                "setting[mode].value": {"wal", ""}})
        size = self.drawn(2, "setting[mode].value=off")["setting[size].value"]
        self.assertIn(f"got {size} {size} file {size} off {{draw:text|1}}", self.log)

    def test_a_setting_can_be_fixed_and_follows_a_replaced_command(self):
        command = "sh turns.sh echo got {draw:size|1|2}"
        self.scenario(command, self.FEW + 'setting { name: "size" value: "8" }')
        self.assertEqual(self.drawn(1), {})
        self.assertIn("got 8", self.log)
        self.scenario(command, self.FEW)
        self.assertEqual(self.drawn(1, "setting[size].value=9"), {})
        self.assertIn("got 9", self.log)
        self.drawn(1, "role[user].command=sh turns.sh echo got {draw:size|5}")
        self.assertIn("got 5", self.log)
        self.assertEqual(self.drawn(1, "role[user].command=sh turns.sh"), {})

    def test_the_shrinker_keeps_only_the_setting_that_the_bug_needs(self):
        others = " ".join(f"{{draw:other{number}|usual|1..9|rare}}" for number in range(4))
        self.scenario(f"sh turns.sh : {others}; test {{draw:cache|64|1}} = 64 || exit 1", self.FEW)
        drawn = self.shrunk()
        self.assertEqual(drawn.pop("setting[cache].value"), "1")
        self.assertEqual(list(drawn.values()), ["usual"] * 4)

    def test_mistakes_are_named(self):
        for text, message in [
            ("{draw:size}", "has no alternatives"),
            ("{draw:1|2}", "needs a name"),
            ("{draw:size|9..1}", "has the empty range 9..1"),
            ("{draw:size|{name}}", "no further braces"),
            ("{draw:size|1", "has no closing brace"),
            ("{draw:size|1} {draw:size|2}", "two lists of alternatives"),
            (" ".join(f"{{draw:s{number}|1}}" for number in range(101)), "at most 100 settings"),
        ]:
            with self.subTest(text):
                self.scenario(f"echo {text}")
                self.assert_refused(message)
        self.scenario("echo {draw:size|1|2}")
        self.assert_refused("'size'", "setting[sise].value=3")

    def test_random_placeholders_run_or_are_refused(self):
        dice = random.Random(1)
        pieces = ["{draw:", "{", "}", "|", "|", "a", "..", "1", "-", "9" * 19, "\\n", "\\xff", "="]
        codes = set()
        for _ in range(80):
            text = "".join(dice.choices(pieces, k=dice.randrange(6)))
            self.scenario("sh turns.sh", self.FEW, f'env: "A={{draw:a|{text}}}"')
            codes.add(self.start("run s.textproto --seed 1", errors="replace").returncode)
        self.assertEqual(codes, {PASS, REFUSED})
