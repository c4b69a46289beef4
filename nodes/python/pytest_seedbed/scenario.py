"""Turns the arguments of hunt() into a scenario in JSON."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Literal

from . import Role
from .command import Failure
from .programs import command_line, default_name


@dataclass(frozen=True)
class Scenario:
    """A scenario's file, and what the plugin must know about its content."""

    path: Path
    text: str
    assignments: Sequence[str]
    is_generated: bool = False  # from the arguments of hunt()

    def arguments(self) -> list[str]:
        """The arguments of `seedbed test` that describe this scenario."""
        arguments = [f"--set={assignment}" for assignment in self.assignments]
        if self.is_generated:
            arguments.append(f"--generated={self.path.stem}")
        return [*arguments, "--", str(self.path)]

    def explain_refusal(self, error: str) -> str:
        """The message for a scenario that the command has refused with `error`."""
        message = f"the scenario is invalid\n{error}"
        if not self.is_generated:
            return message
        lines = enumerate(self.text.split("\n"), 1)
        listing = "\n".join(f"{number:4}  {line}" for number, line in lines)
        file = re.escape(f"{self.path.parent.name}/{self.path.name}")
        message = re.sub(rf"\S*{file}", "scenario", message)
        return f"{message}\n\nThe arguments of hunt() give this scenario:\n{listing}"


def from_file(file: str | os.PathLike[str], assignments: Sequence[str], folder: Path) -> Scenario:
    """The scenario of a file. Its path stays relative, as do those in reproducers."""
    try:
        content = (folder / file).read_bytes()
    except OSError as error:
        raise Failure(f"cannot read the scenario {folder / file}: {error.strerror}") from None
    encoding = "utf-16" if content.startswith((b"\xff\xfe", b"\xfe\xff")) else "utf-8-sig"
    path = Path(os.path.relpath((folder / file).resolve(), folder.resolve()))
    return Scenario(path, content.decode(encoding, errors="replace"), assignments)


def from_fields(
    roles: Sequence[Role],
    given: Mapping[str, Any],
    assignments: Sequence[str],
    folder: Path,
    path: Path,
) -> Scenario:
    """Writes the scenario to `path`. Its programs start in `folder`."""
    for role in roles:
        if not isinstance(role, Role):
            raise Failure(f"hunt() takes Role(...) or file=..., and not {role!r}")
    fields = {name: value for name, value in given.items() if value is not None}
    fields["role"] = [dict(role.fields) for role in roles] + _messages(fields.get("role", []))
    fields["checker"] = _messages(fields.get("checker", []))
    for role_fields in fields["role"]:
        if isinstance(variables := role_fields.get("env"), Mapping):
            role_fields["env"] = [f"{name}={value}" for name, value in variables.items()]
        role_fields["name"] = role_fields.get("name") or default_name(role_fields.get("command"))
    _move_services_to_options(fields)
    if fields["role"] or "command" in fields:
        has_placeholders = fields.get("protocol") == "servers"
        _locate(fields, "node", folder, folder, has_placeholders)
        for role_fields in fields["role"]:
            _locate(role_fields, "node", folder, fields["directory"], has_placeholders)
        for checker in fields["checker"]:
            _locate(checker, "checker", folder, fields["directory"], False)
    elif "protocol" not in fields and "component" not in fields:
        raise Failure("hunt() needs at least one Role(...), or command=..., or file=...")
    fields["defaults"] = "times" if fields.get("faults") is False else "faults"
    if fields["defaults"] == "times":
        del fields["faults"]
    if not all(isinstance(fields.get(name, {}), Mapping) for name in ("faults", "network")):
        raise Failure("`faults` and `network` are dicts; faults=False turns all faults off")
    text = json.dumps(_json_value(fields), indent=2, ensure_ascii=False)
    path.write_text(text, encoding="utf-8")
    return Scenario(path, text, assignments, is_generated=True)


def _messages(value: object) -> list[dict[str, Any]]:
    """The roles or checkers of one argument, each as a new dict of its fields."""
    items = value if isinstance(value, (list, tuple)) else [value]
    items = [item.fields if isinstance(item, Role) else item for item in items]
    return [dict(item) if isinstance(item, Mapping) else {"command": item} for item in items]


def _move_services_to_options(fields: dict[str, Any]) -> None:
    for role in fields["role"]:
        if (service := role.pop("service", None)) is None:
            continue
        options = fields.get("options", {})
        if not isinstance(service, Mapping) or not isinstance(options, Mapping):
            raise Failure("`options` and the `service` of a role are dicts")
        services = [*_messages(options.get("service", [])), {"role": role["name"], **service}]
        fields["options"] = {**options, "service": services}
        fields.setdefault("protocol", "servers")


def _locate(
    message: dict[str, Any],
    kind: Literal["node", "checker"],
    folder: Path,
    default: Path,
    has_placeholders: bool,
) -> None:
    message["directory"] = folder / (message.get("directory") or default)
    if (program := message.get("command")) is None:
        return
    line = command_line(program, kind, message["directory"])
    if has_placeholders and not isinstance(program, str):
        line = line.replace("{", "{{").replace("}", "}}")
    message["command"] = line


def _json_value(value: object, path: tuple[str, ...] = ()) -> object:
    """`path` has the names of the fields that lead to `value`."""
    if isinstance(value, Mapping):
        return {str(name): _json_value(item, (*path, str(name))) for name, item in value.items()}
    if isinstance(value, list):
        items = [_json_value(item, path) for item in value if item is not None]
        return items[0] if len(items) == 1 else items or None  # these two suit any field
    if isinstance(value, tuple) and len(value) == 2 and all(type(end) is int for end in value):
        return {"min": value[0], "max": value[1]}
    if isinstance(value, (str, bytes, os.PathLike)):
        try:
            return os.fsencode(value).decode()
        except UnicodeDecodeError:
            return {"$hex": os.fsencode(value).hex()}
    if value is None or isinstance(value, (int, float)):
        return value
    raise Failure(
        f"{'.'.join(path)}={value!r}: a field is a number, a bool, a string, a dict, a list of "
        "these, or a range such as (10, 50)"
    )
