"""`seedbed test` by itself, with a scenario's file."""

import json
import os
import sys
from xml.etree import ElementTree

import harness
import pytest

MAIN = """
import seedbed
node = seedbed.Node()
if node.role == "counter":
    node.run(lambda: counter(node, durable=os.path.exists("fixed")))
user(node)
if os.path.exists("hopeful"):
    node.sometimes(False, "a miracle")
node.run()
"""
SCENARIO = f"""
command: "{os.path.basename(sys.executable)} main.py"
role {{ name: "counter" }}
role {{ name: "user" client: true }}
workload {{ operations: 8 final_operations: 1 minimum_ok_percent: 0 }}
faults {{ dose {{ fault: "crash" odds_percent: 100 }} }}
"""


@pytest.fixture
def seedbed(project, monkeypatch):
    """Runs the command above the project, expects the exit code, and returns the output."""
    project.write(MAIN, "main.py")
    project.write(SCENARIO, "it.textproto", prelude="")
    monkeypatch.setenv("PATH", f"{os.path.dirname(sys.executable)}:{os.environ['PATH']}")

    def run(*options, code, scenario=f"{project.folder.name}/it.textproto"):
        ended = harness.run(code, harness.SEEDBED, "test", scenario, "--workers=1", *options,
                            cwd=project.folder.parent)
        return json.loads(ended.stdout) if "--json" in options else ended.output

    return run


@pytest.mark.parametrize("explorer", ["uniform", "auto"])
def test_a_finding_is_kept_beside_the_scenario_and_fails_until_the_fix(project, seedbed, explorer):
    found = seedbed("--json", f"--explorer={explorer}", "--shrink-time=10m", code=1)
    (kept,) = project.folder.glob("seedbed_reproducers/it/numbers_are_new-*.repro")
    assert found["outcome"] == "finding" and project.folder.parent / found["reproducer"] == kept
    assert "CRASH" in found["report"] and "ran out of time" not in found["message"]

    again = seedbed(code=1)
    assert again.startswith("REGRESSION") and "CRASH" in again and kept.name in again

    (project.folder / "fixed").touch()
    fixed = seedbed("--json", "--seeds=2", code=0)
    assert fixed["outcome"] == "pass" and fixed["hunt"]["runs"] == 2 and not fixed["warnings"]
    assert [(one["failed"], one["nearby_runs"] > 0) for one in fixed["replays"]] == [(False, True)]


def test_the_report_says_that_shrinking_ran_out_of_time(seedbed):
    assert "Shrinking ran out of time" in seedbed("--shrink-time=1ms", code=1)


def test_a_finding_is_reported_even_if_it_cannot_be_kept(seedbed):
    output = seedbed("--shrink-time=1ms", "--reproducers=/proc/absent", code=1)
    assert "numbers are new" in output and "was not kept" in output


def test_a_hunt_that_is_not_whole_is_no_pass(project, seedbed):
    (project.folder / "fixed").touch()
    late = seedbed("--json", "--seeds=1000000", "--time=1ms", code=7)
    assert late["outcome"] == "out-of-time" and "of 1000000 seeds" in late["message"]

    (project.folder / "hopeful").touch()
    junit = project.folder.parent / "junit.xml"
    assert seedbed("--seeds=1", f"--junit={junit}", code=7).startswith("INCOMPLETE")
    assert "a miracle" in ElementTree.parse(junit).find(".//error[@type='gaps']").text
    warned = seedbed("--json", "--seeds=1", "--gaps=warn", f"--junit={junit}", code=0)
    assert "a miracle" in ElementTree.parse(junit).find(".//skipped").get("message")
    assert "a miracle" in warned["gaps"][0] and "a miracle" in warned["warnings"][0]


@pytest.mark.parametrize(
    "options",
    [
        ["--gaps=ignore"],
        ["--max-inconclusive=nan"],
        ["--max-inconclusive=101"],
        ["--optional-fault=crush"],
        ["--shrink-time=soon"],
        ["--seeds=5..4"],
        ["--seed=1", "--seeds=2"],
    ],
)
def test_a_bad_option_is_named(seedbed, options):
    assert "error: " + options[0].split("=")[0] in seedbed(*options, code=4)
