"""Turns the arguments of hunt() into the text of a scenario."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Literal

from . import Role
from .command import Failure
from .programs import command_line, default_name

DEFAULT_FAULTS: dict[str, object] = {
    "end_ms": 10_000,
    "dose": [
        {"fault": "crash", "slots": 3},
        {"fault": "pause", "slots": 2},
        {"fault": "partition", "slots": 2},
    ],
}
DEFAULT_NETWORK: dict[str, object] = {
    "latency_mean_us": 5_000,
    "loss_permille": (0, 30),
    "duplicate_permille": (0, 30),
    "reorder_permille": (0, 100),
}
# In these, a word in capitals such as "SIGINT" is no name of a constant.
_OPTIONS_WITH_TEXTS = {"service", "never_logged", "no_rows", "lost_writes"}
_FAULT_OF_FIELD = {
    "loss_permille": "message_loss",
    "duplicate_permille": "message_duplicate",
    "reorder_permille": "message_reorder",
}


@dataclass(frozen=True)
class Scenario:
    """A scenario's file, and what the plugin must know about its content."""

    path: Path
    text: str
    assignments: Sequence[str]
    is_generated: bool = False  # from the arguments of hunt()
    # The faults that the plugin has added. The user has not asked that these fire.
    default_faults: Sequence[str] = ()

    def arguments(self) -> list[str]:
        """The arguments of `seedbed test` that describe this scenario."""
        arguments = [f"--set={assignment}" for assignment in self.assignments]
        arguments += [f"--optional-fault={fault}" for fault in self.default_faults]
        if self.is_generated:
            arguments.append(f"--generated={self.path.name}")
        return [*arguments, "--", str(self.path)]

    def explain_refusal(self, error: str) -> str:
        """The message for a scenario that the command has refused with `error`."""
        message = f"the scenario is invalid\n{error}"
        if not self.is_generated:
            return message
        lines = enumerate(self.text.splitlines(), 1)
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
    default_faults = _add_default_faults(fields)
    text = "".join(line + "\n" for line in _lines(fields))
    path.write_text(text, encoding="utf-8")
    return Scenario(path, text, assignments, is_generated=True, default_faults=default_faults)


def quoted(text: str | bytes | os.PathLike[str]) -> str:
    """A string in protobuf's text format."""
    printable = range(0x20, 0x7F)
    escaped = (
        "\\" + chr(byte) if byte in b'"\\' else chr(byte) if byte in printable else f"\\{byte:03o}"
        for byte in os.fsencode(text)
    )
    return '"' + "".join(escaped) + '"'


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


def _default_times(fields: Mapping[str, Any]) -> dict[str, object]:
    """They count from the end of a set-up, unless the test names a time of its own."""
    has_setup = any(part.get("setup") or part.get("ready") for part in (fields, *fields["role"]))
    if isinstance(options := fields.get("options"), Mapping):
        has_setup |= any("database" in one for one in _messages(options.get("service", [])))
    faults = fields.get("faults") or {}
    has_times = "begin_ms" in faults or "end_ms" in faults
    after_setup = {"after_setup": True} if has_setup and not has_times else {}
    return {"end_ms": DEFAULT_FAULTS["end_ms"], **after_setup}


def _add_default_faults(fields: dict[str, Any]) -> list[str]:
    """Fills in what `faults` and `network` leave out. Returns the names of the added faults."""
    if fields.get("faults") is False:
        fields["faults"] = _default_times(fields)
        return []
    faults, network = fields.get("faults", {}), fields.get("network", {})
    if not isinstance(faults, Mapping) or not isinstance(network, Mapping):
        raise Failure("`faults` and `network` are dicts; faults=False turns all faults off")
    if fields.get("swarm") or fields.get("swarm_all"):
        return []
    rates = faults.get("rate") or []
    rated = [rate.get("fault") for rate in _messages(rates)]
    defaults = {
        name: value
        for name, value in DEFAULT_NETWORK.items()
        if name not in network and _FAULT_OF_FIELD.get(name, "") not in rated
    }
    fields["faults"] = {**DEFAULT_FAULTS, **_default_times(fields), **faults}
    fields["network"] = {**defaults, **network}
    added = [_FAULT_OF_FIELD[name] for name in defaults if name in _FAULT_OF_FIELD]
    doses = [] if "dose" in faults else _messages(DEFAULT_FAULTS["dose"])
    return added + [dose["fault"] for dose in doses]


def _lines(message: Mapping[str, object], path: tuple[str, ...] = ()) -> Iterator[str]:
    indent = "  " * len(path)
    for name, value in message.items():
        for item in value if isinstance(value, list) else [value]:
            if isinstance(item, tuple) and len(item) == 2 and all(type(end) is int for end in item):
                yield f"{indent}{name} {{ min: {item[0]} max: {item[1]} }}"
            elif isinstance(item, Mapping):
                yield f"{indent}{name} {{"
                yield from _lines(item, (*path, name))
                yield f"{indent}}}"
            elif item is not None:
                may_be_enum = "options" in path and not isinstance(value, list)
                may_be_enum &= _OPTIONS_WITH_TEXTS.isdisjoint(path)
                yield f"{indent}{name}: {_scalar(item, may_be_enum, '.'.join((*path, name)))}"


def _scalar(value: object, may_be_enum: bool, place: str) -> str:
    if isinstance(value, bool):
        return str(value).lower()
    if isinstance(value, (int, float)):
        return str(value)
    if isinstance(value, str) and may_be_enum and re.fullmatch(r"[A-Z][A-Z0-9_]*", value):
        return value
    if isinstance(value, (str, bytes, os.PathLike)):
        return quoted(value)
    raise Failure(
        f"{place}={value!r}: a field is a number, a bool, a string, a dict, a list of these, or a "
        "range such as (10, 50)"
    )
