"""The workload `log` of the kit for servers. It takes the arguments of seedbed_kit.py."""

from __future__ import annotations

import random

import seedbed
from seedbed_kit import Client, Reply, main, refuse, with_unwritten_key

TYPE_CHECKING = False
if TYPE_CHECKING:
    from seedbed_kit import Change

BEFORE_FIRST = "-1"
REREAD_ODDS = 0.25


def position(offset: str) -> list[int]:
    """An offset such as 7 or 1700000000-2, as the model `feed` takes it."""
    return [-1] if offset == BEFORE_FIRST else [int(part) for part in offset.split("-")]


def position_in(reply: Reply, call: str) -> list[int]:
    parts = reply.text.split("-")
    if not all(part.isdecimal() and len(part) < 20 and int(part) < 1 << 63 for part in parts):
        refuse(f"answered {call} with the offset {reply.text[:100]!r}, but an offset looks like 7 "
               "or 1700000000-2")
    return position(reply.text)


class Log(Client):
    """Each client follows every log, and now and then reads again from an earlier offset."""

    needs = ("publish", "fetch")
    has_bursts = True
    if_missing = "If the server says that the log does not exist, return MISSING"

    def __init__(self, node: seedbed.Node, settings: dict[str, str], command: list[str]) -> None:
        super().__init__(node, settings, command)
        # Those that this client has fetched, in rising order.
        self.offsets = {key: [BEFORE_FIRST] for key in self.final_keys()}

    def turn(self, unique: str) -> None:
        key = self.node.workload.key()
        if self.node.workload.choose({"publish": 1, "fetch": 1}) == "fetch":
            known = self.offsets[key]
            self.fetch(key, random.choice(known) if random.random() < REREAD_ODDS else known[-1])
        elif self.connect(self.writes):
            value = self.new_value(unique)
            recorded = self.node.invoke("publish", {"message": seedbed.digest(value)}, key)
            if reply := self.ask_for(recorded, self.writes, "publish", key, value):
                recorded.ok({"position": position_in(reply, "publish")})

    def begin_change(self, key: str, unique: str) -> Change:
        return (self.node.invoke("publish", {"message": unique}, key), ["publish", key, unique],
                lambda reply: {"position": position_in(reply, "publish")})

    def final_keys(self) -> list[str]:
        return with_unwritten_key(self.node.workload.keys)

    def read_key(self, key: str) -> bool:
        known = self.offsets[key] = [BEFORE_FIRST]
        while self.fetch(key, after := known[-1]):
            if known[-1] == after:
                return True  # at the end of the log, or else the history has a violation
        return False

    def fetch(self, key: str, after: str) -> bool:
        def result(reply: Reply) -> dict[str, object]:
            items, known = reply.items(), self.offsets[key]
            for item in items:
                item.require("an element of fetch", ("value",))
            if len(items) % 2 == 1:
                refuse(f"answered fetch with {reply.line[:100]}, but each entry must have an "
                       "offset and a value")
            events = []
            for offset, value in zip(items[::2], items[1::2], strict=True):
                events.append([position_in(offset, "fetch"), self.found(value)])
                if position(offset.text) > position(known[-1]):
                    known.append(offset.text)
            # An answer with entries may be only the first batch.
            return {"events": events} if events else {"events": [], "end": True}

        return self.query(lambda: self.node.invoke("watch", {"after": position(after)}, key),
                          result, "fetch", key, after)


if __name__ == "__main__":
    main({"log": Log})
