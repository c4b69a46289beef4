"""The client of every store's adapter: docs/guide/embedded_stores.md has the protocol.

Each client writes keys of its own, and reads them all after each restart. It never gives up on a
request, so its commits cannot overtake each other.
"""

from __future__ import annotations

import _socket  # the module `socket` takes longer to import than a short run to execute
import random
import sys
import time

import seedbed
from commits import Commits, Values

PORT = 7070
POLL_SECONDS = 0.05
WEIGHTS = {"put": 8, "batch": 8, "delete": 2, "clear": 1, "get": 2, "keys": 1, "compact": 1,
           "reopen": 1}
MAX_BATCH = 40
MAX_TURNS_AFTER_ERROR = 5
MAX_PADDING_BYTES = 4 << 20  # of a client's run; later values are short

DURABLE = "acknowledged commits survive"
ATOMIC = "commits are atomic"
CURRENT = "reads return what was committed"
LISTED = "the store lists exactly its keys"
RECOVERED = "commits were read back after a restart"


class StoreError(Exception):
    """The adapter has replied with an error."""


class Connection:
    """A connection to one incarnation of the adapter. Raises OSError once that has ended."""

    def __init__(self, address: str) -> None:
        self._socket = _socket.socket()
        self._socket.settimeout(POLL_SECONDS)
        self._socket.connect((address, PORT))
        greeting = self._receive()
        if greeting not in ("atomic", "not-atomic"):
            sys.exit(f"the adapter greeted with {greeting[:60]!r}, not with atomic or not-atomic")
        self.is_atomic = greeting == "atomic"

    def call(self, *words: str) -> list[str] | None:
        """Returns the words after `ok`, or None if the adapter does not support the request."""
        unsent = memoryview(" ".join(words).encode() + b"\n")
        while unsent:
            try:
                unsent = unsent[self._socket.send(unsent):]
            except _socket.timeout:
                continue
        status, _, rest = self._receive().partition(" ")
        if status == "error":
            raise StoreError(rest)
        if status == "unsupported" and words[0] in ("keys", "compact"):
            return None
        if status != "ok":
            sys.exit(f"the adapter answered {words[0]} with {status[:60]!r}, not with ok or error")
        return rest.split(" ") if rest else []

    def _receive(self) -> str:
        line = bytearray()
        while not line.endswith(b"\n"):
            try:
                received = self._socket.recv(1 << 16)
            except _socket.timeout:
                self._socket.send(b"\n")  # a machine that has rebooted answers with a reset
                continue
            if not received:
                raise ConnectionResetError("the adapter has ended")
            line += received
        return line[:-1].decode("latin-1")


class Client:
    def __init__(self, node: seedbed.Node) -> None:
        self.node = node
        self.prefix = f"{node.id}/"
        # Every fifth key is long, so that inner pages and indexes fill up.
        self.keys = [self.prefix + key + "_" * (number % 200 if number % 5 == 4 else 0)
                     for number, key in enumerate(node.workload.keys)]
        self.commits = Commits()
        self.connection: Connection | None = None
        self.needs_audit = False
        self.has_committed = False
        self.padding_bytes = 0
        self.error: str | None = None  # the first on this connection
        self.turns_until_exit = 0

    def take_turn(self, turn: seedbed.Turn) -> bool:
        """Returns false if an error or a crash has cut the turn short."""
        try:
            if self.error is not None:
                self.turns_until_exit -= 1
                if turn.final or self.turns_until_exit < 0:
                    # Seedbed excuses this exit only if the disk has failed.
                    self.connect().call("exit", self.error)
                    sys.exit("the adapter answered exit, and did not end")
            self.connect()
            if self.needs_audit or turn.final:
                self.audit()
            if turn.final:
                for name in ("put", "reopen", "keys"):
                    self.perform(name, turn)
            else:
                self.perform(self.node.workload.choose(WEIGHTS), turn)
            return True
        except StoreError as error:
            if self.error is None:
                self.error = str(error)
                self.turns_until_exit = random.randint(0, MAX_TURNS_AFTER_ERROR)
        except OSError:
            self.connection = self.error = None
            self.needs_audit = True
        return False

    def connect(self) -> Connection:
        while self.connection is None:
            try:
                self.connection = Connection(self.node.addresses("store")[0])
            except OSError:
                time.sleep(POLL_SECONDS)
        return self.connection

    def call(self, function: str, *words: str, shown: object = None) -> list[str] | None:
        operation = self.node.invoke(function, shown)
        try:
            reply = self.connect().call(function, *words)
        except (StoreError, OSError) as error:
            operation.unknown(error)
            raise
        operation.ok(None)
        return reply

    def perform(self, name: str, turn: seedbed.Turn) -> None:
        count = random.randint(2, random.choice((4, MAX_BATCH)))
        keys = random.sample(self.keys, min(count, len(self.keys)))
        if name == "put":
            self.commit({keys[0]: self.value(turn.unique_text)})
        elif name == "batch":
            self.commit({key: self.value(f"{turn.unique_text}.{number}")
                         if random.random() < 0.8 else None for number, key in enumerate(keys)})
        elif name == "delete":
            self.commit({keys[0]: None})
        elif name == "clear":
            self.commit(dict.fromkeys(sorted(k for k in self.keys if k >= keys[0])[:MAX_BATCH]))
        elif name == "get":
            self.read(keys, CURRENT)
        elif name == "keys":
            self.list_keys()
        else:
            self.call(name)
            self.audit()

    def value(self, text: str) -> str:
        value = self.node.workload.value(text) if self.padding_bytes < MAX_PADDING_BYTES else text
        self.padding_bytes += len(value)
        return value

    def commit(self, changes: Values) -> None:
        digests = {key: seedbed.digest(value) for key, value in changes.items()}
        words = [key if value is None else f"{key}={value}" for key, value in changes.items()]
        self.commits.begin(digests)
        self.call("commit", *words, shown={key.rstrip("_"): digests[key] for key in digests})
        self.commits.acknowledge_last()
        self.has_committed = True

    def audit(self) -> None:
        self.read(self.keys, DURABLE)
        if self.needs_audit and self.has_committed:
            self.node.reachable(RECOVERED)
        self.needs_audit = False

    def read(self, keys: list[str], check: str) -> None:
        found: Values = {}
        for word in self.call("get", *keys, shown=f"{len(keys)} keys") or ():
            key, has_value, value = word.partition("=")
            found[key] = seedbed.digest(value) if has_value else None
        if list(found) != keys:
            sys.exit("the adapter must answer get with KEY or KEY=VALUE for each key, in order")
        wrong = self.commits.wrong_values(found)
        self.node.always(not wrong, check, wrong[:3])
        if not wrong and self.connect().is_atomic:
            part = self.commits.partial_commit(found)
            self.node.always(part is None, ATOMIC, part)

    def list_keys(self) -> None:
        listed = self.call("keys")
        if listed is None:
            return
        others = tuple(f"{name}/" for name in self.node.roles["client"] if name != self.node.id)
        wrong = [f"{key:.20} is listed {listed.count(key)} times"
                 for key in sorted({*listed, *self.keys}) if not key.startswith(others)
                 and listed.count(key) not in
                 [int(value is not None) for value in self.commits.allowed_values(key)]]
        self.node.always(not wrong, LISTED, wrong[:3])


def main() -> None:
    node = seedbed.Node()
    node.declare(RECOVERED)
    client = Client(node)
    for turn in node.turns():
        while not client.take_turn(turn) and turn.final:
            pass


if __name__ == "__main__":
    main()
