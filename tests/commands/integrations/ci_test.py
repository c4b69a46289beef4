"""The GitHub action and the GitLab job. Their scripts run as written; caches and artifacts are
copies of the folders that the files name."""

import re
import shutil

from harness import full, slow
from packages import make_packages
from project import (
    ASSERTION,
    INTEGRATIONS,
    ProjectTest,
    junit_problems,
    sarif_run,
    workflow_commands,
    yaml_documents,
)

COMMIT = "0000000f" + "a" * 32
# The number of seeds ends these hunts, and not the clock.
FEW_SEEDS = "--seeds 12 --workers 1"


def copy_folder(source, target):
    if source.is_dir():
        shutil.copytree(source, target, symlinks=True, dirs_exist_ok=True)


@full
class GitHub(ProjectTest):
    def setUp(self):
        super().setUp()
        (self.action,) = yaml_documents(INTEGRATIONS / "github/action.yaml")
        self.caches = {}  # by key, the oldest first
        self.attempts = 0

    def job(self, **inputs):
        """Runs the action's steps in a clean workspace, and returns the exit code."""
        for left in (".seedbed-ci", "seedbed-results"):
            shutil.rmtree(self.project / left, ignore_errors=True)
        self.attempts += 1
        self.artifact = self.place / f"artifact-{self.attempts}"
        self.uploads = {}
        defaults = {name: one.get("default") for name, one in self.action["inputs"].items()}
        inputs = {name.replace("_", "-"): value for name, value in inputs.items()}
        self.assertLessEqual(inputs.keys(), defaults.keys())
        self.context = {f"inputs.{name}": value for name, value in (defaults | inputs).items()}
        self.context |= {"github.sha": COMMIT, "github.run_id": "7"}
        self.context["github.run_attempt"] = str(self.attempts)
        code = 0
        for step in self.action["runs"]["steps"]:
            if not self.holds(step.get("if", "success()"), code):
                continue
            if "run" in step:
                code = self.run_script(step)
            else:
                self.use(step["uses"].split("@")[0], self.expand_all(step["with"]))
        return code

    def expand(self, text):
        return re.sub(r"\$\{\{ (.*?) \}\}", lambda name: self.context[name[1]], text)

    def expand_all(self, values):
        return {name: self.expand(value) for name, value in values.items()}

    def holds(self, condition, code):
        first, *comparisons = condition.split(" && ")
        pairs = [comparison.split(" == ") for comparison in comparisons]
        is_due = {"always()": True, "success()": code == 0}[first]
        return is_due and all(f"'{self.context.get(name)}'" == value for name, value in pairs)

    def run_script(self, step):
        self.assertNotIn("${{", step["run"], "an input would become part of the script")
        outputs, summary = self.place / "outputs", self.place / "summary"
        for file in (outputs, summary):
            file.write_text("")
        ran = self.start(
            *["bash", "-eo", "pipefail", "-c", step["run"]],
            folder=self.project / self.expand(step["working-directory"]),
            GITHUB_ACTION_PATH=str(INTEGRATIONS / "github"),
            GITHUB_OUTPUT=str(outputs),
            GITHUB_STEP_SUMMARY=str(summary),
            **self.expand_all(step["env"]),
        )
        for line in outputs.read_text().splitlines():
            name, value = line.split("=")
            self.context[f"steps.{step['id']}.outputs.{name}"] = value
        self.log, self.summary = ran.stdout, summary.read_text()
        self.assertEqual(
            self.expand(self.action["outputs"]["exit-code"]["value"]), str(ran.returncode)
        )
        return ran.returncode

    def use(self, action, inputs):
        if action == "actions/cache/restore":
            prefixes = [inputs["key"], *inputs["restore-keys"].split()]
            keys = [key for one in prefixes for key in reversed(self.caches) if key.startswith(one)]
            if keys:
                copy_folder(self.caches[keys[0]], self.project / inputs["path"])
        elif action == "actions/cache/save":
            self.assertNotIn(inputs["key"], self.caches, "a cache cannot be overwritten")
            self.caches[inputs["key"]] = self.place / f"cache-{self.attempts}"
            copy_folder(self.project / inputs["path"], self.caches[inputs["key"]])
        elif action == "actions/upload-artifact":
            copy_folder(self.project / inputs["path"], self.artifact)
        else:
            self.assertEqual(action, "github/codeql-action/upload-sarif")
            self.uploads[inputs["category"]] = sarif_run(self.project / inputs["sarif_file"])

    @slow
    def test_a_bug_is_found_fixed_and_caught_when_it_returns(self):
        inputs = {"scenarios": "scenarios/*.textproto", "upload_sarif": "true"}
        self.assertEqual(self.job(**inputs, arguments="--fail-fast --workers 1"), 1, self.log)
        self.assertIn("bank.textproto  seed 16, explorer auto", self.log)
        self.assertIn("\n    FOUND ", self.summary)
        ((level, properties, message),) = workflow_commands(self.log)
        self.assertEqual((level, properties["file"]), ("error", "scenarios/bank.py"))
        self.assertIn(ASSERTION, properties["title"])
        (reproducer,) = self.artifact.glob("found/*.repro")
        self.assertIn("<html", reproducer.with_suffix(".html").read_text("utf-8"))
        self.assertIn(f"seedbed replay seedbed-results/found/{reproducer.name}", message)
        self.assertRegex(self.log, r"recorded .*, shrunk to \d+ faults? and \d+ operation")
        (failure,) = junit_problems(self.artifact / "hunt.xml").values()
        self.assertIn(reproducer.name, failure.get("message"))
        (result,) = self.uploads["seedbed/hunt"]["results"]
        for attachment in result["attachments"]:
            self.assertTrue((self.project / attachment["artifactLocation"]["uri"]).is_file())

        kept = self.scenarios / "regressions"
        kept.mkdir()
        shutil.copy(reproducer, kept)
        self.set_bug(False)
        self.assertEqual(self.job(**inputs, arguments=FEW_SEEDS), 0, self.log)
        self.assertRegex(self.log, "(?s)1 reproducer, 0 failed.*PASS ")
        self.assertEqual(workflow_commands(self.log), [])
        self.assertEqual([run["results"] for run in self.uploads.values()], [[], []])

        self.set_bug(True)
        self.assertEqual(self.job(**inputs), 1, self.log)
        ((_, properties, _),) = workflow_commands(self.log)
        self.assertEqual(properties["file"], "scenarios/bank.py")
        self.assertEqual(list(junit_problems(self.artifact / "regress.xml")), [reproducer.name])
        self.assertEqual(list(self.uploads), ["seedbed/regress"], "there was no hunt")

    def test_a_second_attempt_has_the_store_of_a_job_that_failed(self):
        inputs = {"scenarios": "bank", "arguments": "--fail-fast --workers 1"}
        self.assertEqual(self.job(**inputs), 1, self.log)
        self.assertNotIn("earlier hunts have run", self.log)
        (reproducer,) = self.artifact.glob("found/*.repro")
        self.assertEqual(self.job(**inputs, time="1ms"), 1, self.log)
        self.assertIn("earlier hunts have run", self.log)
        ((_, _, message),) = workflow_commands(self.log)
        self.assertIn(reproducer.name, message)
        self.assertTrue((self.artifact / "found" / reproducer.name).is_file())
        self.assertEqual(self.uploads, {})

    def test_inputs_and_the_output_of_the_program_stay_text(self):
        name = "$(touch ran) `touch ran`; a.textproto"
        (self.scenarios / "bank.textproto").rename(self.scenarios / name)
        (self.scenarios / "assertion.txt").write_text("##[warning]forged")
        code = self.job(
            scenarios=f"'{name}'\r\n",
            arguments="--fail-fast\r\n--workers=1",
            working_directory="scenarios",
        )
        self.assertEqual(code, 1, self.log)
        ((level, properties, _),) = workflow_commands(self.log)
        self.assertEqual((level, properties["file"]), ("error", "scenarios/bank.py"))
        self.assertTrue(properties["title"].startswith(name), properties)
        self.assertEqual(list(self.project.rglob("ran")), [])
        self.assertTrue((self.artifact / "hunt.sarif").is_file())

    def test_a_gap_fails_the_job_unless_a_warning_is_asked_for(self):
        self.add_gap()
        inputs = {"scenarios": "bank", "arguments": FEW_SEEDS}
        self.assertEqual(self.job(**inputs), 7, self.log)
        self.assertEqual(self.job(**inputs, gaps="warn"), 0, self.log)
        self.assertEqual([level for level, _, _ in workflow_commands(self.log)], ["warning"])

    def test_a_wheel_or_an_archive_provides_the_command(self):
        shutil.rmtree(self.place / "bin")
        for package in make_packages(self.project / "our packages"):
            code = self.job(
                package=f"our packages/seedbed-*{package.suffix}",
                scenarios="bank",
                arguments="--fail-fast --workers 1",
            )
            self.assertEqual(code, 1, self.log)
            self.assertIn("/.seedbed-ci/package/bin/seedbed runs hunt", self.log)
            self.assertIn(ASSERTION, self.log)

    def test_wrong_inputs_fail_the_job_and_are_named(self):
        (self.project / "damaged.tar.gz").write_text("damaged")
        for inputs, cause in [
            ({"scenarios": " "}, "names no scenario"),
            ({"scenarios": "none/*.textproto"}, "none/*.textproto"),
            ({"arguments": "--set 'a"}, "a quote that is not closed"),
            ({"time": "soon"}, "--time"),
            ({"gaps": "ignore"}, "not fail or warn"),
            ({"regressions": "missing"}, "missing: No such file"),
            ({"seedbed": "missing"}, "there is no command 'missing'"),
            ({"package": "missing.whl"}, "matches 0 files"),
            ({"package": "scenarios/bank.*"}, "matches 2 files"),
            ({"package": "scenarios/bank.py"}, "neither a wheel"),
            ({"package": "damaged.tar.gz"}, "could not be installed"),
        ]:
            self.assertEqual(self.job(**({"scenarios": "bank"} | inputs)), 4, self.log)
            self.assertIn(cause, self.log)


