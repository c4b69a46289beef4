"""A bank that counts a retried deposit twice.

The unrelated edit begins with deposits of nothing, which renumbers the messages.
"""

import sys

from seedbed import Node
from switches import HAS_BUG, IS_EDITED

node = Node()
deposits = []


@node.on("deposit")
def deposit(request):
    if request["id"] and (request["id"] not in deposits or HAS_BUG):
        deposits.append(request["id"])
    return {"count": deposits.count(request["id"])}


@node.on_turn
async def pay(turn):
    operation = node.invoke("deposit")
    for number in [0, 0, turn.number] if IS_EDITED else [turn.number]:
        request = {"type": "deposit", "id": number}
        while not (reply := await node.rpc("n1", request, timeout_ms=20)).ok:
            pass
    operation.ok(reply["count"])
    if "unreachable" not in sys.argv:
        node.always(reply["count"] == 1, "each deposit counts once")
    elif reply["count"] > 1:
        node.unreachable("a deposit counts twice")
    else:
        node.always(True, "the bank answers")


node.run()
