"""The asyncio pool of httpcore, which HTTPX uses."""

import httpcore

pool = httpcore.AsyncConnectionPool()


async def echo(text):
    return (await pool.request("POST", "http://echo/", content=text.encode())).content.decode()
