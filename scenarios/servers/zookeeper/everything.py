"""The client of zookeeper_everything.

Znodes are registers, sequential znodes are a feed, and an ephemeral znode is a lock. Clients also
turn servers into observers and back. In the end they read from every server.
"""

from __future__ import annotations

import random
from typing import Any

import seedbed
from kazoo.client import KazooClient
from kazoo.exceptions import NodeExistsError, NoNodeError

node = seedbed.Node()
workload = node.workload
SERVERS = node.addresses("zookeeper")


def wait(request: Any) -> Any:
    return request.get(timeout=1)


class Client:
    def __init__(self, servers: list[str]) -> None:
        retry = {"max_tries": -1, "max_delay": 0.5}
        self.session = KazooClient(",".join(servers), timeout=3, connection_retry=retry)
        self.session.start_async().wait(2)
        self.cursor = -1

    def catch_up(self) -> None:
        """Reads may be stale, even after `sync`, but they follow the session's own writes."""
        # A write to `/` would end most hunts with results/new_bugs/zookeeper_root_digest.md.
        try:
            wait(self.session.set_async("/barrier", b""))
        except NoNodeError:
            wait(self.session.create_async("/barrier"))

    def get(self, key: str) -> Any:
        """Returns the digest and the version, or None."""
        with node.invoke("read", key=key) as operation:
            self.catch_up()
            try:
                value, status = wait(self.session.get_async(f"/{key}"))
                operation.ok(seedbed.digest(value))
                return seedbed.digest(value), status.version
            except NoNodeError:
                operation.ok(None)
        return None

    def read(self, _: str) -> None:
        self.get(workload.key())

    def write(self, text: str) -> None:
        key, value = workload.key(), workload.value(text).encode()
        with node.invoke("write", seedbed.digest(value), key):
            try:
                wait(self.session.create_async(f"/{key}", value))
            except NodeExistsError:
                wait(self.session.set_async(f"/{key}", value))

    def cas(self, text: str) -> None:
        key, new = workload.key(), workload.value(text).encode()
        if not (found := self.get(key)):
            return
        with node.invoke("cas", [found[0], seedbed.digest(new)], key) as operation:
            transaction = self.session.transaction()
            transaction.set_data(f"/{key}", new)
            transaction.check(f"/{key}", found[1] + 1)  # a mismatch must undo the first step
            if isinstance(result := wait(transaction.commit_async())[1], Exception):
                operation.fail(result)

    def publish(self, text: str) -> None:
        with node.invoke("publish", {"message": text}, "feed") as operation:
            path = wait(self.session.create_async(f"/{text}@", sequence=True))
            operation.ok({"position": int(path.split("@")[1])})

    def watch(self, _: str) -> None:
        with node.invoke("watch", {"after": self.cursor}, "feed") as operation:
            self.catch_up()
            names = (name.partition("@") for name in wait(self.session.get_children_async("/")))
            feed = sorted((int(at), text) for text, _, at in names if at)
            events = [event for event in feed if event[0] > self.cursor]
            operation.ok({"events": events, "end": True})
            self.cursor = events[-1][0] if events else self.cursor

    def lock(self, holder: str) -> None:
        """Takes the lock, and releases it by ending the session."""
        with node.invoke("grant", {"holder": holder}, "lock") as operation:
            try:
                _, status = wait(self.session.create_async(
                    "/lock", holder.encode(), ephemeral=True, include_data=True
                ))
                operation.ok({"token": status.czxid})
            except NodeExistsError as error:
                operation.fail(error)
        with node.invoke("inspect", {}, "lock") as inspection:
            self.catch_up()
            try:
                inspection.ok({"holder": wait(self.session.get_async("/lock"))[0]})
            except NoNodeError:
                inspection.ok({"holder": None})
        if operation.outcome != "fail":
            node.invoke("revoke", {"holder": holder}, "lock").unknown("kazoo reports no outcome")
            self.session.stop()
            self.session.start_async().wait(1)

    def reconfigure(self, _: str) -> None:
        observer = random.choice([None, random.choice(SERVERS)]) if len(SERVERS) > 2 else None
        members = ",".join(
            f"server.{number}={address}:2888:3888:"
            f"{'observer' if address == observer else 'participant'};2181"
            for number, address in enumerate(SERVERS, 1)
        )
        with node.invoke("reconfigure", {"observer": observer}):
            wait(self.session.reconfig_async(None, None, members, -1))


def read_everything(address: str, text: str) -> None:
    reader = Client([address])
    reader.publish(text)
    reader.watch(text)
    for key in workload.keys:
        reader.get(key)
    reader.lock(text)
    reader.session.stop()


client = Client(SERVERS)
for turn in node.turns():
    if turn.final:
        client.session.stop()
        for server in SERVERS:
            read_everything(server, f"{turn.unique_text}-{server}")
    else:
        weights = {"publish": 12, "watch": 4, "write": 8, "read": 6, "cas": 6, "lock": 2}
        getattr(client, workload.choose({**weights, "reconfigure": 1}))(turn.unique_text)
