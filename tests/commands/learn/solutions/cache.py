from collections import Counter

from seedbed import TIMEOUT, Node

node = Node()
cache = {}
invalidations = Counter()


@node.on("read")
async def on_read(request):
    key = request["key"]
    if key in cache:
        return {"value": cache[key]}
    before = invalidations[key]
    reply = await node.rpc("db", {"type": "read", "key": key}, 150)
    if reply.get("code") == TIMEOUT:
        return reply
    if invalidations[key] == before:
        cache[key] = reply.get("value")
    return {"value": reply.get("value")}


@node.on("invalidate")
def invalidate(request):
    cache.pop(request["key"], None)
    invalidations[request["key"]] += 1
    return {}


async def invalidate_at(peer, key):
    while not (await node.rpc(peer, {"type": "invalidate", "key": key}, 30)).ok:
        pass


@node.on("write")
async def on_write(request):
    key = request["key"]
    reply = await node.rpc("db", {"type": "write", "key": key, "value": request["value"]}, 150)
    invalidate(request)
    for done in [node.spawn(invalidate_at(peer, key)) for peer in node.peers]:
        await done
    return {} if reply.ok else reply


node.run()
