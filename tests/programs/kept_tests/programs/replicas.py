"""A primary that acknowledges a write which has not reached the replica that serves the reads.

The unrelated edit lets the primary wait before it forwards a write.
"""

from seedbed import Node, error
from switches import HAS_BUG, IS_EDITED

node = Node()
state = {"value": None}


@node.on("write")
async def write(request):
    if IS_EDITED:
        await node.sleep(60)
    reply = await node.rpc("n2", {"type": "copy", "value": request["value"]}, timeout_ms=30)
    return {} if reply.ok or HAS_BUG else error(13, "the replica did not answer")


@node.on("copy")
def copy(request):
    state["value"] = request["value"]
    return {}


@node.on("read")
def read(_request):
    return state


@node.on_turn
async def write_and_read(turn):
    operation = node.invoke("write", turn.number, key="x")
    if (await node.rpc("n1", {"type": "write", "value": turn.number}, timeout_ms=150)).ok:
        operation.ok()
    else:
        operation.unknown()
    operation = node.invoke("read", key="x")
    if (reply := await node.rpc("n2", {"type": "read"}, timeout_ms=30)).ok:
        operation.ok(reply["value"])
    else:
        operation.fail()


node.run()
