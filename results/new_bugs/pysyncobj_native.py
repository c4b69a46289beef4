"""Forces a bug of PySyncObj without Seedbed, in three members on loopback that this script ticks.

    pysyncobj_native.py chunks|rejections|restart|snapshot

A member that is not ticked is paused. The script exits with 1 if the bug shows.
"""

import contextlib
import importlib
import os
import sys
import tempfile
import time
from collections.abc import Callable
from typing import Any

library = importlib.import_module("pysyncobj")
batteries = importlib.import_module("pysyncobj.batteries")
ADDRESSES = [f"127.0.0.1:{port}" for port in (24321, 24322, 24323)]


class Member:
    def __init__(self, address: str) -> None:
        self.address = address
        self.start()

    def start(self) -> None:
        path = f"{folder}/{self.address}"
        settings = library.SyncObjConf(autoTick=False, connectionRetryTime=0.1,
                                       journalFile=f"{path}.log", fullDumpFile=f"{path}.dump")
        self.items = batteries.ReplList()
        self.raft = library.SyncObj(self.address, ADDRESSES, settings, consumers=[self.items])


def tick(members: list[Member], until: Callable[[], object]) -> None:
    deadline = time.monotonic() + 30
    while time.monotonic() < deadline:
        for member in members:
            member.raft.doTick(0.005)
            if until():
                return
    raise TimeoutError


def elect(members: list[Member]) -> list[Member]:
    """Returns the members, with their leader first."""
    end = time.monotonic() + 4
    tick(members, lambda: time.monotonic() > end and any(m.raft._isLeader() for m in members))
    return sorted(members, key=lambda member: not member.raft._isLeader())


def append(members: list[Member], item: Any) -> None:
    """Returns once the first member has reported success."""
    errors: list[int] = []
    members[0].items.append(item, callback=lambda _, error: errors.append(error))
    tick(members, lambda: errors == [library.FAIL_REASON.SUCCESS])


def chunks(*members: Member) -> bool:
    append(list(members), os.urandom(100_000))  # a follower's tick raises
    return True


def rejections(deposed: Member, *others: Member) -> bool:
    for member in others:
        member.raft.destroy()
    for _ in range(3):
        deposed.items.append("never committed")
    deposed.raft.doTick()
    deposed.raft.destroy()
    for member in others:
        member.start()
    leader, follower = elect(list(others))
    for _ in range(100):  # more than one batch
        append([leader, follower], os.urandom(500).hex())
    leader.raft.destroy()  # its successor does not know where the logs differ
    leader.start()
    members = elect([leader, follower])
    deposed.start()
    with contextlib.suppress(TimeoutError):
        tick([*members, deposed], deposed.items.rawData)
    print([len(member.items.rawData()) for member in (*members, deposed)])
    return bool(deposed.items.rawData())


def restart(leader: Member, follower: Member, absent: Member) -> bool:
    append([leader, follower, absent], "first")
    elect([leader, follower, absent])
    absent.raft.destroy()
    append([leader, follower], "acknowledged")
    leader.raft.destroy()
    follower.raft.forceLogCompaction()
    follower.raft.doTick()
    os.wait()  # for the child that writes the snapshot
    follower.raft.destroy()
    follower.start()
    absent.start()
    append(members := elect([follower, absent]), "last")
    print(items := members[0].items.rawData())
    return "acknowledged" in items


def snapshot(deposed: Member, *others: Member) -> bool:
    for member in others:
        member.raft.destroy()
    deposed.items.append("never committed")
    deposed.raft.doTick()
    deposed.raft.destroy()
    for member in others:
        member.start()
    leader, follower = elect(list(others))
    for _ in range(40):  # a snapshot of several chunks
        append([leader, follower], os.urandom(20_000).hex())
    leader.raft.forceLogCompaction()
    elect([leader, follower])
    deposed.start()
    tick([leader, follower, deposed], deposed.items.rawData)
    print([member.items.rawData()[0][:20] for member in (leader, deposed)])
    return "never committed" not in deposed.items.rawData()


with tempfile.TemporaryDirectory() as folder:
    sys.exit(not globals()[sys.argv[1]](*elect([Member(address) for address in ADDRESSES])))
