"""The workload `unique-ids` of the kit for servers. It takes the arguments of seedbed_kit.py."""

from __future__ import annotations

from seedbed_kit import Client, main

TYPE_CHECKING = False
if TYPE_CHECKING:
    from seedbed_kit import Change


class UniqueIds(Client):
    needs = ("generate",)
    has_bursts = True
    if_missing = "Create the generator in the set-up, or on first use"

    def turn(self, unique: str) -> None:
        self.generate(self.node.workload.key())

    def begin_change(self, key: str, unique: str) -> Change:
        return self.node.invoke("generate", key=key), ["generate", key], self.found

    def read_key(self, key: str) -> bool:
        """A generator cannot be read, but one that has lost its state repeats an id."""
        return self.persist(lambda: self.generate(key))

    def generate(self, key: str) -> bool:
        if not self.connect(self.writes):
            return False
        recorded = self.node.invoke("generate", key=key)
        if reply := self.ask_for(recorded, self.writes, "generate", key):
            recorded.ok(self.found(reply))
        return reply is not None


if __name__ == "__main__":
    main({"unique-ids": UniqueIds})
