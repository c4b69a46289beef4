"""A client of ZooKeeper: it creates a znode for each unique number, and a final turn lists them."""

import seedbed_client as sim
from kazoo.client import KazooClient

client = KazooClient(
    ",".join(sim.addresses("zookeeper")),
    timeout=3,
    connection_retry={"max_tries": -1, "max_delay": 1},
)
client.start_async().wait(5)

for turn in sim.turns():
    if turn.final:
        with sim.invoke("read") as operation:
            client.sync_async("/").get(timeout=2)  # a follower may lag behind the leader
            names = client.get_children_async("/").get(timeout=2)
            operation.ok(sorted(int(name) for name in names if name.isdigit()))
    else:
        with sim.invoke("add", turn.unique):
            client.create_async(f"/{turn.unique}").get(timeout=1)
