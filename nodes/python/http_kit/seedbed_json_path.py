"""The part of JSONPath (RFC 9535) that docs/reference/http.md lists.

    JsonPath("$.items[*].id").select({"items": [{"id": 7}]})   # [7]
"""

from __future__ import annotations

import json
import re

QUOTED = r"""(?:'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*")"""
_STEP = re.compile(rf"""
    (?: \.\.? (?P<name>[\w-]+|\*)
      | (?:\.\.)? \[ \s* (?: (?P<member>{QUOTED}|-?\d+) | \*
          | \? \s* \(? @ (?P<operand>[^=!\s]*) \s* (?P<sign>[=!]=) \s*
            (?P<literal>{QUOTED}|[\w.+-]+) \s* \)? ) \s* \] )""", re.VERBOSE)


class JsonPath:
    def __init__(self, text: str) -> None:
        """Raises ValueError."""
        if not text.startswith("$"):
            raise ValueError(f"the path {text} must begin with $")
        self._steps = []
        position = 1
        while position < len(text):
            if not (match := _STEP.match(text, position)):
                raise ValueError(f"the path {text} cannot be read from {text[position:]} on")
            self._steps.append(_Step(match))
            position = match.end()

    def select(self, document: object) -> list[object] | None:
        """None if a member or a list that the path names exists nowhere. That differs from an
        empty list."""
        return self._select(document, self._steps)

    def count_rows(self, document: object) -> int:
        """The elements at the last `*`, also those that lack what the rest of the path names."""
        ends = [end for end, step in enumerate(self._steps, 1) if step.member is None]
        return len(self._select(document, self._steps[:ends[-1]]) or []) if ends else 0

    @staticmethod
    def _select(document: object, steps: list[_Step]) -> list[object] | None:
        nodes = [document]
        for step in steps:
            if step.is_deep:
                nodes = [inner for node in nodes for inner in _with_descendants(node)]
            found = [child for node in nodes for child in step.children_of(node)]
            is_lacking = isinstance(step.member, str) or all(node is None for node in nodes)
            if nodes and not found and is_lacking and not step.is_deep:
                return None
            nodes = found
        return nodes


class _Step:
    def __init__(self, match: re.Match[str]) -> None:
        self.is_deep = match[0].startswith("..")
        self.member: object = None  # a name or an index; None selects all children
        if match["member"]:
            self.member = _literal(match["member"])
        elif match["name"] != "*":
            self.member = match["name"]
        self._operand = JsonPath("$" + match["operand"]) if match["sign"] else None
        self._compared = _literal(match["literal"] or "null")
        self._wants_equal = match["sign"] == "=="

    def children_of(self, node: object) -> list[object]:
        if self.member is None:
            return [child for child in _children(node) if self._accepts(child)]
        if isinstance(node, list) and isinstance(self.member, int):
            return [node[self.member]] if -len(node) <= self.member < len(node) else []
        return [node[self.member]] if isinstance(node, dict) and self.member in node else []

    def _accepts(self, child: object) -> bool:
        if self._operand is None:
            return True
        found = self._operand.select(child) or []
        is_equal = found == [self._compared] and (
            isinstance(found[0], bool) == isinstance(self._compared, bool))  # 1 is not true
        return is_equal == self._wants_equal


def _literal(text: str) -> object:
    if text.startswith("'"):
        swapped = {"\\'": "'", '"': '\\"'}
        text = '"' + re.sub(r'\\.|"', lambda one: swapped.get(one[0], one[0]), text[1:-1]) + '"'
    try:
        return json.loads(text)
    except ValueError:
        raise ValueError(f"{text} is neither a number nor a quoted text") from None


def _children(node: object) -> list[object]:
    return list(node.values()) if isinstance(node, dict) else node if isinstance(node, list) else []


def _with_descendants(node: object) -> list[object]:
    return [node, *(inner for child in _children(node) for inner in _with_descendants(child))]
