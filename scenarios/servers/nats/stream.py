"""A client of NATS JetStream: it publishes unique numbers to a replicated stream.

    stream.py --create     creates the stream
    stream.py              takes turns; a final turn reads all messages
"""

import asyncio
import contextlib
import sys
from typing import Any

import nats
import nats.js.errors
import seedbed_client as sim

STREAM = "numbers"
SERVERS = [f"nats://{address}:4222" for address in sim.addresses("nats")]


async def connect(**credentials: str) -> Any:
    async def ignore(_: Exception) -> None:
        pass

    return await nats.connect(
        SERVERS,
        error_cb=ignore,
        connect_timeout=1,
        reconnect_time_wait=0.3,
        max_reconnect_attempts=-1,
        ping_interval=1,
        **credentials,
    )


async def create() -> None:
    jetstream = (await connect()).jetstream(timeout=0.5)
    while True:  # until the servers have elected a leader
        with contextlib.suppress(nats.errors.Error, asyncio.TimeoutError):
            await jetstream.add_stream(name=STREAM, num_replicas=min(3, len(SERVERS)))
            return
        await asyncio.sleep(0.2)


async def read_all(jetstream: Any) -> list[int]:
    """The stream's leader answers these requests. A stream that does not exist has no messages."""
    try:
        state = (await jetstream.stream_info(STREAM)).state
    except nats.js.errors.NotFoundError:
        return []
    numbers = set()
    for sequence in range(max(state.first_seq, 1), state.last_seq + 1):
        with contextlib.suppress(nats.js.errors.NotFoundError):
            numbers.add(int((await jetstream.get_msg(STREAM, sequence)).data))
    return sorted(numbers)


async def take_turns() -> None:
    jetstream = (await connect()).jetstream(timeout=1)
    turns = sim.turns()
    # A thread waits for each turn, so that the event loop can answer the server's pings.
    while turn := await asyncio.to_thread(next, turns, None):
        if turn.final:
            with sim.invoke("read") as operation:
                operation.ok(await read_all(jetstream))
        else:
            with sim.invoke("add", turn.unique):
                await jetstream.publish(STREAM, str(turn.unique).encode())


if __name__ == "__main__":
    asyncio.run(create() if "--create" in sys.argv else take_turns())
