"""The groups of tests, and the files on which the result of each depends.

A group is left out of a run if it has passed with the same contents of those files (record.py).
A file that no group names, such as the top CMakeLists.txt, counts for every group.
tests/suite/declarations_test.py checks the table against what the code includes and mentions.
"""

import re
from dataclasses import dataclass


def folders(parent: str, names: str) -> tuple[str, ...]:
    return tuple(f"{parent}/{name}/" for name in names.split())


@dataclass(frozen=True)
class Sources:
    """The paths that begin with one of `prefixes`, and with none of `but`."""

    prefixes: tuple[str, ...]
    but: tuple[str, ...] = ()

    def __contains__(self, path: str) -> bool:
        return path.startswith(self.prefixes) and not path.startswith(self.but)


ENGINE = Sources((
    *folders("sim", "core child world trace fault history check workload run explore report"),
    # sim/explore reads what the supervisor has logged, through these headers.
    *(f"sim/guest/{name}.h" for name in """
        call_log data/content data/disk_callers data/file_system_type data/range_set data/storage
        epoch file_attributes files/file_id files/lock_table output_log run_inputs
        run_state""".split()),
    "web/dist/",
))
PROGRAMS = Sources((
    *folders("sim", "guest image programs compose"),
    *folders("protocols", "maelstrom servers"),
    *folders("scenarios", "maelstrom servers"),
    "nodes/",
))
SYSTEMS = Sources(("protocols/", "scenarios/"), but=(
    *PROGRAMS.prefixes, "protocols/CMakeLists.txt", "protocols/list.txt", "protocols/registry.",
))
COMMAND_LINE = Sources(("tools/cli/", "sim/real/", "exercises/"))
PAGE = Sources(("web/",))
MANUAL = Sources(("docs/", "results/", "README.md", "CONTRIBUTING.md", "CHANGELOG.md"))
INTEGRATIONS = Sources(("integrations/",))
PACKAGES = Sources(("tools/dev/release", "tools/dev/packaging/", "tools/dev/wheel_hook.py"))
FIXTURES = Sources((
    "tests/check/message_event.h", "tests/check/script.", "tests/check/transactions/toy_store.",
    "tests/world/fixture.h", "tests/world/wire.proto",
))
RELEASED_FILES = Sources(("tests/released/files/", "tests/released/files-"))
PRODUCT = (ENGINE, PROGRAMS, SYSTEMS, COMMAND_LINE)


@dataclass(frozen=True)
class Group:
    name: str
    tests: tuple[str, ...]  # folders; they count as sources too
    sources: tuple[Sources, ...] = ()
    reads_everything: bool = False

    def names(self, path: str) -> bool:
        return path.startswith(self.tests) or any(path in sources for sources in self.sources)

    def depends_on(self, path: str) -> bool:
        return self.reads_everything or self.names(path) or not any(g.names(path) for g in GROUPS)


# These tests link every protocol. Their cases for one built-in system belong to the group
# `systems`, and all their other tests to `commands`.
TESTS_OF_ALL_PROTOCOLS = folders(
    "tests", "components determinism explorers fault mutants regressions scenarios")
CASE_OF_A_PROGRAM = re.compile("maelstrom|servers", re.IGNORECASE)

GROUPS = (
    Group(
        "engine",
        folders("tests", "check core fuzz history report run trace workload world"),
        (ENGINE, Sources(("docs/reference/isolation.md",))),
    ),
    Group(
        "systems",
        folders("tests", """
            cache calvin choreography clocks cockroach crdt crdt_counter crypto dynamo event_log
            evidence idempotent isolation journal locks migration modes movable outbox parts
            primary_backup raft saga services sessions sharding spanner storage text timeline
            two_phase_commit"""),
        (ENGINE, SYSTEMS, FIXTURES, Sources((*TESTS_OF_ALL_PROTOCOLS, "docs/reference/faults.md"))),
    ),
    Group(
        "programs",
        folders("tests", """
            compose composer coverage data_directory differential exec gaps guest images invariants
            kept_tests known_bugs libraries load maelstrom outside_suites programs python
            real_servers servers service_models slow_runs stores traffic varied"""),
        (ENGINE, PROGRAMS, COMMAND_LINE, RELEASED_FILES, Sources((
            "docs/guide/real_servers.md", "docs/guide/your_own_workload.md",
            "docs/guide/outside_services.md", "docs/reference/libraries/server_clients.md",
            "docs/reference/syscalls.md"))),
    ),
    Group(
        "commands",
        TESTS_OF_ALL_PROTOCOLS + folders("tests", """
            bench choose cli debugger explain explore exports fresh_mutants hunts integrations
            journey learn libraft page play portable real redis_cluster"""),
        (*PRODUCT, PAGE, INTEGRATIONS, FIXTURES, RELEASED_FILES, Sources((
            "docs/examples/", "docs/reference/faults.md", "tests/guest/programs/",
            "tests/python/requirements.txt", "tests/python/venv.sh"))),
    ),
    Group(
        "packaging",
        folders("tests", "consumer released setup"),
        (*PRODUCT, INTEGRATIONS, PACKAGES,
         Sources(("docs/guide/install.md", "tests/python/venv.sh"))),
    ),
    Group(
        "manual",
        folders("tests", "docs"),
        (*PRODUCT, INTEGRATIONS, MANUAL, FIXTURES,
         Sources((*folders("tests/consumer", "register trips"), "tests/exec/timing.c"))),
    ),
    Group("pins", (), (PACKAGES,)),
    Group("tree", folders("tests", "suite tidy"), reads_everything=True),
)

# A short test of each system and of each way to run a program. It is never left out.
SMOKE_TESTS = "tests/smoke/"


def groups_in(folder: str) -> list[str]:
    """The names of the groups that may have tests in `folder`, such as "tests/raft/"."""
    names = [group.name for group in GROUPS if folder in group.tests]
    return names + ["systems"] * (folder in TESTS_OF_ALL_PROTOCOLS)


def group_of(folder: str, test: str) -> str | None:
    """None for a test that is in no group, and so always runs."""
    is_case = "/" in test
    if folder in TESTS_OF_ALL_PROTOCOLS and is_case and not CASE_OF_A_PROGRAM.search(test):
        return "systems"
    return next(iter(groups_in(folder)), None)
