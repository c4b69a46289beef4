"""The requests of etcd's API to one member. The field numbers are those of etcd's rpc.proto."""

import asyncio
from typing import NamedTuple

import seedbed
from small_grpc import Call, Channel, Fields, Message, connect

CONNECT_SECONDS = 0.5
TIMEOUT_SECONDS = 4
# The range of the workload's keys: k0, k1 and so on.
WORKLOAD_RANGE = {1: "k", 2: "l"}
# What a request raises if it gets no answer.
ERRORS = (OSError, asyncio.TimeoutError)


class Row(NamedTuple):
    value: str
    revision: int
    version: int


def revision_of(response: Message) -> int:
    return response.part(1).number(3)


class Cluster:
    """All members, and the highest revision that one of them has returned to this client."""

    def __init__(self, node: seedbed.Node) -> None:
        self.node = node
        self.members = [Member(self, name, address) for name, address
                        in zip(node.roles["etcd"], node.addresses("etcd"), strict=True)]
        self.revision = 1
        self.revision_source = ""

    def check_revision(self, source: str, revision: int, before: tuple[int, str]) -> None:
        self.node.always(revision >= before[0], "the revision never falls",
                         f"{source} returned {revision} after {before[1]} returned {before[0]}")
        if revision > self.revision:
            self.revision, self.revision_source = revision, source


class Member:
    def __init__(self, cluster: Cluster, name: str, address: str) -> None:
        self.cluster, self.name, self.address = cluster, name, address
        self._channel: Channel | None = None
        self._connecting = asyncio.Lock()

    async def new_channel(self) -> Channel:
        return await asyncio.wait_for(connect(self.address, 2379), CONNECT_SECONDS)

    async def channel(self) -> Channel:
        async with self._connecting:
            if self._channel is None or not self._channel.is_usable:
                self._channel = await self.new_channel()
            return self._channel

    def disconnect(self) -> None:
        if self._channel is not None:
            self._channel.close()

    async def _call(self, method: str, request: Fields) -> Call:
        return (await self.channel()).call(f"/etcdserverpb.{method}", request)

    async def _ask(self, method: str, request: Fields) -> Message:
        call = await self._call(method, request)
        return await asyncio.wait_for(call.receive(), TIMEOUT_SECONDS)

    async def _ask_store(self, method: str, request: Fields) -> Message:
        before = self.cluster.revision, self.cluster.revision_source
        response = await self._ask(f"KV/{method}", request)
        self.cluster.check_revision(f"{method} at {self.name}", revision_of(response), before)
        return response

    async def range(self, key: str | None = None, revision: int = 0) -> dict[str, Row]:
        """Reads one key, or all of the workload."""
        keys = WORKLOAD_RANGE if key is None else {1: key}
        response = await self._ask_store("Range", {**keys, 4: revision})
        return {row.text(1): Row(row.text(5), row.number(3), row.number(4))
                for row in response.parts(2)}

    # Each of the next three returns the revision of its change, or None if it changed nothing.

    async def put(self, key: str, value: str) -> int | None:
        return revision_of(await self._ask_store("Put", {1: key, 2: value}))

    async def delete(self, key: str) -> int | None:
        response = await self._ask_store("DeleteRange", {1: key})
        return revision_of(response) if response.number(2) else None

    async def transact(
        self, expected: dict[str, str | None], puts: dict[str, str], lease: int = 0
    ) -> int | None:
        comparisons = [{3: key, 4: 0} if value is None else {2: 3, 3: key, 7: value}
                       for key, value in expected.items()]
        requests = [{2: {1: key, 2: value, 3: lease}} for key, value in puts.items()]
        response = await self._ask_store("Txn", {1: comparisons, 2: requests})
        return revision_of(response) if response.number(2) else None

    async def fill_log(self, entries: int) -> None:
        """Appends entries that change nothing to the log of Raft."""
        channel = await self.channel()
        for call in channel.call_many("/etcdserverpb.KV/DeleteRange", {1: "absent"}, entries):
            await call.receive()

    async def grant(self, seconds: int) -> int:
        return (await self._ask("Lease/LeaseGrant", {1: seconds})).number(2)

    async def renew(self, lease: int) -> bool:
        return (await self._ask("Lease/LeaseKeepAlive", {1: lease})).number(3) > 0

    async def revoke(self, lease: int) -> None:
        await self._ask("Lease/LeaseRevoke", {1: lease})

    async def compact(self, revision: int, physical: bool) -> None:
        await self._ask("KV/Compact", {1: revision, 2: physical})

    async def defragment(self) -> None:
        await self._ask("Maintenance/Defragment", {})

    async def hash(self, revision: int) -> tuple[int, int]:
        """Returns the compacted revision, and the hash from there up to `revision`."""
        response = await self._ask("Maintenance/HashKV", {1: revision})
        return response.number(3), response.number(2)

    async def snapshot(self) -> tuple[bytes, bytes]:
        """Returns a backup of the database, and its SHA-256."""
        call = await self._call("Maintenance/Snapshot", {})
        database = b""
        while True:
            chunk = await call.receive()
            database += chunk.blob(3)
            if chunk.number(2) == 0:
                return database, (await call.receive()).blob(3)

    async def is_leader(self) -> bool:
        status = await self._ask("Maintenance/Status", {})
        return status.number(4) == status.part(1).number(2)

    async def move_leader(self, member_id: int) -> None:
        await self._ask("Maintenance/MoveLeader", {1: member_id})

    async def member_ids(self, learners: bool) -> list[int]:
        members = (await self._ask("Cluster/MemberList", {})).parts(2)
        return [one.number(1) for one in members if bool(one.number(5)) == learners]

    async def add_learner(self, url: str) -> None:
        await self._ask("Cluster/MemberAdd", {1: url, 2: True})

    async def remove_member(self, member_id: int) -> None:
        await self._ask("Cluster/MemberRemove", {1: member_id})
