"""A bank that counts a retried deposit twice."""

from seedbed import Node
from switches import HAS_BUG

node = Node()
deposits = []


@node.on("deposit")
def deposit(request):
    if HAS_BUG or request["id"] not in deposits:
        deposits.append(request["id"])
    return {"count": deposits.count(request["id"])}


@node.on_turn
async def pay(turn):
    operation = node.invoke("deposit")
    request = {"type": "deposit", "id": turn.number}
    while not (reply := await node.rpc("n1", request, timeout_ms=20)).ok:
        pass
    operation.ok(reply["count"])
    node.always(reply["count"] == 1, "each deposit counts once")


node.run()
