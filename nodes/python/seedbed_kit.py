"""The client of the kit for servers: the workloads, the choice of nodes and the final reads.

    seedbed_kit.py workload=register role=db timeout_ms=1000 patience_ms=40000 \\
        redelivery_ms=10000 -- ADAPTER...

The loader writes that command (sim/programs/plan/server_kit.h). The adapter is a child process,
and docs/reference/server_kit.md specifies the lines that it reads and prints.

Further workloads are programs of their own, in server_kit/. Those below cannot move there, because
one more import would change the runs that reproducers have recorded.

Invariants:
1. A request that changes the server is sent once, and every value is written once.
2. An operation is recorded as ok or failed only if the adapter has said so.
3. A final turn reads every key. If it cannot, the run does not pass.
"""

from __future__ import annotations

import os
import random
import select
import sys
import time

import seedbed

TYPE_CHECKING = False  # importing `typing` would cost each start several milliseconds
if TYPE_CHECKING:
    from collections.abc import Callable, Iterator
    from typing import NoReturn

    Step = tuple[str, str, str]  # "read", "write" or "append"; the key; the value, or "-"
    # Of a burst: the recorded operation, its request, and the result that an answer stands for.
    Change = tuple[seedbed.Operation, list[str], Callable[["Reply"], object] | None]

_SEEDBED_WRAPPER = True
GREETING = "adapter 1"
START_SECONDS = 60
GRACE_SECONDS = 0.5  # for the adapter's library to report a timeout itself
FINAL_TIMEOUT_FACTOR = 5
MAX_AVOID_SECONDS = 4
ATTEMPTS_OF_COMMAND = 3
SIGKILL = 9
ALL_KEYS_READ = "every key can be read after the faults"
NO_EMPTY_VALUE = "no value is empty"
# The answers of each operation, beside `failed` and `error`.
ANSWERS = {
    "connect": ("ok",),
    "read": ("value", "missing"),
    "write": ("ok",),
    "append": ("ok",),
    "cas": ("ok", "mismatch"),
    "add": ("ok",),
    "members": ("list", "missing"),
    "enqueue": ("ok",),
    "dequeue": ("value", "empty"),
    "acknowledge": ("ok",),
    "transact": ("list",),
    "increment": ("ok",),
    "count": ("value", "missing"),
    "transfer": ("ok",),
    "balances": ("list",),
    "lease": ("value", "ok", "lock_busy"),
    "lock": ("value", "ok", "lock_busy"),
    "unlock": ("ok", "mismatch"),
    "generate": ("value",),
    "publish": ("value",),
    "fetch": ("list", "missing", "empty"),
    "operate": ("ok",),
}


def refuse(what: str) -> NoReturn:
    """Ends the run for a mistake in the adapter."""
    sys.exit(f"seedbed: the adapter {what} (docs/reference/server_kit.md)")


class Reply:
    """A line of the adapter. `kind` is its first word or "value", and `text` is the rest."""

    def __init__(self, line: str) -> None:
        self.line = line
        self.kind, _, self.text = line.partition(" ")
        if line.startswith("="):
            self.kind, self.text = "value", line[1:]
        self.is_answer = self.kind not in ("error", "failed")

    def items(self) -> list[Reply]:
        return [Reply(word) for word in self.text.split()]

    def require(self, call: str, kinds: tuple[str, ...]) -> None:
        if self.kind not in kinds:
            wanted = [f"a {kind}" if kind in ("value", "list") else kind.upper() for kind in kinds]
            refuse(f"answered {call} with {self.line[:100] or 'an empty line'}, but must return "
                   + " or ".join(wanted))

    def integer(self, call: str) -> int:
        digits = self.text.removeprefix("-")
        if not (digits.isdecimal() and len(digits) < 20 and abs(int(self.text)) < 1 << 63):
            refuse(f"answered {call} with {self.line[:100]}, which is no integer of 64 bits")
        return int(self.text)


