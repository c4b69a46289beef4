"""The models feed, lease and job-queue, in files and in scenarios."""

import json
import pathlib

from harness import SeedbedTest, slow
from toy_services import Feed, JobQueue, Lease, history

SERVICES = (Feed, Lease, JobQueue)
PUBLISH = ("publish", {"message": "a"}, {"position": 1})
WATCH = ("watch", {"after": 0}, {"events": [[1, "a"]]})
EMPTY_WATCH = ("watch", {"after": 0}, {"events": [], "end": True})
GRANT = ("grant", {"holder": 1, "ttl_ms": 1000}, None)
SUBMIT = ("submit", {"job": 1}, None)
WRITE = ("write", 1, 1)


def in_turn(*operations):
    """The events of ok operations, each given as function, value and result."""
    return [{"process": 0, "f": f, "type": kind, "value": value, "time": number + 1}
            for number, (f, *values) in enumerate(operations)
            for kind, value in zip(("invoke", "ok"), values, strict=True)]


class Case(SeedbedTest):
    needs_supervisor = False

    def text_of(self, line, code):
        return self.start(line, code=code).text


class Files(Case):
    def check(self, events, code, options=""):
        (self.folder / "h.json").write_text("\n".join(map(json.dumps, events)))
        return self.text_of(f"check h.json {options}", code)

    def check_toy(self, kind, bug, seeds):
        events = [event for seed in range(seeds) for event in history(kind, seed, bug)]
        events.sort(key=lambda event: event["time"])
        return json.loads(self.check(events, 1 if bug else 0, "--json"))

    def test_the_models_are_listed(self):
        listed = self.text_of("list models", 0).split()
        self.assertLessEqual({kind.name for kind in SERVICES}, set(listed))

    @slow
    def test_correct_services_pass_despite_lost_and_late_requests(self):
        for kind in SERVICES:
            with self.subTest(kind.name):
                self.assertEqual(self.check_toy(kind, None, 200)["model"], kind.name)

    @slow
    def test_each_planted_bug_is_found_and_named(self):
        for kind in SERVICES:
            for bug, name in kind.bugs.items():
                with self.subTest(f"{kind.name} {bug}"):
                    found = {one["name"]: one for one in self.check_toy(kind, bug, 20)["anomalies"]}
                    self.assertIn(name, found)
                    self.assertRegex(found[name]["operations"][0]["place"], r"line \d+")

    def test_an_export_keeps_its_verdict(self):
        self.check(history(Feed, 1, "skips"), 1)
        self.text_of("export h.json --to jepsen-edn --out h.edn", 0)
        self.assertIn("missed-event", self.text_of("check h.edn", 1))

    def test_edn_has_keywords_and_positions_may_be_lists(self):
        (self.folder / "h.edn").write_text("""
            {:process 0 :type :invoke :f :publish :value {:message :a}}
            {:process 0 :type :ok :f :publish :value {:message :a :position [5 10]}}
            {:process 0 :type :invoke :f :watch :value {:after [5 9]}}
            {:process 0 :type :ok :f :watch :value {:events [] :through [6 0]}}""")
        self.assertIn('had not received ":a" at position 5-10', self.text_of("check h.edn", 1))

    def test_a_named_model_judges_its_part_of_a_mixed_file(self):
        events = in_turn(PUBLISH, WRITE, WATCH)
        self.check(events, 2)
        self.assertIn('not judged the functions "write"', self.check(events, 0, "--model feed"))
        self.assertIn("no history of leases", self.check(events, 4, "--model lease"))

    def test_what_cannot_be_judged_is_no_pass(self):
        for events, reason in [
            (in_turn(SUBMIT), "no audit followed"),
            (in_turn(GRANT, GRANT), "give each grant a new holder"),
            (in_turn(("publish", {"message": 1}, None), EMPTY_WATCH), "has no position"),
            ([{**event, "time": None} for event in in_turn(GRANT)], "not every event has a time"),
            (in_turn(PUBLISH)[:1], "no operation ended ok"),
        ]:
            self.assertIn(reason, self.check(events, 2))
        self.assertIn("needs invocations", self.check(in_turn(PUBLISH)[1:], 4))

    def test_a_malformed_operation_is_refused_with_its_line(self):
        for *operation, mistake in [
            ("publish", "a", None, 'is "a"; expected an object with message'),
            ("publish", {}, None, "lacks 'message'"),
            ("publish", {"message": 1}, {"position": "1-0"}, "expected a position"),
            ("watch", {"afer": 1}, None, "unknown field"),
            ("watch", None, None, "the result of watch lacks 'events'"),
            ("watch", None, {"events": [1]}, "expected [position, message]"),
            ("watch", None, {"events": [], "end": 1}, "expected true or false"),
            ("grant", {"holder": 1, "ttl_ms": -1}, None, "expected whole milliseconds"),
            ("inspect", None, None, "lacks 'holder'"),
            ("fenced-write", {"token": 2**70}, None, "expected an integer"),
            ("submit", {"job": 1, "max_attempts": 0}, None, "expected a positive integer"),
            ("audit", None, {"jobs": 3}, "expected a list"),
        ]:
            said = self.check(in_turn(operation), 4)
            self.assertIn("line 1", said)
            self.assertIn(mistake, said)