@full
class GitLab(ProjectTest):
    def setUp(self):
        super().setUp()
        (self.file,) = yaml_documents(INTEGRATIONS / "gitlab/seedbed.gitlab-ci.yml")
        # The cache already has an installation, in the layout that tests/consumer/wheel checks.
        venv = self.place / "cache/.seedbed-ci/venv"
        (venv / "share/seedbed").mkdir(parents=True)
        (venv / "share/seedbed/integrations").symlink_to(INTEGRATIONS)
        (self.place / "bin").rename(venv / "bin")
        for file in (venv / "installed.txt", self.project / "seedbed-requirements.txt"):
            file.write_text("seedbed.whl\n")

    def job(self, code):
        """Returns the log and the failures of the JUnit reports."""
        job = self.file["seedbed"]
        shutil.rmtree(self.project / ".seedbed-ci", ignore_errors=True)
        shutil.rmtree(self.project / "seedbed-results", ignore_errors=True)
        paths = [path for cache in job["cache"] for path in cache["paths"]]
        for path in paths:
            copy_folder(self.place / "cache" / path, self.project / path)
        variables = {
            name: value.replace("$CI_COMMIT_SHA", COMMIT)
            for name, value in job["variables"].items()
        }
        script = "\n".join(job["before_script"] + job["script"])
        log = self.expect(code, "bash", "-ec", script, SEEDBED_ARGUMENTS=FEW_SEEDS, **variables)
        self.assertEqual({one["when"] for one in [*job["cache"], job["artifacts"]]}, {"always"})
        shutil.rmtree(self.place / "cache")
        for path in paths:
            copy_folder(self.project / path, self.place / "cache" / path)
        reports = list(self.project.glob(job["artifacts"]["reports"]["junit"]))
        self.assertNotEqual(reports, [])
        return log, [name for report in reports for name in junit_problems(report)]

    def test_a_wheel_or_an_archive_replaces_the_cached_installation(self):
        (self.project / "seedbed-requirements.txt").unlink()
        for package in make_packages(self.project / "our packages"):
            self.environment["SEEDBED_PACKAGE"] = f"our packages/{package.name}"
            log, (failure,) = self.job(1)
            self.assertIn("/.seedbed-ci/venv/bin/seedbed runs hunt", log)
            self.assertIn(ASSERTION, failure)

    def test_a_wrong_package_ends_the_job(self):
        script = "\n".join(self.file["seedbed"]["before_script"])
        for code, package, cause in [(4, "a.zip", "neither a wheel"), (1, "a.tar.gz", "a.tar.gz")]:
            self.assertIn(cause, self.expect(code, "bash", "-ec", script, SEEDBED_PACKAGE=package))

    def test_the_job_fails_with_the_bug_and_passes_without(self):
        _, (failure,) = self.job(1)
        self.assertIn(ASSERTION, failure)
        (artifacts,) = self.file["seedbed"]["artifacts"]["paths"]
        found = sorted(file.suffix for file in (self.project / artifacts / "found").iterdir())
        self.assertEqual(found, [".html", ".repro"])
        self.set_bug(False)
        self.assertEqual(self.job(0)[1], [])
        self.assertIn("earlier hunts have run", self.job(0)[0])
