"""What is measured: the logic of each system or shared part, and the scenarios that run it."""

import re
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
PROTOCOLS = ROOT / "protocols"
# Checks, specs, planted bugs and forgeries, the wording of reports, and code for earlier releases.
NOT_LOGIC = re.compile(r"(^|/)(checks/|invariants|weaknesses|spec[._]|mutants|words|spans\."
                       r"|descri(be|ption)|field_text|tampering|forger|altered_token)")
# Raft's own server does not run this code. It counts as a part of the systems that embed Raft.
GROUP_MEMBER = "raft/server/group_member"


@dataclass(frozen=True)
class Subject:
    name: str  # its folder in protocols/, or GROUP_MEMBER
    scenarios: tuple[str, ...]

    def files(self) -> list[str]:
        if self.name == GROUP_MEMBER:
            return [f"protocols/{GROUP_MEMBER}{suffix}" for suffix in (".cc", ".h")]
        folder = PROTOCOLS / self.name
        return [str(path.relative_to(ROOT)) for path in sorted(folder.rglob("*"))
                if path.suffix in (".cc", ".h") and path.with_suffix("") != PROTOCOLS / GROUP_MEMBER
                and not NOT_LOGIC.search(str(path.relative_to(folder)))]


def protocol_of(scenario: str) -> str | None:
    """Returns None for a scenario of components."""
    text = (ROOT / "scenarios" / f"{scenario}.textproto").read_text()
    match = re.search(r'^protocol: "(\w+)"', text, re.MULTILINE)
    return match[1] if match else None


def system_of(scenario: str) -> str:
    return protocol_of(scenario) or scenario.partition("/")[0]


def parts_of(folder: str) -> set[str]:
    """Returns the shared parts that a folder links, also through other parts."""
    linked = re.findall(r"seedbed::(\w+)", (PROTOCOLS / folder / "CMakeLists.txt").read_text())
    parts = {f"parts/{name}" for name in linked if (PROTOCOLS / "parts" / name).is_dir()} - {folder}
    embedded = {GROUP_MEMBER} if "raft" in linked and folder != "raft" else set()
    return parts.union(embedded, *map(parts_of, parts))


def all_subjects() -> dict[str, Subject]:
    scenarios: dict[str, list[str]] = {}
    for path in sorted(ROOT.glob("scenarios/*/everything*.textproto")):
        scenario = f"{path.parent.name}/{path.stem}"
        system = system_of(scenario)
        for name in (system, *parts_of(system)):
            scenarios.setdefault(name, []).append(scenario)
    return {name: Subject(name, tuple(scenarios[name])) for name in sorted(scenarios)}
