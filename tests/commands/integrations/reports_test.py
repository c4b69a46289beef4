"""--junit, --sarif and --annotations of `hunt` and `regress`."""

import shutil
import signal
import subprocess

from harness import full, quick
from project import ASSERTION, ProjectTest, junit_problems, junit_root, sarif_run, workflow_commands

REPORTS = ["--junit", "out.xml", "--sarif", "out.sarif", "--annotations", "out.txt"]
HUNT = ["seedbed", "hunt", "--store", "none", "--workers", "1"]
BANK = "scenarios/bank.textproto"
VERDICT = "verdict of the hunt"


def place_of(location):
    place = location["physicalLocation"]
    return place["artifactLocation"]["uri"], place["region"]["startLine"]


@full
class Reports(ProjectTest):
    def annotations(self):
        return workflow_commands((self.project / "out.txt").read_text("utf-8"))

    def results(self):
        return sarif_run(self.project / "out.sarif")["results"]

    def notifications(self):
        (invocation,) = sarif_run(self.project / "out.sarif")["invocations"]
        notes = invocation.get("toolExecutionNotifications", [])
        return "\n".join(f"{note['level']}: {note['message']['text']}" for note in notes)

    def verdict(self):
        """The tag and the type of the JUnit case that says why a hunt is no full pass."""
        (one,) = junit_root(self.project / "out.xml").iterfind(f".//*[@name='{VERDICT}']/*")
        return one.tag, one.get("type")

    def line_of_assertion(self):
        lines = (self.scenarios / "bank.py").read_text().splitlines()
        return next(number for number, line in enumerate(lines, 1) if "node.always(" in line)

    def test_names_and_paths_of_the_user_stay_text(self):
        name = '<b>&"100%0A, {0} [a](b) ::error::x \uffff'
        (self.scenarios / "assertion.txt").write_text(name, "utf-8")
        file = "scenarios/a, b: 5%#.textproto"
        shutil.copy(self.project / BANK, self.project / file)
        self.expect(1, *HUNT, file, "--seeds", "3", *REPORTS)

        ((level, properties, message),) = self.annotations()
        self.assertEqual((level, properties["file"]), ("error", "scenarios/bank.py"))
        self.assertTrue(properties["title"].endswith(name), properties)
        self.assertIn("\nReproduce: seedbed run ", message)

        (result,) = self.results()
        self.assertTrue(result["ruleId"].endswith(name))
        location = result["relatedLocations"][0]["physicalLocation"]["artifactLocation"]
        self.assertEqual(location["uri"], "scenarios/a%2C%20b%3A%205%25%23.textproto")
        (rule,) = sarif_run(self.project / "out.sarif")["tool"]["driver"]["rules"]
        self.assertIn(r"{{0}} \[a\](b)", rule["shortDescription"]["text"])
        (case,) = junit_problems(self.project / "out.xml")
        self.assertTrue(case.endswith(name.replace("\uffff", "?")), case)

    def test_a_bug_has_one_fingerprint_whatever_its_seed(self):
        results = []
        for seeds in ("1..3", "4..6"):
            self.expect(1, *HUNT, BANK, "--seeds", seeds, *REPORTS)
            results += self.results()
        first, second = results
        self.assertNotEqual(first["message"], second["message"])
        self.assertEqual(first["partialFingerprints"], second["partialFingerprints"])
        self.assertNotIn("primaryLocationLineHash", first["partialFingerprints"])
        self.expect(1, "sh", "-c", first["properties"]["reproduce"])

    def test_a_finding_points_at_its_assertion_also_in_an_imported_module(self):
        line = self.line_of_assertion()
        (self.scenarios / "lib").mkdir()
        (self.scenarios / "bank.py").rename(self.scenarios / "lib/accounts.py")
        (self.scenarios / "bank.py").write_text("import lib.accounts")
        self.expect(1, *HUNT, BANK, "--seeds", "3", *REPORTS)
        (result,) = self.results()
        self.assertEqual(place_of(result["locations"][0]), ("scenarios/lib/accounts.py", line))
        ((_, properties, _),) = self.annotations()
        self.assertEqual(properties["file"], "scenarios/lib/accounts.py")
        self.assertEqual(properties["line"], str(line))
        failure = junit_problems(self.project / "out.xml")[ASSERTION]
        self.assertIn(f"at scenarios/lib/accounts.py:{line}\n", failure.text)

        shutil.copy(self.scenarios / "lib/accounts.py", self.scenarios)
        (self.scenarios / "bank.py").write_text("import accounts")
        self.expect(1, *HUNT, BANK, "--seeds", "3", *REPORTS)
        self.assertEqual(place_of(self.results()[0]["locations"][0]), (BANK, 1), "it may be either")

    @quick
    def test_a_bug_in_several_scenarios_points_at_each(self):
        (self.scenarios / "bank.py").write_text("raise SystemExit(3)")
        other = "scenarios/other.textproto"
        shutil.copy(self.project / BANK, self.project / other)
        self.expect(1, *HUNT, BANK, other, "--seeds", "1", *REPORTS)
        places = [place_of(result["locations"][0]) for result in self.results()]
        self.assertEqual(sorted(places), [(BANK, 1), (other, 1)])
        self.assertEqual(sorted(one[1]["file"] for one in self.annotations()), [BANK, other])
        self.assertEqual(len(junit_root(self.project / "out.xml")), 2)

    def test_an_inconclusive_hunt_and_its_merge_are_errors(self):
        self.set_bug(False)
        options = ["--seeds", "2", "--set", "limits.events=30", "--gaps", "warn"]
        self.expect(2, "seedbed", "hunt", BANK, *options, "--store", "s", *REPORTS)
        self.assertEqual(self.verdict(), ("error", "inconclusive"))
        self.assertRegex(self.notifications(), "warning: .* is inconclusive: 2 runs")
        (self.project / "out.xml").unlink()
        self.assertIn(self.start("seedbed", "merge", "s", *REPORTS).returncode, (2, 7))
        self.assertEqual(self.verdict(), ("error", "inconclusive"))

    def test_a_hunt_that_lacks_seeds_or_shards_is_incomplete(self):
        self.set_bug(False)
        self.expect(0, *HUNT, BANK, "--seeds", "3", *REPORTS)
        self.assertNotIn(VERDICT, (self.project / "out.xml").read_text())
        self.assertEqual(self.notifications(), "")
        self.expect(0, "seedbed", "hunt", BANK, "--seeds", "4", "--shard", "1/2", "--store", "s")
        self.expect(7, "seedbed", "merge", "s", *REPORTS)
        self.assertEqual(self.verdict(), ("error", "incomplete"))
        self.assertIn("is incomplete: shard 2 of 2", self.notifications())
        # The store has some runs, however few begin in time.
        options = ["--seeds", "1000000", "--time", "1ms", "--store", "s"]
        self.expect(0, "seedbed", "hunt", BANK, *options, *REPORTS)
        self.assertEqual(self.verdict(), ("skipped", "incomplete"))
        self.assertIn("the time was over after", self.notifications())

    def test_an_interrupted_regress_is_an_error(self):
        self.expect(1, *HUNT, BANK, "--seeds", "3", "--record", "kept")
        self.set_bug(False)
        command = ["seedbed", "regress", "kept", "--nearby", "100000", *REPORTS]
        options = {"cwd": self.project, "env": self.environment, "stdout": subprocess.PIPE}
        with subprocess.Popen(command, **options) as process:
            process.stdout.readline()
            process.send_signal(signal.SIGINT)
            process.communicate()
        self.assertEqual(process.returncode, 130)
        problem = junit_problems(self.project / "out.xml")["runs to its end"]
        self.assertEqual((problem.tag, problem.get("type")), ("error", "interrupted"))
        self.assertIn("error: regress was interrupted", self.notifications())

    def test_grades_keep_the_rules_of_junit(self):
        self.expect(0, "seedbed", "learn", "start", "echo", "--lang", "python", "--dir", "echo")
        self.expect(1, "seedbed", "learn", "grade", "echo", "--junit", "out.xml")
        self.assertTrue(junit_problems(self.project / "out.xml"))
        properties = junit_root(self.project / "out.xml").iter("property")
        most = [one for one in properties if one.get("name").endswith(".max_points")]
        self.assertEqual(sum(int(one.get("value")) for one in most), 100)

    def test_a_uniform_hunt_writes_a_page_beside_its_reproducer(self):
        self.expect(1, *HUNT, BANK, "--seeds", "3", "--record", "found", "--pages")
        page, reproducer = sorted((self.project / "found").iterdir())
        self.assertEqual(page, reproducer.with_suffix(".html"))
        self.assertIn("--pages requires --record", self.expect(4, *HUNT, BANK, "--pages"))

    def test_a_gap_in_the_coverage_is_a_warning(self):
        self.add_gap()
        self.expect(7, *HUNT, BANK, "--seeds", "1", *REPORTS)
        ((level, _, message),) = self.annotations()
        self.assertEqual(level, "warning")
        self.assertIn("never", message)
        self.assertEqual([one["level"] for one in self.results()], ["warning"])
        self.assertEqual(self.verdict(), ("error", "incomplete"))
        self.expect(0, *HUNT, BANK, "--seeds", "1", "--gaps", "warn", *REPORTS)
        self.assertEqual(self.verdict(), ("skipped", "incomplete"))
        self.assertRegex(self.notifications(), "warning: .* is incomplete: .*never")

    def test_regress_reports_each_reproducer(self):
        kept = self.project / "kept"
        kept.mkdir()
        self.expect(1, *HUNT, BANK, "--seeds", "3", "--record", "found")
        (reproducer,) = (self.project / "found").iterdir()
        for number in range(12):
            shutil.copy(reproducer, kept / f"{number:02}.repro")
        self.expect(1, "seedbed", "regress", "kept", *REPORTS)
        problems = junit_problems(self.project / "out.xml")
        self.assertEqual([one.tag for one in problems.values()], ["failure"] * 12)
        self.assertIn(ASSERTION, problems["00.repro"].get("message"))
        fingerprints = {str(one["partialFingerprints"]) for one in self.results()}
        self.assertEqual(len(fingerprints), 12)
        annotations = self.annotations()
        self.assertEqual(annotations[0][1]["line"], str(self.line_of_assertion()))
        self.assertEqual(place_of(self.results()[0]["relatedLocations"][0]), ("kept/00.repro", 1))
        self.assertEqual(annotations[9:], [("error", {}, "3 more are in the reports")])

    def test_a_regress_that_judged_nothing_is_an_error(self):
        self.expect(1, *HUNT, BANK, "--seeds", "3", "--record", "kept")
        self.set_bug(False)
        (self.scenarios / "assertion.txt").write_text("another name")
        self.expect(2, "seedbed", "regress", "kept", "--nearby", "1", *REPORTS)
        (problem,) = junit_problems(self.project / "out.xml").values()
        self.assertEqual((problem.tag, problem.get("type")), ("error", "inconclusive"))
        self.assertRegex(self.notifications(), "warning: .*inconclusive: .* nothing to judge")

    def test_a_gap_in_the_runs_of_regress_is_a_warning(self):
        self.expect(1, *HUNT, BANK, "--seeds", "3", "--record", "kept")
        self.set_bug(False)
        source = self.scenarios / "bank.py"
        refused = 'node.invoke("refund").fail("refused")\n    operation.ok('
        source.write_text(source.read_text().replace("operation.ok(", refused))
        output = self.expect(0, "seedbed", "regress", "kept", "--nearby", "1", *REPORTS)
        self.assertIn("warning: no `refund` ended ok", output)
        (skipped,) = junit_root(self.project / "out.xml").iter("skipped")
        self.assertEqual(skipped.get("type"), "incomplete")
        self.assertRegex(self.notifications(), "warning: .*incomplete: no `refund`")

    def test_a_stale_reproducer_of_a_built_in_protocol_is_an_error(self):
        self.expect(0, "seedbed", "run", "maelstrom/echo", "--seed", "1", "--record", "a.repro")
        file = self.project / "a.repro"
        line = 'choice { site: "network.loss" scope: "nobody" ordinal: 1 }'
        file.write_text(file.read_text().replace("script {", "script { " + line))
        self.expect(1, "seedbed", "regress", "a.repro", *REPORTS)
        (problem,) = junit_problems(self.project / "out.xml").values()
        self.assertEqual((problem.tag, problem.get("type")), ("error", "stale"))
        self.assertIn("matches nothing: ", problem.text)

    def test_files_that_cannot_be_written_are_refused_before_the_hunt(self):
        for options, cause in [
            (["--sarif", "no/out"], "no/out: cannot be written"),
            (["--annotations", "scenarios"], "scenarios: cannot be written"),
            (["--sarif", "out", "--junit", "./out"], "each report needs a file of its own"),
            (["--sarif", "out", "--sabotage"], "do not go together"),
        ]:
            (line,) = self.expect(4, *HUNT, BANK, *options).splitlines()
            self.assertIn(cause, line)

    def test_annotations_can_follow_the_report_in_a_redirected_output(self):
        command = f"{' '.join(HUNT)} {BANK} --seeds 3 --annotations /dev/fd/1 >log"
        self.expect(1, "sh", "-c", command)
        lines = (self.project / "log").read_text().splitlines()
        self.assertRegex(lines[0], "^FOUND ")
        self.assertRegex(lines[-1], "^::error ")