@slow
class Scenarios(Case):
    def run_with(self, settings, operations, code):
        (self.folder / "node.py").write_text(f"""import seedbed
node = seedbed.Node()
script = {operations!r}
@node.on_turn
def turn(turn):
    while turn.final and script:
        f, value, result = script.pop(0)
        node.invoke(f, value, "x").ok(result)
node.run()
""")
        library = pathlib.Path(__file__).resolve().parents[3] / "nodes/python/seedbed.py"
        (self.folder / "seedbed.py").write_text(library.read_text())
        (self.folder / "s.textproto").write_text(f"""command: "/usr/bin/python3 -S node.py"
            role {{ name: "server" }} role {{ name: "user" client: true }}
            workload {{ operations: 1 final_operations: 1 }} history {{ {settings} }}""")
        return self.text_of("run s.textproto --seed 1 --trace run.trace", code)

    def test_a_finding_cites_its_operations_and_the_trace_has_it_too(self):
        for settings in ("model: 'feed'", "", "also: 'feed'"):
            said = self.run_with(settings, [PUBLISH, EMPTY_WATCH], 1)
            for part in ("Feed", "lost-message", "publish(x,", "watch(x,"):
                self.assertIn(part, said)
        for options in ("", "--model feed"):
            self.assertIn("lost-message", self.text_of(f"check run.trace {options}", 1))

    def test_each_of_several_models_judges_its_functions(self):
        settings = "model: 'register' also: ['feed', 'lease', 'job-queue', 'mutex'] ignore: 'trim'"
        lock = ("lock", None, None)
        correct = [WRITE, PUBLISH, WATCH, GRANT, lock, ("trim", 1, 2)]
        self.run_with(settings, correct, 0)
        for wrong, finding in [
            ([("read", None, 2)], "Linearizable"), ([lock], "Linearizable mutex"),
            ([("grant", {"holder": 2}, None)], "two-holders"),
            ([SUBMIT, ("audit", None, {"jobs": []})], "lost-job"),
        ]:
            self.assertIn(finding, self.run_with(settings, correct + wrong, 1))

    def test_a_model_that_stays_idle_is_a_gap_of_the_hunt(self):
        self.run_with("also: 'feed'", [WRITE], 0)
        said = self.text_of("hunt s.textproto --seeds 2 --workers 1", 7)
        self.assertIn("Feed judges an operation", said)

    def test_what_no_model_judges_is_no_pass(self):
        for settings, operations, reason in [
            ("model: 'feed'", [PUBLISH, WRITE], "does not know this operation: write"),
            ("also: 'feed'", [PUBLISH, ("trim", 1, 1)], "no built-in model fits"),
            ("also: 'feed' ignore: 'trim'", [("trim", 1, 1)], "nothing to evaluate"),
            ("also: 'feed'", [WRITE, ("publish", 1, 1)], "c2 (user) recorded a malformed"),
        ]:
            self.assertIn(reason, self.run_with(settings, operations, 2))

    def test_mistakes_in_the_settings_are_refused(self):
        for settings, mistake in [
            ("also: 'fead'", "did you mean 'feed'"),
            ("model: 'feed' also: 'feed'", "named twice"),
            ("model: 'register' also: 'set'", "both have the function 'read'"),
            ("model: 'lease' consistency: 'sequential'", "does not apply to the model lease"),
            ("model: 'lease' initial: '0'", "history.initial does not apply"),
            ("also: 'feed' ignore: 'publish'", "needs the function 'publish'"),
            ("ignore: ''", "needs the name of a function"),
        ]:
            self.assertIn(mistake, self.run_with(settings, [], 4))
