"""What a person reads: the default reports, and the answers to slips on the command line."""

import json
import os
import re
from pathlib import Path
from xml.etree import ElementTree

from harness import (
    FOUND,
    PASS,
    REFUSED,
    ROOT,
    SEEDBED,
    SeedbedTest,
    full,
    require_supervisor,
    slow,
    unwrapped,
)

LINES, COLUMNS = 40, 100


def height(report):
    """The lines that a terminal needs, which wraps those that are too wide."""
    return sum(1 + max(len(line) - 1, 0) // COLUMNS for line in report.splitlines())


class Case(SeedbedTest):
    needs_supervisor = False
    program = "seedbed"

    def setUp(self):
        super().setUp()
        path = f"{Path(SEEDBED).parent}:/usr/bin:{os.environ['PATH']}"
        self.variables |= {"PATH": path, "COLUMNS": str(COLUMNS)}

    def history(self, name, *operations):
        """An operation is a function, its value and its outcome. They follow one another."""
        lines = []
        for process, (function, value, outcome) in enumerate(operations):
            argument = "nil" if function == "read" else value
            lines += [f"{{:process {process} :type :invoke :f :{function} :value {argument}}}",
                      f"{{:process {process} :type :{outcome} :f :{function} :value {value}}}"]
        (self.folder / name).write_text("\n".join(lines))

    def assert_contains(self, text, *parts):
        self.assertRegex(unwrapped(text), ".*".join(re.escape(part) for part in parts))


@slow
class Screen(Case):
    @full
    def test_nine_of_ten_shipped_reproducers_fit(self):
        (self.folder / "scenarios").symlink_to(ROOT / "scenarios")
        files = sorted(file.relative_to(ROOT) for file in ROOT.glob("scenarios/*/*/*.repro"))
        self.assertGreater(len(files), 400)
        reports = {file.stem: self.start(f"replay {file}").stdout for file in files}
        self.assertNotIn("", reports.values())
        long = [name for name, report in reports.items() if height(report) > LINES]
        self.assertLessEqual(10 * len(long), len(files), long)

    def test_the_template_of_a_server_fits_although_it_is_not_shrunk(self):
        require_supervisor()
        self.seedbed(PASS, "init --template server")
        report = self.seedbed(FOUND, "hunt server.textproto --fail-fast --workers 1 --record found")
        self.assertLessEqual(height(report), LINES, report)
        self.assert_contains(report, "Should be:", "power cut lost", "Some may not matter.")
        self.assertNotRegex(report, r"\bkit\b")

    def test_the_template_of_a_store_fits_although_it_is_not_shrunk(self):
        require_supervisor()
        self.seedbed(PASS, "init --template store")
        report = self.seedbed(FOUND, "hunt servers/store --command 'python3 -S adapter.py' "
                                     "--fail-fast --workers 1 --record found")
        self.assertLessEqual(height(report), LINES, report)
        self.assert_contains(report, "What led to it", "c2 -> store", "next:")


class Answers(Case):
    def test_the_first_bug_of_a_newcomer_loses_a_write_among_three_servers(self):
        self.assertIn("replay raft-lost-write", self.seedbed(PASS, "run raft/calm --seed 1"))
        report = self.seedbed(FOUND, "replay raft-lost-write")
        self.assert_contains(report, 'get(k1) by c4 returned "c4.10"', 'Should be: "c4.16"',
                             "partition n1 c4 | n2 n3", 'ClientCommand put k1 "c4.16"', "LEADER t2",
                             "next: seedbed replay raft-lost-write --details")

    def test_the_details_have_what_the_default_leaves_out(self):
        brief = self.seedbed(FOUND, "replay raft.b01-commit-old-term")
        whole = self.seedbed(FOUND, "replay raft.b01-commit-old-term --details")
        for part in "events between them hidden", "provenance":
            self.assertNotIn(part, brief)
            self.assertIn(part, whole)
        self.assertNotIn("[probe", whole)

    def test_a_check_says_what_was_due_in_the_terms_of_its_model(self):
        for model, operations, due in (
                ("counter", [("add", 3, "ok"), ("read", 8, "ok")], "returned 3 "),
                ("counter", [("add", 3, "ok"), ("add", 2, "info"), ("read", 8, "ok")],
                 "returned 3 to 5 "),
                ("set", [("add", 3, "ok"), ("add", 2, "ok"), ("read", "#{3}", "ok")],
                 "returned [2 3] ")):
            self.history("h.edn", *operations)
            report = self.seedbed(FOUND, f"check h.edn --model {model}")
            self.assert_contains(report, "VIOLATION h.edn because", "should be", due, "judged")

    def test_an_explanation_begins_with_the_cause(self):
        report = self.seedbed(PASS, "explain raft.no-session-check --time 30m")
        self.assert_contains(report, "Why - The cause is one fault: message_duplicate of "
                             "ClientCommand (get k1) from c8 to n5")
        self.assertLessEqual(height(report), LINES, report)


class Hunts(Case):
    HUNT = "hunt raft/crashes --mutant raft.b10-vote-before-sync --seeds 3 --workers 1"

    def test_all_views_of_a_finding_have_the_same_answers(self):
        report = self.seedbed(FOUND, f"{self.HUNT} --junit j.xml --sarif s.sarif")
        self.assertLessEqual(height(report), LINES, report)
        self.assert_contains(report, "FOUND", "VoteDurable:", "Should be:", "What led to it",
                             "next: seedbed run raft/crashes")
        answers = unwrapped(report[report.index("VoteDurable:"):report.index("Note:")])
        failure = ElementTree.parse(self.folder / "j.xml").find(".//failure")
        self.assertIn(answers, unwrapped(failure.text))
        result = json.loads((self.folder / "s.sarif").read_text())["runs"][0]["results"][0]
        self.assertIn(re.search("Should be: .*", report)[0], result["message"]["text"])

    def test_further_findings_get_one_line_each(self):
        report = self.seedbed(FOUND, "hunt raft/crashes --mutant raft.b04-truncate-on-overlap "
                                     "--clients-only --set servers=3 --seeds 150")
        self.assertEqual(report.count("What led to it"), 1)
        self.assertRegex(report, r"\n  also found  seed \d+ \(\d+ runs?\): .*\n")

    def test_a_pass_says_what_was_tried_and_what_was_not(self):
        report = self.seedbed(PASS, "hunt raft/crashes --seeds 20")
        self.assert_contains(report, "Every run passed.", "faults", "crash (", "not tried", "clock")
        self.assertLessEqual(height(report), 8, report)


@slow
class Programs(Case):
    needs_supervisor = True

    def test_a_hunt_of_real_servers_keeps_only_the_faults_that_matter(self):
        (self.folder / "s.sh").write_text("mkdir /tmp/lock || exit 1; exec sleep 999")
        (self.folder / "s.textproto").write_text("""
            protocol: "servers" role { name: "s" command: "sh s.sh" }
            faults { dose { fault: "pause" slots: 3 odds_percent: 100 duration_ms: 100 }
                     dose { fault: "kill" slots: 2 odds_percent: 100 duration_ms: 100 } }""")
        report = self.seedbed(FOUND, "hunt s.textproto --fail-fast --workers 1")
        self.assertEqual(re.findall(r" s  fault +(\w+)", report), ["kill"], report)
        details = self.seedbed(FOUND, report.split("next:")[1].replace("seedbed ", "", 1))
        self.assertEqual(details.splitlines()[2], report.splitlines()[2])

    def test_a_late_thread_and_the_sleep_that_it_missed_have_their_lines(self):
        (self.folder / "t.py").write_text("""import threading, time
done = []
def work():
    done.append(1)
threading.Thread(target=work).start()
time.sleep(0.01)
assert done
""")
        self.seedbed(FOUND, "exec --seeds 200 -- python3 -S t.py")
        self.assertRegex(self.log, r"was late, and the sleep in <module> at t.py:6 ended first")

    def test_a_run_can_be_told_not_to_repeat(self):
        (self.folder / "s.textproto").write_text(
            'protocol: "servers" role { name: "s" command: "sleep 999" }')
        for option, is_repeated in ("", True), ("--once", False):
            report = self.start(f"run s.textproto --seed 1 --details {option}").stdout
            self.assertEqual("run twice" in report, is_repeated, report)


class SeveralFiles(Case):
    def test_each_file_gets_a_line_and_a_violation_decides_the_exit_code(self):
        self.history("good.edn", ("write", 1, "ok"), ("read", 1, "ok"))
        self.history("bad.edn", ("write", 1, "ok"), ("read", 2, "ok"))
        self.assertEqual(self.seedbed(PASS, "check good.edn good.edn"), 2 * "PASS  good.edn\n")
        self.seedbed(REFUSED, "check absent.edn good.edn")
        lines = self.seedbed(FOUND, "check bad.edn absent.edn good.edn").splitlines()
        self.assertEqual([line.split()[:2] for line in lines],
                         [["VIOLATION", "bad.edn"], ["ERROR", "absent.edn"], ["PASS", "good.edn"]])
        self.assertIn('nothing ever wrote "2"', lines[0])
        self.assertIn("absent.edn: cannot be read", self.log)
        objects = self.start("check good.edn bad.edn --json", code=FOUND).stdout.splitlines()
        self.assertEqual([json.loads(line)["verdict"] for line in objects], ["pass", "violation"])


class Slips(Case):
    def setUp(self):
        super().setUp()
        self.seedbed(PASS, "run raft/calm --seed 1 --trace r.trace --record r.repro")
        self.history("h.edn", ("write", 1, "ok"))
        (self.folder / "t.py").write_text("")
        (self.folder / "shop").mkdir()
        (self.folder / "shop/compose.yaml").write_text("services: {a: {command: sleep 999}}")

    def test_a_refusal_has_the_command_that_was_meant(self):
        for typed, meant in {
                "replay raft/calm": "run raft/calm --record run.repro",
                "replay 42": "run SCENARIO --seed 42",
                "run raft partitions": "run raft/partitions",
                "run raft/calm 42": "run raft/calm --seed 42",
                "run raft/calm --set servers 3": "run raft/calm --set servers=3",
                "run raft/calm --seeds 5": "hunt raft/calm --seeds 5",
                "run raft/calm --verbose": "run raft/calm --details",
                "run raft/calm --output json": "run raft/calm --json",
                "run r.repro": "replay r.repro",
                "run t.py": "exec -- python3 t.py",
                "raft/calm": "run raft/calm",
                "seedbed --seed 1 run raft/calm": "run raft/calm --seed 1",
                "hnut raft/calm -j 2": "hunt raft/calm --workers 2",
                "hunt raft/calm --seeds 1-5": "hunt raft/calm --seeds 1..5",
                "hunt shop/docker-compose.yml": "hunt shop/compose.yaml",
                "replay --file r.repro": "replay r.repro",
                "compose -f shop/compose.yaml up": "run shop/compose.yaml",
                "compare raft/calm vs raft/crashes": "compare raft/calm raft/crashes",
                "state r.trace --time 2s": "state r.trace --at 2s",
                "diff raft/calm --seed 1 --seed 2": "run raft/calm --seed 1 --trace run.seedtrace",
                "run raft/calm seed=3": "run raft/calm --seed 3",
                "run --scenario raft/calm": "run raft/calm",
                "hunt python3 t.py": "exec --seeds 100 -- python3 t.py",
                "verify h.edn": "check h.edn",
                "list --faults": "list faults",
                "compare raft/calm --set servers=3,5": "compare raft/calm --sweep servers=3,5",
                "hunt raft/calm --explorer random": "hunt raft/calm --explorer uniform",
                "learn raft": "learn start raft",
                "init application app": "init app --template application",
                "check h.edn --model linearizable": "check h.edn --consistency linearizable",
                "show r.trace n1": "show r.trace --node n1",
                "state r.trace 2s": "state r.trace --at 2s"}.items():
            self.seedbed(REFUSED, typed)
            self.assertIn(f"(try: seedbed {meant})", self.log)

    def test_the_command_that_is_suggested_for_a_fault_injects_it(self):
        self.seedbed(REFUSED, "run raft/calm --seed 1 --fault partition")
        meant = re.search(r"\(try: seedbed (.*)\)", self.log)[1]
        self.assertIn("partition (1)", self.seedbed(PASS, meant))

    def test_a_refusal_without_such_a_command_names_what_is_missing(self):
        for typed, advice in {"hnut": "did you mean 'hunt'?",
                              "run raft": "(seedbed list scenarios raft)",
                              "run raft/calm --set nodes=3": "did you mean 'servers'?",
                              "check h.edn --format edn": "did you mean 'jepsen-edn'?",
                              "shrink r.trace": "is a trace, not a reproducer",
                              "show r.trace --tail 5": "it takes --",
                              "diff r.trace": "for example: seedbed diff ",
                              "exec 'echo hi'": "leave out the quotes"}.items():
            self.assertIn(advice, self.start(typed).stderr)

    def test_the_words_of_the_manual_work(self):
        for typed, meant in {"list bugs": "list mutants", "list systems": "list protocols",
                             "list raft": "list scenarios raft/",
                             "version": "--version"}.items():
            self.assertEqual(self.seedbed(PASS, typed), self.seedbed(PASS, meant))

    def test_a_correct_command_that_fails_gets_no_other_one(self):
        (self.folder / "h.edn").write_text("{:process")
        for typed in "check h.edn", "run raft/calm --set servers=0", "show r.trace --node n99":
            self.assertNotIn("try:", self.start(typed).stderr)
