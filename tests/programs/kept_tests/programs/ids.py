"""A server that hands out the same ids again after a crash. With `check`, the checker of that.

The unrelated edit lets the client wait before it asks.
"""

import itertools
import sys

from seedbed import Node, run_checker
from switches import HAS_BUG, IS_EDITED


def check(run):
    ids = [one.result for one in run.history if one.outcome == "ok"]
    run.examined("answers", len(ids))
    if len(set(ids)) < len(ids):
        run.report("ids differ", "an id was handed out twice")


if "check" in sys.argv:
    run_checker(check)
    sys.exit()

node = Node()
counter = itertools.count()


@node.on("next")
def next_id(_request):
    return {"id": f"{0 if HAS_BUG else node.now_ms}.{next(counter)}"}


@node.on_turn
async def ask(_turn):
    if IS_EDITED:
        await node.sleep(120)
    operation = node.invoke("next")
    reply = await node.rpc("n1", {"type": "next"}, timeout_ms=50)
    if reply.ok:
        operation.ok(reply["id"])
    else:
        operation.fail("timeout")


node.run()
