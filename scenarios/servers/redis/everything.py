"""The client of redis_everything, on redis-py's asyncio interface with a deadline for each step.

Strings are registers, a stream is a feed, and a key that expires is a lease. Collections get
random commands, and must stay unchanged between two of them. In the end each replica must
equal the primary. No command is sent twice.
"""

from __future__ import annotations

import asyncio
import random
from collections.abc import Awaitable
from typing import Any

import redis.asyncio
import redis.asyncio.retry
import redis.backoff
import seedbed

DEADLINE_SECONDS = 0.3
LEASE_MS = 500
MAX_ELEMENT_BYTES = 10_000
# Runs the command ARGV[2] on the key, if the key holds ARGV[1].
IF_EQUAL = """if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
redis.call(ARGV[2], KEYS[1], unpack(ARGV, 3)) return 1"""
# A hash of a key's content that does not depend on its encoding.
CONTENT = """local key, kind = KEYS[1], redis.call('TYPE', KEYS[1]).ok
local all = {}
if kind == 'string' then all = {redis.call('GET', key)}
elseif kind == 'list' then all = redis.call('LRANGE', key, 0, -1)
elseif kind == 'zset' then all = redis.call('ZRANGE', key, 0, -1, 'WITHSCORES')
elseif kind == 'stream' then all = redis.call('XRANGE', key, '-', '+')
elseif kind == 'set' then all = redis.call('SMEMBERS', key) table.sort(all)
elseif kind == 'hash' then
  for i, field in ipairs(redis.call('HKEYS', key)) do
    all[i] = field .. '=' .. redis.call('HGET', key, field)
  end
  table.sort(all)
end
return kind .. ' of ' .. #all .. ' ' .. redis.sha1hex(cjson.encode(all))"""
# For each type: k is the key, v a value, and n a small number.
CHANGES = {
    "string": "APPEND k v, SETRANGE k n v, SETBIT k n 1, SET k n, UNLINK k",
    "list": "RPUSH k v n v, LPUSH k n v, LPOP k, LREM k 0 n, LINSERT k BEFORE n v, RPOPLPUSH k k",
    "set": "SADD k n n n, SADD k v, SREM k n, SPOP k 2, SUNIONSTORE k k",
    "hash": "HSET k n v n v, HSETNX k v n, HDEL k n, HINCRBYFLOAT k sum 0.1",
    "zset": "ZADD k n v n n, ZINCRBY k 0.1 n, ZPOPMIN k, ZREMRANGEBYSCORE k n n",
    "stream": "XADD k * n v, XADD k MAXLEN ~ n * n v, XTRIM k MAXLEN n",
}
MAINTENANCE = ["BGREWRITEAOF", "BGREWRITEAOF", "BGSAVE SCHEDULE", "SAVE", "SCRIPT FLUSH",
               "CLIENT KILL TYPE replica", "CLIENT KILL TYPE normal", "CLIENT PAUSE 400"]

node = seedbed.Node()
workload = node.workload


def connect(address: str) -> Any:
    no_retry = redis.asyncio.retry.Retry(redis.backoff.NoBackoff(), 0)
    return redis.asyncio.Redis(host=address, retry=no_retry)


async def timely(request: Awaitable[Any]) -> Any:
    return await asyncio.wait_for(request, DEADLINE_SECONDS)


def position_of(entry_id: bytes) -> list[int]:
    return [int(part) for part in entry_id.split(b"-")]


