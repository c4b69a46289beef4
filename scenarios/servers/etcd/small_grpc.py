"""As much of gRPC as a client of etcd needs, on asyncio alone.

It starts no threads and never retries, so a simulated request is cheap and is sent at most once.

    channel = await connect("10.0.0.1", 2379)
    call = channel.call("/etcdserverpb.KV/Range", {1: "key"})
    revision = (await call.receive()).part(1).number(3)
"""

import asyncio
from collections.abc import Mapping

# A protobuf message to send, by field number. A list is a repeated field.
Fields = Mapping[int, object]

# The frames and flags of HTTP/2 (RFC 9113, section 6).
DATA, HEADERS, RESET, SETTINGS, PING, GO_AWAY, WINDOW_UPDATE = 0, 1, 3, 4, 6, 7, 8
END_STREAM, ACKNOWLEDGE, END_HEADERS = 1, 1, 4
FRAME_HEADER_BYTES, MAX_FRAME_BYTES, WINDOW_BYTES = 9, 16_384, 65_535
NO_HEADER_TABLE = bytes([0, 1, 0, 0, 0, 0])
STATUS_HEADER = bytes.fromhex("9acac8b21234da8f")  # "grpc-status" in HPACK's Huffman code


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def read_varint(data: bytes, at: int) -> tuple[int, int]:
    """Returns the number at offset `at`, and the offset after it."""
    number = shift = 0
    while True:
        number |= (data[at] & 127) << shift
        at, shift = at + 1, shift + 7
        if data[at - 1] < 128:
            return number, at


def encode(fields: Fields) -> bytes:
    data = b""
    for field, values in fields.items():
        for value in values if isinstance(values, list) else [values]:
            if isinstance(value, int):
                data += varint(field << 3) + varint(value)
            else:
                body = encode(value) if isinstance(value, dict) else str(value).encode()
                data += varint(field << 3 | 2) + varint(len(body)) + body
    return data


def with_length(request: Fields) -> bytes:
    body = encode(request)
    return len(body).to_bytes(5, "big") + body


class Message:
    """A received protobuf message without fixed-width fields. Numbers are unsigned."""

    def __init__(self, data: bytes) -> None:
        self._numbers: dict[int, int] = {}
        self._blobs: dict[int, list[bytes]] = {}
        at = 0
        while at < len(data):
            tag, at = read_varint(data, at)
            number, at = read_varint(data, at)
            if tag & 7 == 0:
                self._numbers[tag >> 3] = number
            else:
                self._blobs.setdefault(tag >> 3, []).append(data[at:at + number])
                at += number

    def number(self, field: int) -> int:
        return self._numbers.get(field, 0)

    def blob(self, field: int) -> bytes:
        return self._blobs.get(field, [b""])[0]

    def text(self, field: int) -> str:
        return self.blob(field).decode(errors="replace")

    def part(self, field: int) -> "Message":
        return Message(self.blob(field))

    def parts(self, field: int) -> list["Message"]:
        return [Message(blob) for blob in self._blobs.get(field, [])]


class Call:
    """One stream. The server can send only one window more than receive() has taken."""

    def __init__(self, channel: "Channel", stream: int) -> None:
        self.channel, self.stream = channel, stream
        self.arrived: asyncio.Queue[bytes | OSError] = asyncio.Queue()
        self.unsent = b""
        self.window = WINDOW_BYTES
        self.is_last = False  # `unsent` ends the requests
        self._received = b""
        self._unacknowledged = 0

    def send(self, request: Fields) -> None:
        self.unsent += with_length(request)
        self.channel.flush()

    async def receive(self) -> Message:
        """Returns the next response. Raises OSError if the call ends without one."""
        while len(self._received) < (end := 5 + int.from_bytes(self._received[:5], "big")):
            data = await self.arrived.get()
            if isinstance(data, OSError):
                raise data
            self._received += data
            self._unacknowledged += len(data)
            if self._unacknowledged > WINDOW_BYTES // 2:
                self.channel.widen(self.stream, self._unacknowledged)
                self.channel.flush()
                self._unacknowledged = 0
        body, self._received = self._received[5:end], self._received[end:]
        return Message(body)


