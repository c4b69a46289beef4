from seedbed import Node

node = Node()
life = 0
count = 0


async def begin_life():
    global life
    life = len((await node.rpc("disk", {"type": "recover"}))["records"]) + 1
    node.send("disk", {"type": "append", "record": life})
    await node.rpc("disk", {"type": "sync"})


@node.on("generate")
async def on_generate(request):
    global count
    count += 1
    return {"id": f"{node.id}.{life}.{count}"}


node.run(begin_life)
