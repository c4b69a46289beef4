"""What the tests share: a user's project in a temporary folder, and readers of the reports."""

import json
import os
import re
import shutil
import subprocess
import tempfile
import unittest
import xml.etree.ElementTree as ElementTree
from decimal import Decimal
from pathlib import Path

from harness import ROOT, SEEDBED, run

INTEGRATIONS = ROOT / "integrations"
ASSERTION = "each deposit counts once"

# A fifth of the replies is lost, so nearly every run shows the bug.
SCENARIO = """\
command: "/usr/bin/python3 -S bank.py"
role { name: "bank" }
role { name: "customer" client: true }
workload { operations: 12 }
faults { end_ms: 3000 rate { fault: "message_loss" permille: 200 } }
"""


class ProjectTest(unittest.TestCase):
    """`project` is a git repository with scenarios/bank.textproto. `seedbed` is on the PATH."""

    def setUp(self):
        self.place = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="seedbed-")))
        self.project = self.place / "my project"
        self.scenarios = self.project / "scenarios"
        self.scenarios.mkdir(parents=True)
        (self.project / ".git").mkdir()
        shutil.copy(ROOT / "nodes/python/seedbed.py", self.scenarios)
        shutil.copy(ROOT / "tests/commands/integrations/bank.py", self.scenarios)
        (self.scenarios / "bank.textproto").write_text(SCENARIO)
        (self.scenarios / "assertion.txt").write_text(ASSERTION)
        (self.place / "bin").mkdir()
        (self.place / "bin/seedbed").symlink_to(SEEDBED)
        self.environment = {
            name: value
            for name, value in os.environ.items()
            if not name.startswith(("SEEDBED", "PARALLEL", "GITHUB_", "SHELL"))
        }
        self.environment.update(HOME=str(self.place), PATH=f"{self.place}/bin:{os.environ['PATH']}")

    def set_bug(self, has_bug):
        source = self.scenarios / "bank.py"
        source.write_text(re.sub(r"HAS_BUG = \w+", f"HAS_BUG = {has_bug}", source.read_text()))

    def add_gap(self):
        """Makes the bank pass, but miss a goal."""
        self.set_bug(False)
        source = self.scenarios / "bank.py"
        goal = 'node.sometimes(False, "never")\n    operation.ok('
        source.write_text(source.read_text().replace("operation.ok(", goal))

    def start(self, *command, code=None, folder=None, **variables):
        """Returns the finished process, whose stdout includes its stderr."""
        return run(code, *command, cwd=folder or self.project, env=self.environment | variables,
                   stderr=subprocess.STDOUT)

    def expect(self, code, *command, **options):
        """Returns the output of a command that must exit with `code`."""
        return self.start(*command, code=code, **options).stdout


# What junit-10.xsd of Jenkins' xUnit plugin allows of the elements that Seedbed writes: the
# required attributes, the optional ones, and the children.
JUNIT_RULES = {
    "testsuites": ("", "name time tests failures errors", "testsuite"),
    "testsuite": ("name tests failures errors", "time skipped file", "properties testcase"),
    "properties": ("", "", "property"),
    "property": ("name value", "", ""),
    "testcase": ("name", "time classname", "skipped error failure"),
    **{tag: ("", "type message", "") for tag in ("skipped", "error", "failure")},
}


def junit_root(path):
    """The root of a file that keeps those rules, and whose counts and times add up."""
    root = ElementTree.parse(path).getroot()
    for element in root.iter():
        required, optional, children = (set(words.split()) for words in JUNIT_RULES[element.tag])
        assert required <= set(element.attrib) <= required | optional, element.attrib
        assert {child.tag for child in element} <= children, element.tag
    for suite in (root, *root):
        for count, tag in (("tests", "testcase"), ("failures", "failure"), ("errors", "error")):
            assert int(suite.get(count)) == len(list(suite.iter(tag))), (count, suite.attrib)
        times = [Decimal(case.get("time")) for case in suite.iter("testcase")]
        assert Decimal(suite.get("time")) == sum(times), suite.attrib
    return root


def junit_problems(path):
    """The elements `failure` and `error`, by the names of their cases."""
    cases = junit_root(path).iter("testcase")
    return {case.get("name"): one for case in cases for one in case if one.tag != "skipped"}


def yaml_documents(path):
    try:
        import yaml
    except ImportError:
        raise unittest.SkipTest("package python3-yaml is not installed") from None
    return list(yaml.safe_load_all(path.read_text()))


def sarif_run(path):
    (only,) = json.loads(path.read_text("utf-8"))["runs"]
    return only


def workflow_commands(output):
    """The commands that GitHub's runner would act on, as (name, properties, message)."""

    def decoded(text):
        return re.sub("%(25|0A|0D|3A|2C)", lambda code: chr(int(code[1], 16)), text)

    commands, token = [], None
    for line in re.split("[\r\n]", output):
        found = re.match(r"\s*::([\w-]+)(.*?)::(.*)", line)
        found = found or re.search(r"##\[([\w-]+)(.*?)\](.*)", line)
        if found is None:
            continue
        name, properties, message = found.groups()
        if token is not None:
            token = None if name == token else token
        elif name == "stop-commands":
            token = message
        else:
            pairs = [pair.split("=", 1) for pair in properties.strip().split(",") if pair]
            commands.append((name, {key: decoded(text) for key, text in pairs}, decoded(message)))
    return commands
