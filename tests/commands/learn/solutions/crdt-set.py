from seedbed import Node

node = Node()
added = {}  # the element of each tag
removed = set()  # tags


@node.on("add")
def on_add(request):
    added[f"{request.src}.{request['msg_id']}"] = request["element"]
    return {}


@node.on("remove")
def on_remove(request):
    for tag in [tag for tag in added if added[tag] == request["element"]]:
        removed.add(tag)
    return {}


@node.on("read")
def on_read(request):
    return {"value": sorted({added[tag] for tag in added if tag not in removed})}


@node.on("state")
def on_state(state):
    added.update(state["added"])
    removed.update(state["removed"])


async def gossip():
    while True:
        await node.sleep(200)
        for peer in node.peers:
            node.send(peer, {"type": "state", "added": added, "removed": sorted(removed)})


node.spawn(gossip())
node.run()
