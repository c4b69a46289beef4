from collections import Counter

from seedbed import Node

node = Node()
balance, last_seq = Counter(), Counter()


def book(client, seq, amount):
    balance[client] += amount
    last_seq[client] = seq


async def recover():
    for record in (await node.rpc("disk", {"type": "recover"}))["records"]:
        book(*record)


@node.on("deposit")
async def on_deposit(request):
    client, seq, amount = request.src, request["seq"], request["amount"]
    if seq > last_seq[client]:
        book(client, seq, amount)
        node.send("disk", {"type": "append", "record": [client, seq, amount]})
    # A duplicate waits, too: the original may not be durable yet.
    await node.rpc("disk", {"type": "sync"})
    return {}


@node.on("read")
def on_read(request):
    return {"balance": balance[request.src]}


node.run(recover)
