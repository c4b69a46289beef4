"""Submits increments now and then, and watches the public commit index."""

import random
import time

import seedbed_client as sim
from pysyncobj import SyncObj, SyncObjConf
from pysyncobj.batteries import ReplCounter

counter = ReplCounter()
others = [f"{a}:4321" for a in sim.addresses("member") if a != sim.address]
member = SyncObj(f"{sim.address}:4321", others, SyncObjConf(autoTick=False), consumers=[counter])
last, due = 0, 0
while True:
    member.doTick(0.05)
    if member.raftCommitIndex != last:
        sim.always(
            member.raftCommitIndex > last,
            "the commit index never falls",
            [last, member.raftCommitIndex],
        )
        last = member.raftCommitIndex
    if time.monotonic() > due:
        counter.inc()
        due = time.monotonic() + random.random() * 0.4
