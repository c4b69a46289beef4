"""Judges what one client reads of the keys that only it writes.

A store must show all acknowledged commits and any subset of the others, applied in their order.
The subset may differ from read to read: a recovery can complete a commit that had failed, and a
power cut can undo one that was visible but never acknowledged.
"""

from __future__ import annotations

Values = dict[str, "str | None"]  # digests by key; None: the key is absent


class Commits:
    def __init__(self) -> None:
        self._changes: list[Values] = []
        self._acknowledged: set[int] = set()

    def begin(self, changes: Values) -> None:
        self._changes.append(changes)

    def acknowledge_last(self) -> None:
        self._acknowledged.add(len(self._changes) - 1)

    def allowed_values(self, key: str) -> list[str | None]:
        """The values that `key` alone may have. The last one is the acknowledged value."""
        values = []
        for number in reversed(range(len(self._changes))):
            if key in self._changes[number]:
                values.append(self._changes[number][key])
                if number in self._acknowledged:
                    return values
        return [*values, None]

    def wrong_values(self, found: Values) -> list[str]:
        """Describes the keys whose value no choice of commits explains."""
        return [f"{key:.20} is {value!r} instead of {allowed[-1]!r}"
                for key, value in found.items()
                if value not in (allowed := self.allowed_values(key))]

    def partial_commit(self, found: Values) -> str | None:
        """Describes a commit of which `found` shows only a part. Requires no wrong_values().

        From the newest commit back, each one that fits counts as applied. That is never a
        mistake, because it only leaves fewer keys for the older commits to explain.
        """
        unexplained = dict(found)
        parts: dict[str, str] = {}
        start: Values = dict.fromkeys(found)
        for number, changes in reversed(list(enumerate([start, *self._changes], -1))):
            keys = [key for key in changes if key in unexplained]
            lacking = [key for key in keys if unexplained[key] != changes[key]]
            if lacking and (changes is start or number in self._acknowledged):
                return parts[lacking[0]]
            for key in keys:
                if not lacking:
                    del unexplained[key]
                elif key not in lacking:
                    parts[key] = (f"a commit has set {key:.20} to {changes[key]!r}, "
                                  f"but not {lacking[0]:.20} to {changes[lacking[0]]!r}")
        return None
