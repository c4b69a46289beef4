"""The program under test: a bank that counts a retried deposit twice."""

from seedbed import Node

HAS_BUG = True

node = Node()
deposits = []
with open("assertion.txt", encoding="utf-8") as file:
    assertion = file.read()


@node.on("deposit")
def deposit(request):
    if request["id"] not in deposits or HAS_BUG:
        deposits.append(request["id"])
    return {"count": deposits.count(request["id"])}


@node.on_turn
async def pay(turn):
    operation = node.invoke("deposit")
    request = {"type": "deposit", "id": turn.number}
    while not (reply := await node.rpc("n1", request, timeout_ms=100)).ok:
        pass
    operation.ok(reply["count"])
    node.always(reply["count"] == 1, assertion)


node.run()