class Channel(asyncio.Protocol):
    """One connection, with any number of concurrent calls."""

    def __init__(self) -> None:
        self.is_usable = True
        self._calls: dict[int, Call] = {}
        self._next_stream = 1
        self._window = WINDOW_BYTES
        self._input = b""
        self._output = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
        self._queue(SETTINGS, 0, 0, NO_HEADER_TABLE)
        self.widen(0, 2**30)

    def call(self, path: str, only_request: Fields | None = None) -> Call:
        """Begins a call. Without `only_request`, the caller sends any number of requests."""
        if only_request is None:
            return self._open(path)
        return self.call_many(path, only_request, 1)[0]

    def call_many(self, path: str, request: Fields, count: int) -> list[Call]:
        """Begins `count` equal calls with one write."""
        calls, data = [self._open(path) for _ in range(count)], with_length(request)
        for call in calls:
            call.unsent, call.is_last = data, True
        self.flush()
        return calls

    def _open(self, path: str) -> Call:
        call = self._calls[self._next_stream] = Call(self, self._next_stream)
        self._next_stream += 2
        headers = {":method": "POST", ":scheme": "http", ":path": path, ":authority": "server",
                   "content-type": "application/grpc", "te": "trailers"}
        block = "".join(f"\0{len(name):c}{name}{len(text):c}{text}"
                        for name, text in headers.items())
        self._queue(HEADERS, END_HEADERS, call.stream, block.encode())
        return call

    def widen(self, stream: int, size: int) -> None:
        self._queue(WINDOW_UPDATE, 0, stream, size.to_bytes(4, "big"))

    def flush(self) -> None:
        for call in self._calls.values():
            while size := min(len(call.unsent), call.window, self._window, MAX_FRAME_BYTES):
                data, call.unsent = call.unsent[:size], call.unsent[size:]
                call.window -= size
                self._window -= size
                flags = END_STREAM if call.is_last and not call.unsent else 0
                self._queue(DATA, flags, call.stream, data)
        if not self._transport.is_closing():
            self._transport.write(self._output)
        self._output = b""

    def close(self) -> None:
        self.is_usable = False
        self._transport.abort()

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        assert isinstance(transport, asyncio.Transport)
        self._transport = transport

    def connection_lost(self, exc: Exception | None) -> None:
        self.is_usable = False
        for call in self._calls.values():
            call.arrived.put_nowait(OSError("the connection has ended"))

    def data_received(self, data: bytes) -> None:
        data = self._input + data
        while len(data) >= (end := FRAME_HEADER_BYTES + int.from_bytes(data[:3], "big")):
            stream = int.from_bytes(data[5:FRAME_HEADER_BYTES], "big")
            self._handle(data[3], data[4], stream, data[FRAME_HEADER_BYTES:end])
            data = data[end:]
        self._input = data
        self.flush()

    def _queue(self, kind: int, flags: int, stream: int, body: bytes) -> None:
        header = len(body).to_bytes(3, "big") + bytes([kind, flags]) + stream.to_bytes(4, "big")
        self._output += header + body

    def _handle(self, kind: int, flags: int, stream: int, body: bytes) -> None:
        if kind in (SETTINGS, PING) and not flags & ACKNOWLEDGE:
            self._queue(kind, ACKNOWLEDGE, 0, body if kind == PING else b"")
        elif kind == GO_AWAY:
            self.is_usable = False
        elif kind == WINDOW_UPDATE and stream == 0:
            self._window += int.from_bytes(body, "big")
        elif stream not in self._calls:
            return
        elif kind == WINDOW_UPDATE:
            self._calls[stream].window += int.from_bytes(body, "big")
        elif kind == DATA:
            self._calls[stream].arrived.put_nowait(body)
        elif kind == RESET or (kind == HEADERS and flags & END_STREAM):
            rest = body.partition(STATUS_HEADER)[2]
            status = rest[1:1 + rest[0]].decode(errors="replace") if rest else "unknown"
            self._calls.pop(stream).arrived.put_nowait(OSError(f"gRPC status {status}"))


async def connect(address: str, port: int) -> Channel:
    return (await asyncio.get_running_loop().create_connection(Channel, address, port))[1]