class AdapterProcess:
    """The adapter, and the addresses to which it is connected. It is replaced if it gets stuck."""

    def __init__(self, command: list[str]) -> None:
        self.command = command
        self.connected: set[str] = set()
        self._start()

    def ask(self, operation: str, address: str, timeout_ms: int, words: list[str]) -> Reply:
        """Blocks for little more than the timeout. An error ends the connection."""
        self._send(address, timeout_ms, [[operation, *words]])
        line = self._read_line(timeout_ms / 1000 + GRACE_SECONDS, f"in {operation}")
        reply = self._restart(timeout_ms) if line is None else Reply(line)
        if reply.is_answer:
            reply.require(operation, ANSWERS[operation])
            self.connected.add(address)
        elif reply.kind == "error":
            self.connected.discard(address)
        return reply

    def ask_at_once(self, address: str, timeout_ms: int,
                    requests: list[list[str]]) -> Iterator[tuple[int, Reply]]:
        """Yields the position and the reply of each request, in the order in which they end."""
        self._send(address, timeout_ms, [["burst", str(len(requests))], *requests])
        deadline = time.monotonic() + 2 * timeout_ms / 1000 + GRACE_SECONDS  # it connects first
        waiting = {str(position): position for position in range(len(requests))}
        while waiting and (line := self._read_line(deadline - time.monotonic(), "in a burst")):
            word, _, rest = line.partition(" ")
            if word not in waiting:
                refuse(f"answered a burst with {line[:100]}, which names no open request")
            position, reply = waiting.pop(word), Reply(rest)
            if reply.is_answer:
                reply.require(requests[position][0], ANSWERS[requests[position][0]])
            yield position, reply
        if waiting:
            reply = self._restart(timeout_ms)
            yield from ((position, reply) for position in waiting.values())

    def _send(self, address: str, timeout_ms: int, requests: list[list[str]]) -> None:
        unsent = "".join(" ".join([operation, address, str(timeout_ms), *words]) + "\n"
                         for operation, *words in requests).encode()
        try:
            while unsent:
                unsent = unsent[os.write(self._requests, unsent):]
        except BrokenPipeError:
            self._report_exit(f"before {requests[0][0]}")

    def _restart(self, timeout_ms: int) -> Reply:
        self.stop()
        self._start()
        return Reply(f"error no answer within {timeout_ms} ms, so the adapter was restarted")

    def stop(self) -> None:
        os.killpg(self._pid, SIGKILL)
        os.waitpid(self._pid, 0)
        os.close(self._requests)
        os.close(self._replies)
        self.connected.clear()

    def _start(self) -> None:
        its_input, self._requests = os.pipe()
        self._replies, its_output = os.pipe()
        self._unread = bytearray()
        try:
            self._pid = os.posix_spawnp(self.command[0], self.command, os.environ, setpgroup=0,
                                        file_actions=[(os.POSIX_SPAWN_DUP2, its_input, 0),
                                                      (os.POSIX_SPAWN_DUP2, its_output, 1)])
        except OSError as error:
            refuse(f"{self.command[0]} cannot be started: {error.strerror}")
        os.close(its_input)
        os.close(its_output)
        end = time.monotonic() + START_SECONDS
        while (line := self._read_line(end - time.monotonic(), "before it served")) != GREETING:
            if line is None:
                refuse(f"did not begin to serve within {START_SECONDS} s: does it call serve()?")
            print(line, file=sys.stderr)

    def _read_line(self, seconds: float, when: str) -> str | None:
        """None if the time runs out."""
        deadline = time.monotonic() + seconds
        while (end := self._unread.find(b"\n")) < 0:
            left = deadline - time.monotonic()
            if left <= 0 or not select.select([self._replies], [], [], left)[0]:
                return None
            self._unread += os.read(self._replies, 1 << 16) or self._report_exit(when)
        line = self._unread[:end].decode(errors="replace").rstrip("\r")
        del self._unread[:end + 1]
        return line

    def _report_exit(self, when: str) -> NoReturn:
        status = os.waitstatus_to_exitcode(os.waitpid(self._pid, 0)[1])
        how = f"exited with status {status}" if status >= 0 else f"died of signal {-status}"
        refuse(f"{how} {when}")


