"""tools/dev/known_bugs passes only if the bug is found and the fixed version is clean."""

import importlib.util
import os
import pathlib
import tempfile
import unittest
import zipfile

from harness import full, require_supervisor, run

TOOL = pathlib.Path(__file__).resolve().parents[3] / "tools/dev/known_bugs"
SCENARIO = """protocol: "servers"
role { name: "idle" command: "sleep 1000" }
role { name: "user" client: true command: "sh -c '. ${{PYTHONPATH%%:*}}/toy.sh' {draw:n|1|2|3|4}" }
faults { end_ms: 1000 } limits { progress_ms: 1000 settle_ms: 0 }
"""
CHECK = """check() { echo '{"type": "assert", "kind": "always", "name": "'$1'", "holds": '$2'}'; }
exec >>$SEEDBED_RECORDS; check runs true
"""
VERSIONS = {
    "1": "if [ $0 = 3 ]; then check durable false; fi",
    "2": "if [ $0 = 4 ]; then check ordered false; fi",
    "3": "",
    "4": "exit 1",
    "5": 'if [ $0 = 3 ] && [ "$LOSES" ]; then check durable false; fi',
    "6": "if [ $0 = 3 ]; then check ordered false; fi",
}


@full
@unittest.skipUnless(importlib.util.find_spec("ensurepip"), "package python3-venv is not installed")
class Benchmark(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        require_supervisor()
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        (cls.folder / "s.textproto").write_text(SCENARIO)
        for version, bug in VERSIONS.items():
            with zipfile.ZipFile(cls.folder / f"toy-{version}-py3-none-any.whl", "w") as wheel:
                about = f"toy-{version}.dist-info"
                wheel.writestr("toy.sh", CHECK + bug)
                wheel.writestr(f"{about}/METADATA", f"Name: toy\nVersion: {version}\n")
                wheel.writestr(f"{about}/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\n")
                wheel.writestr(f"{about}/RECORD", "")

    def expect(self, status, text, *words):
        ran = run(status, TOOL, *words, env=os.environ | {"XDG_CACHE_HOME": str(self.folder)})
        self.assertIn(text, ran.stderr if status == 4 else ran.stdout)

    def toy(self, faulty, fixed, finding="['durable']"):
        (self.folder / "toy.toml").write_text(f"""
            scenario = "{self.folder}/s.textproto"
            install.pip = ["--no-index", "{self.folder}/toy-{{version}}-py3-none-any.whl"]
            [[bug]]
            name = "toy-loss"
            report = "none"
            summary = "A write is lost"
            faulty = "{faulty}"
            fixed = "{fixed}"
            finding = {finding}""")
        return "--projects", self.folder

    def test_a_found_bug_with_a_clean_control_passes(self):
        self.expect(0, "| `durable` | 3 passes the faults and 20 runs |", *self.toy(1, 3))

    def test_a_control_with_a_finding_fails(self):
        self.expect(1, "1 has the bug too", *self.toy(1, 1))
        self.expect(1, "2 has other findings in", *self.toy(1, 2))

    def test_a_control_may_have_only_the_bugs_that_are_recorded_for_its_version(self):
        def with_other_bug(fixed, also_in, finding):
            words = self.toy(1, fixed, "['^durable']")
            with (self.folder / "toy.toml").open("a") as project:
                project.write(f"""
                    [[bug]]
                    name = "toy-order"
                    report = "none"
                    summary = "Writes are reordered"
                    faulty = "2"
                    also_in = ["{also_in}"]
                    finding = ["{finding}"]""")
            return *words, "toy-loss"

        self.expect(0, " `toy-order` |", *with_other_bug(2, 2, "ordered"))
        self.expect(1, "2 has other findings", *with_other_bug(2, 3, "ordered"))
        self.expect(1, "2 has other findings", *with_other_bug(2, 2, "unique"))
        self.expect(0, "the faults show `toy-order`", *with_other_bug(6, 6, "ordered"))
        self.expect(1, "6 does not pass the finding's faults", *with_other_bug(6, 2, "ordered"))
        self.expect(1, "1 has the bug too", *with_other_bug(1, 1, "durable"))

    def test_the_variables_of_a_project_reach_its_programs(self):
        self.toy(5, 3)
        project = self.folder / "toy.toml"
        project.write_text('environment.LOSES = "yes"\n' + project.read_text())
        self.expect(0, "| `durable` |", "--projects", self.folder)

    def test_a_safe_setting_of_the_same_version_can_be_the_control(self):
        def with_setting(faulty, fixed):
            words = self.toy(5, 5)
            project = self.folder / "toy.toml"
            project.write_text(
                'control_runs = 3\nsettings.lossy.hunt = ["--set", "role[user].env=LOSES=yes"]\n'
                + project.read_text().replace('faulty = "5"', f'faulty = "{faulty}"')
                                     .replace('fixed = "5"', f'fixed = "{fixed}"'))
            return words

        self.expect(0, "| `durable` | 5 passes ", *with_setting("5 lossy", "5"))
        self.expect(1, "| 5 lossy ", *with_setting("5 lossy", "5 lossy"))
        self.expect(4, "toy has no setting 'losy'", *with_setting("5 losy", "5"))

    def test_another_finding_does_not_count_as_the_bug(self):
        self.expect(1, "| toy-loss | 2 | missed in", *self.toy(2, 3), "--core-seconds", "1")

    def test_mistakes_are_named(self):
        self.expect(4, "cannot install toy-9", *self.toy(9, 3))
        self.expect(4, "the set-up of toy 4 is broken", *self.toy(4, 3))
        self.expect(4, "no project or bug 'tyo'", *self.toy(1, 3), "tyo")
        self.expect(4, "needs either a list `finding`", *self.toy(1, 3, "'durable'"))

    def test_the_projects_of_the_repository_can_be_read(self):
        self.expect(0, "| etcd |", "--list")
