"""The asyncio client of redis-py, with its pool that waits for a free connection."""

from redis.asyncio import BlockingConnectionPool, Redis

store = Redis(connection_pool=BlockingConnectionPool(host="redis", decode_responses=True))


async def echo(text):
    return await store.echo(text)


async def add(item):
    await store.sadd("items", item)


async def read():
    return await store.smembers("items")