class Route:
    """The node to which one client sends one kind of request: its own, unless that has failed.

    Reads and writes have a route each. So a client goes on reading from a node that can no longer
    write, which is where stale reads are. A client that has several nodes as its `own` draws one.
    """

    def __init__(self, addresses: list[str]) -> None:
        self.own = addresses[:1]
        self._failures = dict.fromkeys(addresses, 0)  # in a row
        self._avoided_until = dict.fromkeys(addresses, 0.0)

    def addresses(self) -> list[str]:
        """All of them, the best first."""
        now = time.monotonic()
        first = random.sample(self.own, len(self.own)) if len(self.own) > 1 else []
        return sorted(dict.fromkeys([*first, *self._failures]),
                      key=lambda address: max(self._avoided_until[address], now))

    def note(self, address: str, has_answered: bool) -> None:
        failures = self._failures[address] = 0 if has_answered else self._failures[address] + 1
        self._avoided_until[address] = failures and time.monotonic() + min(
            failures, MAX_AVOID_SECONDS)


class Client:
    """What all workloads share. A subclass has turn() and read_key()."""

    needs: tuple[str, ...] = ()  # operations of the adapter
    has_bursts = False  # not if requests of unknown outcome can hide lost ones
    if_missing = "If the server says that the key does not exist, return MISSING"

    def __init__(self, node: seedbed.Node, settings: dict[str, str], command: list[str]) -> None:
        self.node, self.settings = node, settings
        self.number = node.roles[node.role].index(node.id)  # among the clients, from 0
        addresses = node.addresses(settings["role"])
        self.names = dict(zip(addresses, node.roles[settings["role"]], strict=True))
        own = self.number % len(addresses)
        self.reads, self.writes = (Route(addresses[own:] + addresses[:own]) for _ in range(2))
        # Every node is some client's own.
        self.writes.own = addresses[own::len(node.roles[node.role])]
        self.timeout_ms = int(settings["timeout_ms"])
        self.adapter = AdapterProcess(command)
        self.offered: list[str] = []  # operations of the adapter, once it has connected
        self.address = ""  # of the next request
        self.has_failed = False  # the latest request has no answer
        self.last_error = ""
        self.answers = 0  # to requests other than connect
        self.deadline: float | None = None  # of the final reads

    def turn(self, unique: str) -> None:
        """Performs one operation. No other turn of the run has the text `unique`."""
        raise NotImplementedError

    def read_key(self, key: str) -> bool:
        """Records all that `key` holds, or returns False. A final turn tries until its deadline."""
        raise NotImplementedError

    def final_keys(self) -> list[str]:
        return self.node.workload.keys

    def begin_change(self, key: str, unique: str) -> Change:
        """Records the beginning of one request of a burst. Needed if `has_bursts` is set."""
        raise NotImplementedError

    def keys_of_bursts(self) -> list[str]:
        return self.node.workload.keys if self.has_bursts else []

    def take(self, turn: seedbed.Turn) -> None:
        commands = [word.removeprefix("operate:") for word in self.offered
                    if word.startswith("operate:")]
        if turn.final:
            self.final_turn()
        elif turn.burst > 1 and "burst" in self.offered and self.keys_of_bursts():
            self.burst(turn.unique_text, turn.burst)
        elif turn.for_operator and commands:
            self.operate(random.choice(commands))
        else:
            self.turn(turn.unique_text)

    def burst(self, unique: str, count: int) -> None:
        """The requests get one key, so that they hide the earlier writes of no other."""
        if not self.connect(self.writes):
            return
        key = random.choice(self.keys_of_bursts())
        changes = [self.begin_change(key, f"{unique}.{number}") for number in range(count)]
        requests = [request for _, request, _ in changes]
        for position, reply in self.adapter.ask_at_once(self.address, self.timeout_ms, requests):
            recorded, request, result = changes[position]
            if reply.is_answer:
                recorded.ok(result(reply)) if result else recorded.ok()
            else:
                error = f"{request[0]} at {self.names[self.address]}: {reply.text}"
                (recorded.fail if reply.kind == "failed" else recorded.unknown)(error)

    def operate(self, command: str) -> None:
        """Like an operator, it repeats a command that fails. That is no failure of the run."""
        target = random.choice(list(self.names))
        for _ in range(ATTEMPTS_OF_COMMAND):
            if not self.connect(self.writes):
                return
            reply = self.adapter.ask("operate", self.address, self.timeout_ms, [command, target])
            self.node.observe("operator's command", f"{command} for {self.names[target]} at "
                                                    f"{self.names[self.address]}: {reply.line}")
            if reply.is_answer:
                return

    def final_turn(self) -> None:
        if self.deadline is None:
            self.deadline = time.monotonic() + int(self.settings["patience_ms"]) / 1000
        answers = self.answers
        errors = {key: self.last_error for key in self.final_keys() if not self.read_key(key)}
        if self.answers == answers:
            return  # the servers do not answer at all, which the check Progress reports
        for key, error in errors.items():
            self.node.always(False, ALL_KEYS_READ, f"{key}: {error}. {self.if_missing}")
        self.node.always(True, ALL_KEYS_READ)

    def is_patient(self) -> bool:
        return self.deadline is not None and time.monotonic() < self.deadline

    def connect(self, route: Route) -> bool:
        """Chooses the node of the next request. False if none accepts a connection."""
        for self.address in route.addresses():
            if self.address in self.adapter.connected:
                return True
            reply = self.ask(route, "connect")
            if reply.is_answer:
                self.offered = reply.text.split()
                if lacking := [name for name in self.needs if name not in self.offered]:
                    refuse(f"lacks {' and '.join(lacking)}, which the workload "
                           f"{self.settings['workload']} needs")
                return True
        return False

    def ask(self, route: Route, operation: str, *words: str) -> Reply:
        timeout_ms = self.timeout_ms * (FINAL_TIMEOUT_FACTOR if self.is_patient() else 1)
        reply = self.adapter.ask(operation, self.address, timeout_ms, list(words))
        if not reply.is_answer:
            self.has_failed = True
            self.last_error = f"{operation} at {self.names[self.address]}: {reply.text}"
            self.node.log(self.last_error)
            for one in (self.reads, self.writes) if operation == "connect" else (route,):
                one.note(self.address, has_answered=False)
        elif operation != "connect":
            self.has_failed = False
            self.answers += 1
            route.note(self.address, has_answered=True)
        return reply

    def ask_for(self, recorded: seedbed.Operation, route: Route, *request: str) -> Reply | None:
        """Sends the request once. Returns its answer, or else ends `recorded`."""
        reply = self.ask(route, *request)
        if reply.is_answer:
            return reply
        (recorded.fail if reply.kind == "failed" else recorded.unknown)(self.last_error)
        return None

    def change(self, f: str, value: object, key: str, *request: str) -> bool:
        """Records a request that returns nothing as the operation `f`. True if it took effect."""
        recorded = self.node.invoke(f, value, key)
        reply = self.ask_for(recorded, self.writes, *request)
        if reply:
            recorded.ok() if reply.kind == "ok" else recorded.fail("another value")
        return reply is not None and reply.kind == "ok"

    def persist(self, attempt: Callable[[], bool]) -> bool:
        """Repeats `attempt` until it succeeds: up to the deadline, and at least once a node."""
        attempts = 0
        while not attempt():
            attempts += 1
            if attempts % len(self.names) > 0:
                continue
            if not self.is_patient():
                return False
            time.sleep(min(0.1 * attempts, 2))
        return True

    def query(self, begin: Callable[[], seedbed.Operation], result: Callable[[Reply], object],
              *request: str) -> bool:
        """Records a request that changes nothing. A final turn's attempts are one operation."""
        if self.deadline is None:
            if not self.connect(self.reads):
                return False
            recorded = begin()
            if reply := self.ask_for(recorded, self.reads, *request):
                recorded.ok(result(reply))
            return reply is not None

        def attempt() -> bool:
            if self.connect(self.reads) and (reply := self.ask(self.reads, *request)).is_answer:
                recorded.ok(result(reply))
            return recorded.outcome is not None

        recorded = begin()
        if not self.persist(attempt):
            recorded.unknown(self.last_error)
        return recorded.outcome == "ok"

    def new_value(self, unique: str) -> str:
        return self.node.workload.value(unique, empty=False)

    def found(self, reply: Reply) -> str | None:
        """What the history holds of a value that was read; None if there was none."""
        if reply.kind != "value":
            return None
        if not reply.text:
            self.node.always(False, NO_EMPTY_VALUE,
                             f"no client writes an empty value. {self.if_missing}. Otherwise the "
                             "server has damaged a value")
        return seedbed.digest(reply.text)


