"""The asyncio pool of psycopg. Versions that can check a connection before its use do so."""

from psycopg_pool import AsyncConnectionPool

check = getattr(AsyncConnectionPool, "check_connection", None)
pool = AsyncConnectionPool("host=postgres user=postgres", open=False,
                           **({"check": check} if check else {}))


async def connect():
    await pool.open()


async def query(sql, *values):
    async with pool.connection() as connection:
        cursor = await connection.execute(sql, values)
        return [row[0] for row in await cursor.fetchall()]


async def echo(text):
    return (await query("SELECT %s::text", text))[0]


async def add(item):
    await query("INSERT INTO items VALUES (%s) RETURNING item", item)


async def read():
    return await query("SELECT item FROM items")
