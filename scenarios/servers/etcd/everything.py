"""everything.py SNAPSHOT_COUNT: a client and operator of etcd.

Each turn starts one action at some member, and does not wait for it.
A change is recorded twice: for the register of its key, and for the feed that watches deliver.
"""

import asyncio
import collections
import contextlib
import hashlib
import random
import sys
from collections.abc import Awaitable, Callable, Mapping

import seedbed
from member import ERRORS, TIMEOUT_SECONDS, Cluster, Member
from seedbed import Operation, Turn, digest
from watches import MAX_WATCHES, WatchStream, message_of

Action = Callable[[Member, Turn], Awaitable[None]]

MAX_ACTIONS_PER_MEMBER = 4
LEASE_SECONDS = 1
PROMISED_LEASE_MS = 950  # allows for the drift of clocks
RENEWAL_SECONDS = 0.2
CATCH_UP_SECONDS = 10
SNAPSHOT_COUNT = int(sys.argv[1])
RETAINED_ENTRIES = 5000  # of the log before a snapshot; not every version can lower that
BURST_ENTRIES = 900

node = seedbed.Node()
workload = node.workload
cluster = Cluster(node)
streams = {member: WatchStream(node, member) for member in cluster.members}
running: collections.Counter[Member] = collections.Counter()
last_seen: dict[str, str | None] = {}
own_changes: dict[int, Mapping[str, str | None]] = {}  # by revision
compactions = [0]  # the revisions that this client has asked to compact
is_ending = asyncio.Event()


def some_revision() -> int:
    """The latest revision, or one that is probably not compacted."""
    return random.choice([cluster.revision, random.randint(compactions[-1] or 1, cluster.revision)])


async def change(values: Mapping[str, str | None], request: Awaitable[int | None],
                 cas: Operation | None = None) -> int | None:
    """Records a request that sets the keys to `values`. Returns its revision, if it has one."""
    writes = [cas] if cas else [node.invoke("write", digest(values[key]), key) for key in values]
    revision = None
    with node.invoke("publish", {"message": message_of(values.items())}) as publish:
        if revision := await request:
            publish.ok({"position": revision})
            own_changes[revision] = values
            last_seen.update(values)
        else:
            publish.fail("nothing changed")
    for write in writes:
        if publish.error is not None:
            write.unknown(publish.error)
        elif cas and not revision:
            write.fail("another value")
        else:
            write.ok()
    return revision


async def put(member: Member, turn: Turn) -> None:
    key, value = workload.key(), workload.value(turn.unique_text)
    await change({key: value}, member.put(key, value))


async def delete(member: Member, _: Turn) -> None:
    key = workload.key()
    await change({key: None}, member.delete(key))


async def put_several(member: Member, turn: Turn) -> None:
    values = {workload.key(): workload.value(turn.unique_text) for _ in range(3)}
    await change(values, member.transact({}, values))


async def compare_and_set(member: Member, turn: Turn) -> None:
    key, new = workload.key(), workload.value(turn.unique_text)
    old = last_seen.get(key)
    cas = node.invoke("cas", [digest(old), digest(new)], key)
    await change({key: new}, member.transact({key: old}, {key: new}), cas)


async def read(member: Member, keys: list[str]) -> None:
    reads = {key: node.invoke("read", key=key) for key in keys}
    try:
        rows = await member.range(keys[0] if len(keys) == 1 else None)
    except ERRORS as error:
        for operation in reads.values():
            operation.unknown(error)
        return
    for key, operation in reads.items():
        last_seen[key] = rows[key].value if key in rows else None
        operation.ok(digest(last_seen[key]))


async def read_one(member: Member, _: Turn) -> None:
    await read(member, [workload.key()])


async def read_all(member: Member, _: Turn) -> None:
    await read(member, workload.keys)


async def read_the_past(member: Member, _: Turn) -> None:
    if not own_changes:
        return
    revision = random.choice(list(own_changes)[-5:])
    with node.invoke("read-past", [member.name, revision]):
        rows = await member.range(revision=revision)
        for key, value in own_changes[revision].items():
            found = rows[key].value if key in rows else None
            node.always(found == value, "a revision keeps its changes",
                        [member.name, revision, key, digest(value), digest(found)])


async def watch(member: Member, _: Turn) -> None:
    """Watches from now, from the past, which may be compacted, or from the future."""
    past, future = random.randrange(cluster.revision), cluster.revision + random.randint(0, 50)
    streams[member].add(random.choice([None, some_revision() - 1, past, future]))


async def watch_slowly(member: Member, turn: Turn) -> None:
    streams[member].pause_seconds = random.uniform(0.5, 3)
    for _ in range(random.randint(1, MAX_WATCHES)):
        await watch(member, turn)


async def cancel_watch(member: Member, _: Turn) -> None:
    streams[member].cancel_oldest()


async def resume_watches(member: Member, _: Turn) -> None:
    streams[member].reconnect()


async def request_progress(member: Member, _: Turn) -> None:
    streams[member].request_progress()


async def finds_lock_free(member: Member) -> bool:
    with node.invoke("inspect") as inspection:
        row = (await member.range("lock")).get("lock")
        inspection.ok({"holder": row.value if row else None})
    return inspection.error is None and not row


async def lock(member: Member, turn: Turn) -> None:
    """Takes the lock if it is free. The lock is a key that is attached to a lease."""
    if not await finds_lock_free(member):
        return
    holder = turn.unique_text
    with node.invoke("grant", {"holder": holder, "ttl_ms": PROMISED_LEASE_MS}) as grant:
        lease = await member.grant(LEASE_SECONDS)
        if token := await member.transact({"lock": None}, {"lock": holder}, lease):
            grant.ok({"token": token})
            node.spawn(hold(holder, lease))
        else:
            grant.fail("the lock is taken")


