import random

from seedbed import PRECONDITION_FAILED, TIMEOUT, Node

node = Node()


async def insist(request):
    """For requests that may happen twice."""
    while True:
        reply = await node.rpc("seq-kv", request, 100)
        if reply.get("code") != TIMEOUT:
            return reply


async def read_sum():
    return (await insist({"type": "read", "key": "sum"})).get("value", 0)


async def add(delta):
    while True:
        old = await read_sum()
        change = {"type": "cas", "from": old, "to": old + delta, "create_if_not_exists": True}
        reply = await node.rpc("seq-kv", {**change, "key": "sum"}, 100)
        if reply.ok:
            return {}
        if reply["code"] != PRECONDITION_FAILED:
            return reply  # nobody knows whether it counted, and the client is told just that


@node.on("add")
async def on_add(request):
    return await add(request["delta"])


@node.on("read")
async def on_read(request):
    # A write that changes something moves this node to the latest state of seq-kv.
    await insist({"type": "write", "key": "barrier", "value": random.getrandbits(50)})
    return {"value": await read_sum()}


node.run()