class Register(Client):
    needs = ("read", "write")

    def __init__(self, node: seedbed.Node, settings: dict[str, str], command: list[str]) -> None:
        super().__init__(node, settings, command)
        self.seen: dict[str, str] = {}  # the latest value of each key
        self.unconfirmed: str | None = None  # the key of the latest acknowledged write

    def turn(self, unique: str) -> None:
        key = self.node.workload.key()
        f = self.node.workload.choose({"write": 3, "read": 5, "cas": 2})
        value = self.new_value(unique)
        if self.has_failed and self.unconfirmed:
            # A fault may have undone that write, and a further one would hide the loss.
            if self.read_key(self.unconfirmed):
                self.unconfirmed = None
        elif f == "read":
            self.read_key(key)
        elif self.connect(self.writes):
            if (f == "cas" and "cas" in self.offered and key in self.seen
                    and key not in self.keys_of_bursts()):
                old = self.seen[key]
                pair = [seedbed.digest(old), seedbed.digest(value)]
                has_written = self.change("cas", pair, key, "cas", key, old, value)
            else:
                has_written = self.change("write", seedbed.digest(value), key, "write", key, value)
            if has_written:
                self.seen[key], self.unconfirmed = value, key

    def keys_of_bursts(self) -> list[str]:
        """These have no cas: after one mismatch, the check would try all orders of a burst."""
        keys = self.node.workload.keys
        if self.settings.get("bursts") != "yes":
            return []
        return keys[1:][-1:] if "cas" in self.offered else keys

    def begin_change(self, key: str, unique: str) -> Change:
        return self.node.invoke("write", unique, key), ["write", key, unique], None

    def final_keys(self) -> list[str]:
        return with_unwritten_key(self.node.workload.keys)

    def read_key(self, key: str) -> bool:
        def result(reply: Reply) -> str | None:
            if reply.kind == "value" and reply.text:
                self.seen[key] = reply.text
            return self.found(reply)

        return self.query(lambda: self.node.invoke("read", key=key), result, "read", key)


