from seedbed import Node

node = Node()
messages = set()
# A star around the first node: every message crosses each link once.
neighbours = node.peers if node.id == node.ids[0] else node.ids[:1]
unconfirmed = {neighbour: set() for neighbour in neighbours}


def learn(values, sender):
    news = set(values) - messages
    messages.update(news)
    for neighbour in neighbours:
        if neighbour != sender and news:
            if not unconfirmed[neighbour]:
                node.spawn(tell(neighbour))
            unconfirmed[neighbour] |= news


async def tell(neighbour):
    while unconfirmed[neighbour]:
        await node.sleep(200)  # lets a batch gather
        batch = sorted(unconfirmed[neighbour])
        reply = await node.rpc(neighbour, {"type": "gossip", "messages": batch}, 200)
        if reply.ok:
            unconfirmed[neighbour] -= set(batch)


@node.on("broadcast")
def on_broadcast(request):
    learn([request["message"]], None)
    return {}


@node.on("gossip")
def on_gossip(request):
    learn(request["messages"], request.src)
    return {}


@node.on("read")
def on_read(request):
    return {"messages": sorted(messages)}


node.run()
