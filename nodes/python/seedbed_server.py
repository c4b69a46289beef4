"""Connects an adapter to Seedbed's kit for servers. Every node can import this module.

    import redis, seedbed_server as kit

    class Adapter:
        def __init__(self, address):
            self.redis = redis.Redis(address)

        def read(self, key):
            value = self.redis.get(key)
            return kit.MISSING if value is None else value

        def write(self, key, value):
            self.redis.set(key, value)
            return kit.OK

        def close(self):
            self.redis.close()

    kit.serve(Adapter)

An object is one connection, and has a thread of its own. Its methods may be async, and an optional
connect() runs first. An exception leaves the outcome unknown, and ends the connection. In a
burst, up to 32 objects work at once. A method operate_NAME(target) is an operator's command.
Seedbed's page "The kit for servers" lists the operations and their answers.
"""

from __future__ import annotations

import os
import queue
import sys
import threading
import time
import types

TYPE_CHECKING = False  # importing `typing` would cost each start several milliseconds
if TYPE_CHECKING:
    import asyncio
    from collections.abc import Callable, Iterator
    from typing import Any, NoReturn

    Request = tuple[str, list[str]]  # the operation and its arguments
    Replies = queue.SimpleQueue[tuple[int, str]]  # each with the position of its request

# These may return numbers, where the others must return texts.
_NUMERIC = ("count", "balances", "lease", "lock", "generate", "publish", "fetch")
_OPERATIONS = ("read", "write", "cas", "add", "members", "enqueue", "dequeue", "acknowledge",
               "transact", "increment", "transfer", "unlock", *_NUMERIC)
_PRINTABLE = bytes(byte if 32 < byte < 127 else ord("?") for byte in range(256))


class Answer:
    """What an operation returns if it has no value to return."""

    def __init__(self, line: str) -> None:
        self.line = line


OK = Answer("ok")  # the operation took effect
MISSING = Answer("missing")  # the server says that the key does not exist
EMPTY = Answer("empty")  # the server says that the queue is empty
MISMATCH = Answer("mismatch")  # a cas or an unlock found another value or none: nothing changed
LOCK_BUSY = Answer("lock_busy")  # the lock has another holder, and the request does not wait for it


def failed(reason: object) -> Answer:
    """The operation had no effect, and never will have. After a timeout that is not known."""
    return Answer(f"failed {_one_line(reason)}")


def serve(adapter: Callable[[str], object]) -> NoReturn:
    """Answers the kit's requests. `adapter` gets an IP address, and connects to that node."""
    if "SEEDBED_RECORDS" not in os.environ:
        sys.exit("name this adapter in a scenario's options.kit, and run: seedbed hunt SCENARIO")
    replies = open(os.dup(1), "wb")
    os.dup2(2, 1)  # what the adapter prints goes to the log
    connections: dict[str, _Connection] = {}

    def send(reply: str) -> None:
        replies.write(reply.encode(errors="replace") + b"\n")
        replies.flush()

    send("adapter 1")
    while request := sys.stdin.readline():
        operation, address, timeout_ms, *words = request.split()
        if operation == "burst":
            requests = [sys.stdin.readline().split() for _ in range(int(words[0]))]
            for position, reply in _burst(adapter, address, int(timeout_ms), requests):
                send(f"{position} {reply}")
            continue
        if operation == "connect":
            connections[address] = _Connection(adapter, address)
        reply = connections[address].call(operation, words, int(timeout_ms))
        if reply.startswith("error "):
            connections.pop(address).close()
        send(reply)
    os._exit(0)


def _burst(adapter: Callable[[str], object], address: str, timeout_ms: int,
           requests: list[list[str]]) -> Iterator[tuple[int, str]]:
    """Connects once for each request, and then sends them together. Yields each reply."""
    connections = [_Connection(adapter, address) for _ in requests]
    connects: dict[int, Request] = dict.fromkeys(range(len(requests)), ("connect", []))
    connected: dict[int, Request] = {}
    for position, reply in _call_all(connections, connects, timeout_ms):
        if reply.startswith("ok"):
            connected[position] = requests[position][0], requests[position][3:]
        else:
            yield position, f"failed not sent: {reply}"
    yield from _call_all(connections, connected, timeout_ms)
    for connection in connections:
        connection.close()


def _call_all(connections: list[_Connection], requests: dict[int, Request],
              timeout_ms: int) -> Iterator[tuple[int, str]]:
    """Makes each request on the connection at its position."""
    replies: Replies = queue.SimpleQueue()
    for position, request in requests.items():
        connections[position].begin(request, position, replies)
    deadline, waiting = time.monotonic() + timeout_ms / 1000, dict(requests)
    try:
        while waiting:
            position, reply = replies.get(timeout=max(deadline - time.monotonic(), 0))
            del waiting[position]
            yield position, reply
    except queue.Empty:
        yield from ((position, f"error no answer within {timeout_ms} ms") for position in waiting)


