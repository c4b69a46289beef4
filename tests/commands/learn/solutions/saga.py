from seedbed import Node

STEPS = ["stock", "payment", "shipping"]

node = Node()


def log(order, state):
    node.send("disk", {"type": "append", "record": [order, state]})
    return node.rpc("disk", {"type": "sync"})


async def compensate(order, steps):
    for step in reversed(steps):
        while not (await node.rpc(step, {"type": "undo", "order": order}, 100)).ok:
            pass
    log(order, "undone")


@node.on("order")
async def on_order(request):
    order = request["order"]
    await log(order, "begun")
    for place, step in enumerate(STEPS):
        reply = await node.rpc(step, {"type": "do", "order": order}, 100)
        if not reply.get("done"):
            # A step that timed out may have happened, so it is undone as well.
            node.spawn(compensate(order, STEPS[: place + 1]))
            return {"completed": False}
    await log(order, "completed")
    return {"completed": True}


async def recover():
    for order, state in dict((await node.rpc("disk", {"type": "recover"}))["records"]).items():
        if state == "begun":
            node.spawn(compensate(order, STEPS))


node.run(recover)
