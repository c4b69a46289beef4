from seedbed import Node

node = Node()
seen = {}  # a version vector: all writes that are here, or were replaced
siblings = []  # [node, number, value]


def covers(vector, sibling):
    return vector.get(sibling[0], 0) >= sibling[1]


def advance(vector):
    for name, number in vector.items():
        seen[name] = max(seen.get(name, 0), number)


@node.on("get")
def on_get(request):
    return {"values": [value for _, _, value in siblings], "context": seen}


@node.on("put")
def on_put(request):
    context = request["context"]
    siblings[:] = [one for one in siblings if not covers(context, one)]
    advance(context)
    seen[node.id] = seen.get(node.id, 0) + 1
    siblings.append([node.id, seen[node.id], request["value"]])
    return {}


@node.on("state")
def on_state(state):
    theirs = state["siblings"]
    kept = [one for one in siblings if one in theirs or not covers(state["seen"], one)]
    siblings[:] = kept + [one for one in theirs if not covers(seen, one)]
    advance(state["seen"])


async def gossip():
    while True:
        await node.sleep(200)
        for peer in node.peers:
            node.send(peer, {"type": "state", "seen": seen, "siblings": siblings})


node.spawn(gossip())
node.run()