class Set(Client):
    needs = ("add", "members")
    has_bursts = True

    def turn(self, unique: str) -> None:
        key = self.node.workload.key()
        if self.node.workload.choose({"add": 2, "members": 1}) == "members":
            self.read_key(key)
        elif self.connect(self.writes):
            value = self.new_value(unique)
            self.change("add", seedbed.digest(value), key, "add", key, value)

    def begin_change(self, key: str, unique: str) -> Change:
        return self.node.invoke("add", unique, key), ["add", key, unique], None

    def read_key(self, key: str) -> bool:
        def result(reply: Reply) -> set[str | None]:
            for item in reply.items():
                item.require("an element of members", ("value",))
            return {self.found(item) for item in reply.items()}

        return self.query(lambda: self.node.invoke("read", key=key), result, "members", key)


class Queue(Client):
    """Each value leaves exactly once."""

    needs: tuple[str, ...] = ("enqueue", "dequeue")
    if_missing = "If the server says that the queue is empty or does not exist, return EMPTY"

    def turn(self, unique: str) -> None:
        key = self.node.workload.key()
        f = self.node.workload.choose({"enqueue": 3, "dequeue": 2})
        if not self.connect(self.writes):
            return
        # Each dequeue of unknown outcome explains one lost value, so few are sent in an outage.
        if f == "dequeue" and not self.has_failed:
            self.dequeue(key)
        else:
            value = self.new_value(unique)
            self.change("enqueue", seedbed.digest(value), key, "enqueue", key, value)

    def dequeue(self, key: str) -> Reply | None:
        recorded = self.node.invoke("dequeue", key=key)
        if reply := self.ask_for(recorded, self.writes, "dequeue", key):
            recorded.ok(self.found(reply))
        return reply

    def next_of(self, key: str) -> Reply | None:
        """Dequeues until the server answers. None if it has not by the deadline."""
        replies: list[Reply] = []

        def attempt() -> bool:
            if self.connect(self.writes) and (reply := self.dequeue(key)):
                replies.append(reply)
            return bool(replies)

        return replies[0] if self.persist(attempt) else None

    def read_key(self, key: str) -> bool:
        drained = set()
        while (reply := self.next_of(key)) and reply.kind == "value":
            if reply.text in drained:
                break  # the history has a violation, and the queue may never get empty
            drained.add(reply.text)
        return reply is not None


