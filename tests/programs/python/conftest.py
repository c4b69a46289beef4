"""The fixture `project`: a folder in which a test writes files and runs pytest, as a user does."""

import sys
import textwrap
from pathlib import Path
from xml.etree import ElementTree

import pytest

sys.path.append(str(Path(__file__).resolve().parents[2] / "harness"))

from harness import SEEDBED, run

# A counter that forgets its value in a crash, unless it is `durable`.
COUNTER = """
import functools, os, random
from pytest_seedbed import Role

async def counter(node, durable=False):
    count = len((await node.rpc("disk", {"type": "recover"}))["records"]) if durable else 0

    @node.on("next")
    async def next_number(request):
        nonlocal count
        number = count = count + 1
        await node.rpc("disk", {"type": "append", "record": 0})
        await node.rpc("disk", {"type": "sync"})
        return {"number": number}

def user(node):
    seen = set()

    @node.on_turn
    async def turn(turn):
        op = node.invoke("next")
        reply = await node.rpc("n1", {"type": "next"}, timeout_ms=200)
        if not reply.ok:
            return op.unknown(reply["text"])
        op.ok(reply["number"])
        node.always(reply["number"] not in seen, "numbers are new", seen)
        seen.add(reply["number"])

DURABLE = Role(functools.partial(counter, durable=True))
USER = Role(user, client=True)
SMALL = {"workload": {"operations": 8, "final_operations": 1, "minimum_ok_percent": 0}}
CALM = {**SMALL, "faults": False, "seeds": 2}
"""


class Project:
    def __init__(self, folder):
        self.folder = folder

    def write(self, text, name="test_it.py", prelude=COUNTER):
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(prelude + textwrap.dedent(text))
        return path

    def pytest(self, *arguments, code, cwd=None):
        """Runs pytest, expects the exit code, and returns the output.

        Shrinking takes dozens of runs, so a test that needs it passes --seedbed-shrink-time.
        """
        command = [sys.executable, "-m", "pytest", "-p", "pytest_seedbed.plugin", "-q"]
        command += [f"--basetemp={self.folder.parent / 'temporary'}", "--seedbed-workers=1"]
        command += [f"--seedbed-command={SEEDBED}", "--seedbed-shrink-time=1ms"]
        return run(code, *command, *arguments, cwd=cwd or self.folder).output

    def failures(self, *arguments):
        """Runs pytest, and returns the message of each test that has failed, by its name."""
        self.pytest("--junitxml=junit.xml", *arguments, code=1)
        cases = ElementTree.parse(self.folder / "junit.xml").iter("testcase")
        return {case.get("name"): bad.text for case in cases for bad in case.iter("failure")}

    def kept(self):
        return sorted(self.folder.rglob("seedbed_reproducers/*/*/*.repro"))


@pytest.fixture
def project(tmp_path):
    return Project(tmp_path / "the user's project")