class Client:
    def __init__(self) -> None:
        self.primary = connect(node.addresses("redis")[0])
        self.replicas = [connect(address) for address in node.addresses("replica")]
        self.cursor = [0, 0]
        self.collections: dict[str, tuple[int, bytes]] = {}  # the latest version and content

    async def write(self, text: str) -> None:
        key, value = workload.key(), workload.value(text)
        with node.invoke("write", seedbed.digest(value), key):
            await timely(self.primary.set(key, value))

    async def read(self, _: str) -> None:
        await self.get(workload.key())

    async def get(self, key: str) -> Any:
        with node.invoke("read", key=key) as operation:
            value = await timely(self.primary.get(key))
            operation.ok(seedbed.digest(value) if isinstance(value, bytes) else value)
            return value
        return None

    async def cas(self, text: str) -> None:
        key, new = workload.key(), workload.value(text)
        if not isinstance(old := await self.get(key), bytes):
            return
        with node.invoke("cas", [seedbed.digest(old), seedbed.digest(new)], key) as operation:
            if not await timely(self.primary.eval(IF_EQUAL, 1, key, old, "SET", new)):
                operation.fail("another value")

    async def echo(self, text: str) -> None:
        with node.invoke("echo", text):
            if random.random() < 0.5:
                reply = await timely(self.primary.echo(text))
            else:
                [reply] = await timely(self.primary.pipeline(False).echo(text).execute())
            node.always(reply == text.encode(), "a reply belongs to its request", [text, reply])

    async def publish(self, text: str) -> None:
        value = workload.value(text, empty=False)
        with node.invoke("publish", {"message": seedbed.digest(value)}, "feed") as operation:
            entry_id = await timely(self.primary.xadd("feed", {"value": value}))
            operation.ok({"position": position_of(entry_id)})

    async def watch(self, _: str) -> None:
        with node.invoke("watch", {"after": self.cursor}, "feed") as operation:
            first = f"{self.cursor[0]}-{self.cursor[1] + 1}"
            entries = await timely(self.primary.xrange("feed", first))
            events = [(position_of(at), seedbed.digest(entry[b"value"])) for at, entry in entries]
            operation.ok({"events": events, "end": True})
            self.cursor = events[-1][0] if events else self.cursor

    async def lock(self, holder: str) -> None:
        lease = {"holder": holder, "ttl_ms": LEASE_MS - 10}  # the server's clock is coarse
        with node.invoke("grant", lease, "lock") as operation:
            granted = await timely(self.primary.set("lock", holder, nx=True, px=LEASE_MS))
            operation.ok({}) if granted else operation.fail("taken")
        if operation.outcome == "ok" and random.random() < 0.5:
            with node.invoke("revoke", {"holder": holder}, "lock"):
                await timely(self.primary.eval(IF_EQUAL, 1, "lock", holder, "DEL"))

    async def change(self, text: str) -> None:
        kind = random.choice(list(CHANGES))
        key = f"{node.id}:{kind}"
        words = {"k": key, "v": workload.value(text)[:MAX_ELEMENT_BYTES]}
        await self.transact(key, [
            [random.randrange(8) if word == "n" else words.get(word, word) for word in form.split()]
            for form in random.choices(CHANGES[kind].split(", "), k=random.randint(1, 5))
        ])

    async def transact(self, key: str, commands: list[list[Any]]) -> None:
        """Only this client changes `key`. Versions reveal its transactions of unknown outcome."""
        with node.invoke("change", [command[0] for command in commands], key):
            transaction = self.primary.pipeline().incr(f"{key}:version").eval(CONTENT, 1, key)
            for command in commands:
                transaction.execute_command(*command)
            version, before, *_, after = await timely(transaction.eval(CONTENT, 1, key).execute())
            last, content = self.collections.get(key, (0, before))
            node.always(version > last + 1 or (version, before) == (last + 1, content),
                        "a collection keeps its content", [key, last, content, version - 1, before])
            self.collections[key] = version, after

    async def maintain(self, _: str) -> None:
        command = random.choice(MAINTENANCE)
        server = random.choice([self.primary, self.primary, *self.replicas])
        with node.invoke("maintain", command):
            await timely(server.execute_command(*command.split()))

    async def rejoin(self, _: str) -> None:
        """Promotes each replica, and demotes it again after a write that it must then discard."""
        for replica in self.replicas:
            with node.invoke("maintain", "REPLICAOF"):
                steps = replica.pipeline().slaveof().set(workload.key(), "stray")
                await timely(steps.slaveof(node.addresses("redis")[0], 6379).execute())

    async def compare(self, replica: Any, marker: str) -> None:
        async def contents(server: Any) -> dict[str, bytes]:
            keys = [*workload.keys, *self.collections, "feed"]
            reads = server.pipeline()
            for key in keys:
                reads.eval(CONTENT, 1, key)
            return dict(zip(keys, await timely(reads.execute()), strict=True))

        with node.invoke("compare"):
            expected = await contents(self.primary)
            await timely(self.primary.set(node.id, marker))
            await asyncio.sleep(DEADLINE_SECONDS)
            if await timely(replica.get(node.id)) != marker.encode():
                raise TimeoutError("the replica is behind")
            found = await contents(replica)
            if expected == await contents(self.primary):  # a late request may have changed it
                node.always(found == expected, "a replica equals its primary",
                            found.items() ^ expected.items())

    async def take_turn(self, turn: seedbed.Turn) -> None:
        if not turn.final:
            name = workload.choose({"write": 4, "read": 4, "cas": 2, "echo": 3, "publish": 2,
                                    "watch": 1, "lock": 2, "change": 6, "maintain": 2, "rejoin": 1})
            await getattr(self, name)(turn.unique_text)
            return
        for key in workload.keys:
            await self.get(key)
        for key in self.collections:
            await self.transact(key, [])
        self.cursor = [0, 0]
        for step in (self.publish, self.watch, self.lock):
            await step(turn.unique_text)
        for replica in self.replicas:
            await self.compare(replica, turn.unique_text)


node.on_turn(Client().take_turn)
node.run()