class AtLeastOnceQueue(Queue):
    """Each value leaves at least once, in any order.

    All clients fill all queues, and each empties one. It therefore knows what that queue has
    delivered, and records that as the `audit` of the model job-queue.
    """

    needs = ("enqueue", "dequeue", "acknowledge")
    has_bursts = True

    def __init__(self, node: seedbed.Node, settings: dict[str, str], command: list[str]) -> None:
        super().__init__(node, settings, command)
        self.keys = [f"k{number}" for number in range(len(node.roles[node.role]))]
        # A file outside of the data directory outlives a crash of the client.
        self.journal = open(f"/tmp/seedbed_kit_{node.id}", "a+", buffering=1, encoding="utf-8")
        self.journal.seek(0)
        self.delivered = set(self.journal.read().split())
        self.last_new_delivery: float | None = None  # or the start of the first drain

    def turn(self, unique: str) -> None:
        key = random.choice(self.keys)
        f = self.node.workload.choose({"enqueue": 3, "dequeue": 2})
        if not self.connect(self.writes):
            return
        if f == "dequeue":
            self.dequeue(self.keys[self.number])
        else:
            value = self.new_value(unique)
            self.change("submit", {"job": seedbed.digest(value)}, key, "enqueue", key, value)

    def begin_change(self, key: str, unique: str) -> Change:
        key = self.keys[int(key[1:]) % len(self.keys)]
        return self.node.invoke("submit", {"job": unique}, key), ["enqueue", key, unique], None

    def dequeue(self, key: str) -> Reply | None:
        recorded = self.node.invoke("take", {}, key)
        if not (reply := self.ask_for(recorded, self.writes, "dequeue", key)):
            return None
        job = self.found(reply)
        recorded.ok({"job": job})
        if job:
            if job not in self.delivered:
                self.delivered.add(job)
                print(job, file=self.journal)
                self.last_new_delivery = self.deadline and time.monotonic()
            self.ask(self.writes, "acknowledge", key, reply.text)
        return reply

    def final_keys(self) -> list[str]:
        return [self.keys[self.number]]

    def read_key(self, key: str) -> bool:
        audit = self.node.invoke("audit", {}, key)
        wait = int(self.settings["redelivery_ms"]) / 1000
        self.last_new_delivery = self.last_new_delivery or time.monotonic()
        while reply := self.next_of(key):
            quiet = time.monotonic() - self.last_new_delivery
            if reply.kind == "empty" and quiet >= wait:
                audit.ok({"jobs": self.delivered})
                return True
            if quiet >= wait and not self.is_patient():
                self.last_error = "the queue keeps delivering values that were acknowledged"
                break
            time.sleep(0.5 if reply.kind == "empty" else 0.02)
        audit.unknown(self.last_error)
        return False