class _Connection:
    """An object of the adapter. It is closed by its own thread, once no call is in progress."""

    def __init__(self, adapter: Callable[[str], object], address: str) -> None:
        self._adapter, self._address = adapter, address
        self._object: Any = None
        self._loop: asyncio.AbstractEventLoop | None = None
        self._requests: queue.SimpleQueue[tuple[Request, int, Replies] | None] = queue.SimpleQueue()
        self._replies: Replies = queue.SimpleQueue()
        threading.Thread(target=self._work, daemon=True).start()

    def begin(self, request: Request, position: int, replies: Replies) -> None:
        self._requests.put((request, position, replies))

    def call(self, operation: str, words: list[str], timeout_ms: int) -> str:
        self.begin((operation, words), 0, self._replies)
        try:
            return self._replies.get(timeout=timeout_ms / 1000)[1]
        except queue.Empty:
            return f"error no answer within {timeout_ms} ms"

    def close(self) -> None:
        self._requests.put(None)

    def _work(self) -> None:
        while task := self._requests.get():
            request, position, replies = task
            replies.put((position, self._attempt(*request)))
        if hasattr(self._object, "close"):
            self._attempt("close", [])
        if self._loop:
            self._loop.close()

    def _attempt(self, operation: str, words: list[str]) -> str:
        try:
            return self._perform(operation, words)
        except BaseException as error:
            # close() may follow a connect() that failed before it had set the attributes.
            if operation != "close" and _is_mistake(error):
                sys.excepthook(type(error), error, error.__traceback__)
                sys.stderr.flush()
                os._exit(1)
            return f"error {type(error).__name__}: {_one_line(error)}"

    def _perform(self, operation: str, words: list[str]) -> str:
        if operation == "connect":
            self._object = self._adapter(self._address)
            if hasattr(self._object, "connect"):
                self._awaited(self._object.connect())
            offered = [name for name in _OPERATIONS if callable(getattr(self._object, name, None))]
            commands = [name.replace("_", ":", 1) for name in dir(self._object)
                        if name.startswith("operate_")]
            return " ".join(["ok", *offered, "burst", *commands])
        if operation == "operate":
            operation, words = f"operate_{words[0]}", words[1:]
        arguments: list[Any] = words
        if operation == "transact":
            steps = zip(words[::3], words[1::3], words[2::3], strict=True)
            arguments = [[(f, key, None if f == "read" else value) for f, key, value in steps]]
        elif operation == "balances":
            arguments = [words]
        elif operation in ("transfer", "lease"):
            arguments = [*words[:2], int(words[2])]
        result = self._awaited(getattr(self._object, operation)(*arguments))
        if operation == "fetch" and isinstance(result, (list, tuple)):
            result = [part for entry in result
                      for part in (entry if isinstance(entry, (list, tuple)) else [entry])]
        return _line_of(_as_texts(result) if operation in _NUMERIC else result)

    def _awaited(self, result: object) -> object:
        if not isinstance(result, types.CoroutineType):
            return result
        import asyncio

        self._loop = self._loop or asyncio.new_event_loop()
        return self._loop.run_until_complete(result)


def _is_mistake(error: BaseException) -> bool:
    """A TypeError or the like is no mistake if a client library raises it, as under faults."""
    if isinstance(error, (NameError, ImportError, SyntaxError, SystemExit)):
        return True
    trace = error.__traceback__
    while trace and trace.tb_next:
        trace = trace.tb_next
    file = os.path.abspath(trace.tb_frame.f_code.co_filename if trace else __file__)
    is_own = file == os.path.abspath(__file__) or (
        os.path.dirname(file) == os.path.dirname(os.path.abspath(sys.argv[0])) and
        os.path.exists(file))
    return is_own and isinstance(error, (AssertionError, AttributeError, NotImplementedError,
                                         TypeError))


def _as_texts(result: object) -> object:
    """Replaces each int, Decimal or UUID by its text."""
    if isinstance(result, (list, tuple)):
        return [_as_texts(item) for item in result]
    return str(result) if hasattr(result, "__int__") and not isinstance(result, bool) else result


def _line_of(result: object) -> str:
    if isinstance(result, Answer):
        return result.line
    if isinstance(result, str):
        result = result.encode(errors="replace")
    if isinstance(result, (bytes, bytearray, memoryview)):
        return "=" + bytes(result).translate(_PRINTABLE).decode()
    if isinstance(result, (list, tuple, set, frozenset)):
        return " ".join(["list", *map(_line_of, result)])
    return f"<{_one_line(repr(result))}>"  # the kit refuses it


def _one_line(text: object) -> str:
    return " ".join(str(text).split())[:300]
