"""main.py LIBRARY client|worker: runs the adapter LIBRARY_adapter.py. See ../README.md."""

import asyncio
import importlib
import inspect
import random
import sys

import seedbed

DEADLINE_SECONDS = 1
REQUESTS_AT_ONCE = [1, 1, 1, 4, 16]

adapter = importlib.import_module(f"{sys.argv[1]}_adapter")
if sys.argv[2] == "worker":
    sys.exit(adapter.work())
node = seedbed.Node()
functions = [name for name in ("add", "echo") if hasattr(adapter, name)]


async def request(name, *arguments):
    """An async function is cancelled at the deadline. Any other runs on in its thread."""
    function = getattr(adapter, name)
    with node.invoke(name, *arguments) as operation:
        async with asyncio.timeout(DEADLINE_SECONDS):
            if inspect.iscoroutinefunction(function):
                result = await function(*arguments)
            else:
                result = await asyncio.to_thread(function, *arguments)
        if name == "echo":
            node.always(result == arguments[0], "a reply belongs to its request",
                        {"sent": arguments[0], "got": result})
        if name == "read":
            operation.ok(result)


@node.on_turn
async def take_turn(turn):
    if not turn.final:
        await asyncio.gather(*[request(random.choice(functions), f"{turn.unique_text}-{index}")
                               for index in range(random.choice(REQUESTS_AT_ONCE))])
    elif hasattr(adapter, "read"):
        await request("read")
    else:
        await request("echo", turn.unique_text)


node.run(getattr(adapter, "connect", None))
