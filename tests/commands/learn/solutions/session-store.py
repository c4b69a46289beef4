from seedbed import UNAVAILABLE, Node, error

LOGGED_OUT = 1000  # a tombstone, later than every step

node = Node()
steps = {}


def advance(session, step):
    steps[session] = max(steps.get(session, 0), step)
    return {"token": steps[session]}


@node.on("put")
def on_put(request):
    return advance(request["session"], request["step"])


@node.on("logout")
def on_logout(request):
    return advance(request["session"], LOGGED_OUT)


@node.on("get")
def on_get(request):
    step = steps.get(request["session"], 0)
    if step < (request["token"] or 0):
        return error(UNAVAILABLE, "behind")
    return {"step": step if 0 < step < LOGGED_OUT else None, "token": step}


@node.on("list")
def on_list(request):
    return {"sessions": {session: step for session, step in steps.items() if step < LOGGED_OUT}}


@node.on("state")
def on_state(state):
    for session, step in state["steps"].items():
        advance(session, step)


async def gossip():
    while True:
        await node.sleep(200)
        for peer in node.peers:
            node.send(peer, {"type": "state", "steps": steps})


node.spawn(gossip())
node.run()
