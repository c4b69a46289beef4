"""Connects an embedded store to Seedbed's scenario servers/store.

    class Adapter:
        def __init__(self, settings): ...   # opens the store in settings.directory
        def get(self, key): ...             # bytes, or None
        def commit(self, changes): ...      # pairs of a key and a value; None deletes
        def close(self): ...

    seedbed_store.serve(Adapter)

Keys and values are bytes. The methods compact() and keys() are optional. An exception is an error
of the store. One thread makes all calls.
"""

from __future__ import annotations

import _socket  # each restart pays for the imports, and `socket` has many
import os
import select
import sys

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any, NoReturn

_PORT = 7070
_WITHOUT_SEPARATORS = bytes.maketrans(b" \n", b"??")
_MISTAKES = (AssertionError, AttributeError, ImportError, NameError, TypeError)


class Settings:
    """Each run draws `buffer_bytes`, for caches and thresholds, and a `variant` from 0 to 7."""

    def __init__(self) -> None:
        self.directory = os.environ["STORE_DIRECTORY"]
        self.buffer_bytes = int(os.environ["STORE_BUFFER_BYTES"])
        self.variant = int(os.environ["STORE_VARIANT"])


def serve(open_store: Callable[[Settings], Any], atomic: bool = True) -> NoReturn:
    """Serves the workload. With atomic=False, a crash may leave any part of a commit."""
    if "STORE_DIRECTORY" not in os.environ:
        sys.exit("run this adapter with: seedbed hunt servers/store --command ...")
    server = _Server(open_store)
    listener = _socket.socket()
    listener.setsockopt(_socket.SOL_SOCKET, _socket.SO_REUSEADDR, 1)
    listener.bind(("", _PORT))
    listener.listen()
    inputs: dict[_socket.socket, bytearray] = {}
    while True:
        for peer in select.select([listener, *inputs], [], [])[0]:
            try:
                if peer is listener:
                    peer = _socket.socket(fileno=listener._accept()[0])  # type: ignore[attr-defined]
                    inputs[peer] = bytearray()
                    peer.sendall(b"atomic\n" if atomic else b"not-atomic\n")
                elif not (received := peer.recv(1 << 16)):
                    del inputs[peer]
                else:
                    inputs[peer] += received
                    if b"\n" in received:
                        *lines, inputs[peer] = inputs[peer].split(b"\n")
                        for line in filter(None, lines):
                            peer.sendall(server.answer(*bytes(line).split(b" ")) + b"\n")
            except ConnectionError:
                inputs.pop(peer, None)


def _exit(message: str) -> NoReturn:
    """Ends the process without the store's handlers and threads."""
    print(message, file=sys.stderr, flush=True)
    os._exit(1)


def _word(value: object, method: str) -> bytes:
    if not isinstance(value, (bytes, bytearray, memoryview)):
        raise TypeError(f"{method}() must return bytes, not {type(value).__name__}")
    return bytes(value).translate(_WITHOUT_SEPARATORS)


class _Server:
    def __init__(self, open_store: Callable[[Settings], Any]) -> None:
        self._open_store, self._settings = open_store, Settings()
        directory, marker = self._settings.directory, os.environ["STORE_CREATED"]
        is_new = not os.path.exists(marker)
        if is_new and os.path.exists(directory):
            import shutil

            shutil.rmtree(directory)
        if not os.path.exists(directory):
            os.mkdir(directory)
            os.sync()
        self._open()
        if is_new:
            open(marker, "wb").close()

    def _open(self) -> None:
        try:
            self._store = self._open_store(self._settings)
        except _MISTAKES:
            raise
        except Exception as error:
            _exit(f"the store does not open: {error!r}")
        for method in ("get", "commit", "close"):
            if not hasattr(self._store, method):
                _exit(f"the adapter lacks the method {method}()")

    def answer(self, request: bytes, *words: bytes) -> bytes:
        name = request.decode()
        if name in ("keys", "compact") and not hasattr(self._store, name):
            return b"unsupported"
        try:
            return b" ".join([b"ok", *self._execute(name, words)])
        except _MISTAKES:
            raise
        except Exception as error:
            if name == "reopen":
                _exit(f"the store does not close: {error!r}")
            return f"error {name}: {error!r}".replace("\n", " ").encode()

    def _execute(self, name: str, words: tuple[bytes, ...]) -> list[bytes]:
        if name == "get":
            found = [(key, self._store.get(key)) for key in words]
            return [key if value is None else key + b"=" + _word(value, name)
                    for key, value in found]
        if name == "keys":
            return [_word(key, name) for key in self._store.keys()]
        if name == "commit":
            parts = [word.partition(b"=") for word in words]
            self._store.commit([(key, value if puts else None) for key, puts, value in parts])
        elif name == "compact":
            self._store.compact()
        elif name == "reopen":
            self._store.close()
            self._open()
        else:
            _exit("the store returned an error: " + b" ".join(words).decode())
        return []