async def hold(holder: str, lease: int) -> None:
    """Renews the lease for a while. Then revokes it, or lets it expire."""
    async def renew() -> None:
        member = random.choice(cluster.members)
        with node.invoke("renew", {"holder": holder, "ttl_ms": PROMISED_LEASE_MS}) as renewal:
            if not await member.renew(lease):
                renewal.fail("the lease has expired")
                await finds_lock_free(member)

    for _ in range(random.choice([0, 3, 30, 30])):
        await asyncio.sleep(RENEWAL_SECONDS)
        if is_ending.is_set():
            return
        node.spawn(renew())
    if random.random() < 0.7:
        with node.invoke("revoke", {"holder": holder}):
            await random.choice(cluster.members).revoke(lease)


async def compact(member: Member, turn: Turn) -> None:
    if random.random() < 0.5:  # as an operator does who reclaims space
        await delete(member, turn)
    revision = some_revision()
    if revision > compactions[-1]:
        compactions.append(revision)
        with node.invoke("compact", revision):
            await member.compact(revision, physical=random.random() < 0.5)


async def defragment(member: Member, _: Turn) -> None:
    with node.invoke("defragment", member.name):
        await member.defragment()


async def back_up(member: Member, _: Turn) -> None:
    with node.invoke("snapshot", member.name):
        database, checksum = await asyncio.wait_for(member.snapshot(), TIMEOUT_SECONDS)
        node.always(hashlib.sha256(database).digest() == checksum, "a backup has its checksum")


async def change_members(member: Member, turn: Turn) -> None:
    """Adds a learner that never starts, or removes it."""
    with node.invoke("change-members", member.name):
        if learners := await member.member_ids(learners=True):
            await member.remove_member(learners[0])
        else:
            await member.add_learner(f"http://{member.address}:{3000 + turn.number}")


async def move_leader(member: Member, _: Turn) -> None:
    if await member.is_leader():
        with node.invoke("move-leader", member.name):
            await member.move_leader(random.choice(await member.member_ids(learners=False)))


async def compare_members(*_: object) -> None:
    revision = cluster.revision
    with node.invoke("compare", revision):
        contents = [{key: (digest(row.value), row.revision, row.version)
                     for key, row in (await member.range(revision=revision)).items()}
                    for member in cluster.members]
        node.always(all(one == contents[0] for one in contents), "members agree on a revision",
                    [revision, contents])
        # Some versions refuse to hash the compacted revision itself.
        with contextlib.suppress(*ERRORS):
            hashes = [await member.hash(revision) for member in cluster.members]
            node.always(len(set(hashes)) == len(dict(hashes)), "members agree on a hash",
                        [revision, hashes])


WEIGHTS: dict[Action, int] = {
    put: 20, delete: 6, put_several: 4, compare_and_set: 6, read_one: 12, read_all: 4,
    read_the_past: 2, watch: 8, watch_slowly: 2, cancel_watch: 3, resume_watches: 1,
    request_progress: 2, lock: 8, compact: 8, defragment: 4, back_up: 1, change_members: 1,
    move_leader: 1, compare_members: 1}
ACTIONS = {action.__name__: action for action in WEIGHTS}
mix = {name: WEIGHTS[action] for name, action in ACTIONS.items()}
# These two end watches or move them on, so half of the runs leave watches alone.
if random.random() < 0.5:
    del mix["compact"], mix["request_progress"]


async def perform(action: Action, member: Member, turn: Turn) -> None:
    running[member] += 1
    # A member that cannot be reached gets no request, so fewer operations are unknown.
    with contextlib.suppress(*ERRORS):
        await member.channel()
        await action(member, turn)
    running[member] -= 1


async def outrun_a_stuck_member() -> None:
    """Once one member is stuck, makes the log so long that it needs a snapshot to catch up."""
    while not is_ending.is_set():
        await asyncio.sleep(0.1)
        idle = [member for member in cluster.members if running[member] == 0]
        if MAX_ACTIONS_PER_MEMBER not in running.values():
            continue
        for member in idle:
            with contextlib.suppress(*ERRORS):
                if await member.is_leader():
                    node.log(f"a burst of requests at {member.name}")
                    for _ in range(0, RETAINED_ENTRIES + SNAPSHOT_COUNT, BURST_ENTRIES):
                        await member.fill_log(BURST_ENTRIES)
                    return


async def check_watches_catch_up(revision: int) -> None:
    for tenths in range(CATCH_UP_SECONDS * 10):
        behind = [member.name for member in streams if not streams[member].has_reached(revision)]
        if not behind:
            break
        if tenths == 10:  # a power cut ends a connection silently
            for stream in streams.values():
                stream.reconnect()
        await asyncio.sleep(0.1)
    node.always(not behind, "watches catch up after the faults", [revision, behind])


async def finish(turn: Turn) -> None:
    is_ending.set()
    for member in cluster.members:
        member.disconnect()
        await read_all(member, turn)
    await finds_lock_free(cluster.members[0])
    key, value = workload.key(), turn.unique_text
    revision = await change({key: value}, cluster.members[0].put(key, value))
    await compare_members()
    if revision:
        await check_watches_catch_up(revision)
    for stream in streams.values():
        stream.record()


@node.on_turn
async def take_turn(turn: Turn) -> None:
    if turn.final:
        await finish(turn)
    elif free := [one for one in cluster.members if running[one] < MAX_ACTIONS_PER_MEMBER]:
        node.spawn(perform(ACTIONS[workload.choose(mix)], random.choice(free), turn))


if SNAPSHOT_COUNT < RETAINED_ENTRIES:
    node.spawn(outrun_a_stuck_member())
node.run()