class Transactions(Client):
    """A transaction uses up to three keys. It reads each, writes it, or does both in that order."""

    needs = ("transact",)
    has_bursts = True
    write = "write"

    def begin_change(self, key: str, unique: str) -> Change:
        """Writes to one key would only queue for its lock, so each transaction draws its own."""
        steps = [(self.write, self.node.workload.key(), self.new_value(unique))]
        return self.begin(steps), self.request(steps), lambda reply: self.result(steps, reply)

    def turn(self, unique: str) -> None:
        keys = self.node.workload.keys
        steps: list[Step] = []
        for key in random.sample(keys, min(len(keys), random.choice((1, 2, 2, 3)))):
            use = self.node.workload.choose({"update": 2, "read": 3, "write": 1})
            if use != "write":
                steps.append(("read", key, "-"))
            if use != "read":
                steps.append((self.write, key, self.new_value(f"{unique}.{len(steps)}")))
        if all(f == "read" for f, _, _ in steps):
            self.read_all(steps)
        elif self.connect(self.writes):
            recorded = self.begin(steps)
            if reply := self.ask_for(recorded, self.writes, *self.request(steps)):
                recorded.ok(self.result(steps, reply))

    def final_keys(self) -> list[str]:
        return with_unwritten_key(self.node.workload.keys)

    def read_key(self, key: str) -> bool:
        return self.read_all([("read", key, "-")])

    def read_all(self, steps: list[Step]) -> bool:
        return self.query(lambda: self.begin(steps), lambda reply: self.result(steps, reply),
                          *self.request(steps))

    def request(self, steps: list[Step]) -> list[str]:
        return ["transact", *(word for step in steps for word in step)]

    def begin(self, steps: list[Step]) -> seedbed.Operation:
        return self.node.invoke("txn", [self.recorded(step, Reply("missing")) for step in steps])

    def result(self, steps: list[Step], reply: Reply) -> object:
        items = reply.items()
        for (f, _, _), item in zip(steps, items, strict=False):
            item.require(f"a step '{f}' of transact", ANSWERS[f])
        if len(items) != len(steps):
            refuse(f"gave {len(items)} answers to the {len(steps)} steps of transact")
        return [self.recorded(step, item) for step, item in zip(steps, items, strict=True)]

    def recorded(self, step: Step, answer: Reply) -> list[object]:
        f, key, value = step
        return ["r", key, self.found(answer)] if f == "read" else ["w", key, seedbed.digest(value)]


class ListAppend(Transactions):
    """A value is a text to which elements are appended, each with a comma at its end."""

    write = "append"

    def new_value(self, unique: str) -> str:
        return unique + ","

    def recorded(self, step: Step, answer: Reply) -> list[object]:
        f, key, value = step
        if f != "read":
            return ["append", key, value.removesuffix(",")]
        return ["r", key, answer.text.removesuffix(",").split(",") if self.found(answer) else None]


WORKLOADS: dict[str, type[Client]] = {
    "register": Register, "set": Set, "queue": Queue, "at-least-once-queue": AtLeastOnceQueue,
    "transactions": Transactions, "list-append": ListAppend}


def with_unwritten_key(keys: list[str]) -> list[str]:
    """A key that nobody writes shows in every run whether the adapter can report a missing key."""
    return [*keys, "unwritten"]


def main(workloads: dict[str, type[Client]]) -> None:
    dashes = sys.argv.index("--")
    settings = dict(word.split("=", 1) for word in sys.argv[1:dashes])
    node = seedbed.Node()
    client = workloads[settings["workload"]](node, settings, sys.argv[dashes + 1:])
    for turn in node.turns():
        client.take(turn)
    client.adapter.stop()


if __name__ == "__main__":
    main(WORKLOADS)
