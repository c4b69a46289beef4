"""Reads and writes registers, with a deadline on each request."""

import asyncio
import random

import redis.asyncio
import seedbed_client as sim


async def main():
    store = redis.asyncio.Redis(host=sim.addresses("redis")[0])
    turns = sim.turns()
    while turn := await asyncio.to_thread(next, turns, None):
        key = random.choice("xyz")
        if turn.final or random.random() < 0.6:
            with sim.invoke("read", key=key) as operation:
                operation.ok(await asyncio.wait_for(store.get(key), 0.2))
        else:
            with sim.invoke("write", turn.unique_text, key=key):
                await asyncio.wait_for(store.set(key, turn.unique_text), 0.2)


asyncio.run(main())
