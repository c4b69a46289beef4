"""Seedbed's plugin for pytest. A test states a scenario, and fails if a seed breaks a check.

    def test_store(hunt):
        hunt(Role(store, count=3), Role(user, count=2, client=True), checker=stored_once)

Each node imports the test's module, and thereby this one, so it imports as little as possible.
"""

from __future__ import annotations

import os
from collections.abc import Callable, Mapping, Sequence
from typing import Literal, Protocol, TypeAlias

__all__ = ["Database", "Hunt", "Program", "Role", "SeedbedWarning"]

# A function at the top level of a module, a functools.partial of one, a command line, or the path
# of an executable. A role's function gets a seedbed.Node, and a checker's a seedbed.Run.
Program: TypeAlias = Callable[..., object] | str | os.PathLike[str]


class Role:
    """Nodes that run the same program. `fields` are any other fields of a scenario's role.

    The name defaults to that of the function, or of the command's executable. `env` may be a dict.
    `service` has the role's fields of `options.service`, such as `image`, and implies real servers.
    """

    def __init__(
        self,
        program: Program | None = None,
        *,
        name: str | None = None,
        count: int = 1,
        client: bool = False,
        **fields: object,
    ) -> None:
        self.fields = {"name": name, "command": program, "count": count, "client": client, **fields}


class Database(Role):
    """A database of the host, which the other roles reach by its name. That defaults to `kind`."""

    def __init__(
        self,
        kind: Literal["postgres", "mariadb", "redis"],
        *,
        name: str | None = None,
        schema: str | os.PathLike[str] | list[str] | None = None,
        service: Mapping[str, object] | None = None,
        **fields: object,
    ) -> None:
        service = {"database": kind, "schema": schema, **(service or {})}
        super().__init__(name=name or kind, service=service)
        self.fields.update(fields)


class Hunt(Protocol):
    """The type of the fixture `hunt`."""

    def __call__(
        self,
        *roles: Role,
        file: str | os.PathLike[str] | None = None,
        set: Sequence[str] = (),
        seeds: int = 100,
        explorer: str = "uniform",
        gaps: Literal["fail", "warn"] = "fail",
        max_inconclusive_percent: float = 10,
        **fields: object,
    ) -> None:
        """Replays the test's kept reproducers, runs the seeds, and fails the test on a finding.

        `fields` are those of a scenario: a dict for a message, a list for a repeated field, and
        a pair for a range. `file` names a scenario or a Compose file instead. `set` is as for
        `seedbed hunt --set`. Relative paths start at the folder of the test's file.
        With `explorer="auto"`, real servers start once for many runs.
        """


class SeedbedWarning(UserWarning):
    """A hunt has passed, but has shown less than it should."""
