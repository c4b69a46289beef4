"""The built-in systems and their scenarios."""

import re
from functools import cache

from suite.tree import ROOT

PROTOCOLS_OF_PROGRAMS = ("maelstrom", "servers")


@cache
def protocols() -> list[str]:
    return re.findall(r"^\w+", (ROOT / "protocols/list.txt").read_text(), re.MULTILINE)


def built_in_systems() -> list[str]:
    return [name for name in protocols() if name not in PROTOCOLS_OF_PROGRAMS]


def scenario_names() -> list[str]:
    """Those of the baseline. The hashes of real servers depend on the machine's programs."""
    files = sorted(ROOT.glob("scenarios/*/*.textproto"))
    return [f"{file.parent.name}/{file.stem}" for file in files if file.parent.name != "servers"]
