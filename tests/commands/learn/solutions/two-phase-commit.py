from seedbed import Node

PARTICIPANTS = ["p1", "p2", "p3"]

node = Node()


def log(txn, state):
    node.send("disk", {"type": "append", "record": [txn, state]})
    return node.rpc("disk", {"type": "sync"})


async def announce(txn, decision):
    for participant in PARTICIPANTS:
        while not (await node.rpc(participant, {"type": decision, "txn": txn}, 100)).ok:
            pass
    log(txn, "end")


@node.on("run")
async def on_run(request):
    txn = request["txn"]
    await log(txn, "begin")
    asked = [node.rpc(one, {"type": "prepare", "txn": txn}, 100) for one in PARTICIPANTS]
    committed = all([(await reply).get("vote", False) for reply in asked])
    if committed:
        await log(txn, "commit")
    node.spawn(announce(txn, "commit" if committed else "abort"))
    return {"committed": committed}


async def recover():
    for txn, state in dict((await node.rpc("disk", {"type": "recover"}))["records"]).items():
        if state != "end":
            node.spawn(announce(txn, "commit" if state == "commit" else "abort"))


node.run(recover)
