"""The client of nats_everything, on three replicated streams of JetStream.

    everything.py --create MAX_BYTES     creates the streams
    everything.py                        takes turns

`feed` keeps all messages. `registers` keeps the last of each subject, as a key-value bucket does.
`jobs` is a work queue with a durable consumer. Clients also move leaders, change the number of
replicas, and create, purge and delete a fourth stream.
"""

from __future__ import annotations

import asyncio
import base64
import contextlib
import json
import random
import sys
from typing import Any

import nats
import seedbed
from stream import SERVERS, connect

TIMEOUT_SECONDS = 0.5
SECOND = 10**9
REPLICAS = min(3, len(SERVERS))
NO_MESSAGE, WRONG_SEQUENCE = 10037, 10071
STREAMS: dict[str, dict[str, Any]] = {
    "feed": {},
    "registers": {"max_msgs_per_subject": 1},
    "jobs": {"retention": "workqueue"},
}

node = seedbed.Node()
workload = node.workload


class Refusal(Exception):
    """Its arguments are JetStream's error code and description."""


def configuration(name: str, **settings: Any) -> dict[str, Any]:
    return {"name": name, "subjects": [f"{name}.*"], "num_replicas": REPLICAS, **settings}


class Client:
    def __init__(self) -> None:
        self.cursor = 0

    async def start(self) -> None:
        self.connection = await connect()
        self.system = await connect(user="system", password="system")

    async def request(self, subject: str, data: str, headers: dict[str, str] | None = None) -> Any:
        connection = self.system if ".META." in subject else self.connection
        message = await connection.request(subject, data.encode(), TIMEOUT_SECONDS, headers=headers)
        if error := (reply := json.loads(message.data)).get("error"):
            raise Refusal(error.get("err_code"), error.get("description"))
        return reply

    async def api(self, subject: str, **body: Any) -> Any:
        return await self.request(f"$JS.API.{subject}", json.dumps(body) if body else "")

    async def create(self, max_bytes: int) -> None:
        await self.start()
        workers = {"durable_name": "workers", "ack_policy": "explicit", "ack_wait": 2 * SECOND}
        while True:  # until the servers have elected their leaders
            with contextlib.suppress(Refusal, nats.errors.Error):
                for name, own in STREAMS.items():
                    settings = configuration(name, max_bytes=max_bytes, discard="new", **own)
                    await self.api(f"STREAM.CREATE.{name}", **settings)
                await self.api("CONSUMER.CREATE.jobs.workers", stream_name="jobs", config=workers)
                return
            await asyncio.sleep(0.2)

    async def stored(self, stream: str, **query: Any) -> tuple[int, Any]:
        """The sequence number and digest of a message in the leader's store, or 0 and None."""
        try:
            message = (await self.api(f"STREAM.MSG.GET.{stream}", **query))["message"]
        except Refusal as refusal:
            if refusal.args[0] != NO_MESSAGE:
                raise
            return 0, None
        return message["seq"], seedbed.digest(base64.b64decode(message.get("data", "")))

    async def scan(self, stream: str) -> list[tuple[int, Any]]:
        found: list[tuple[int, Any]] = [(0, None)]
        while (message := await self.stored(stream, seq=found[-1][0] + 1, next_by_subj=">"))[0]:
            found.append(message)
        return found[1:]

    async def publish(self, text: str) -> None:
        value = workload.value(text, empty=False)
        with node.invoke("publish", {"message": seedbed.digest(value)}, "feed") as operation:
            arguments = f"feed.{workload.key()}", value, {"Nats-Msg-Id": text}
            try:
                reply = await self.request(*arguments)
            except nats.errors.TimeoutError:  # the stream must drop a copy with the same id
                reply = await self.request(*arguments)
            operation.ok({"position": reply["seq"]})

    async def watch(self, _: str) -> None:
        """Reads through a new consumer, which the servers place on any replica."""
        inbox = await self.connection.subscribe(self.connection.new_inbox())
        with node.invoke("watch", {"after": self.cursor}, "feed") as operation:
            await self.api("CONSUMER.CREATE.feed", stream_name="feed", config={
                "deliver_subject": inbox.subject, "ack_policy": "none", "mem_storage": True,
                "deliver_policy": "by_start_sequence", "opt_start_seq": self.cursor + 1,
                "num_replicas": 1, "inactive_threshold": SECOND,
            })
            events: list[tuple[int, Any]] = []
            with contextlib.suppress(nats.errors.TimeoutError):
                # A broken connection loses deliveries, which the consumer's own numbers reveal.
                while got := await inbox.next_msg(0.1):
                    if got.metadata.sequence.consumer != len(events) + 1:
                        break
                    events.append((got.metadata.sequence.stream, seedbed.digest(got.data)))
            # A replica that lags behind the requested start begins at its own end.
            while events and events[0][0] <= self.cursor:
                del events[0]
            operation.ok({"events": events})
            self.cursor = events[-1][0] if events else self.cursor
        await inbox.unsubscribe()

    async def write(self, text: str) -> None:
        key, value = workload.key(), workload.value(text)
        with node.invoke("write", seedbed.digest(value), key):
            await self.request(f"registers.{key}", value)

    async def cas(self, text: str) -> None:
        key, new = workload.key(), workload.value(text)
        try:  # a deposed leader may answer, so this read is not recorded
            sequence, old = await self.stored("registers", last_by_subj=f"registers.{key}")
        except (Refusal, nats.errors.Error):
            return
        with node.invoke("cas", [old, seedbed.digest(new)], key) as operation:
            try:
                expected = {"Nats-Expected-Last-Subject-Sequence": str(sequence)}
                await self.request(f"registers.{key}", new, expected)
            except Refusal as refusal:
                if refusal.args[0] != WRONG_SEQUENCE:
                    raise
                operation.fail(refusal)

    async def submit(self, job: str) -> None:
        with node.invoke("submit", {"job": job}, "jobs"):
            await self.request("jobs.new", job)

    async def work(self, _: str) -> None:
        inbox = await self.connection.subscribe(self.connection.new_inbox())
        job = None
        with node.invoke("take", {}, "jobs") as operation:
            subject = "$JS.API.CONSUMER.MSG.NEXT.jobs.workers"
            await self.connection.publish(subject, b'{"batch": 1, "no_wait": true}', inbox.subject)
            message = await inbox.next_msg(TIMEOUT_SECONDS)
            operation.ok({"job": (job := message.data or None)})
        await inbox.unsubscribe()
        if job and random.random() < 0.8:
            with node.invoke("finish", {"job": job}, "jobs"):
                await message.ack_sync(TIMEOUT_SECONDS)

    async def step_down(self, _: str) -> None:
        subject = random.choice(["META.LEADER.STEPDOWN", "CONSUMER.LEADER.STEPDOWN.jobs.workers",
                                 *(f"STREAM.LEADER.STEPDOWN.{name}" for name in STREAMS)])
        with node.invoke("maintain", subject):
            await self.api(subject)

    async def scale(self, _: str) -> None:
        name, replicas = random.choice(list(STREAMS)), random.choice([min(2, REPLICAS), REPLICAS])
        with node.invoke("maintain", f"{replicas} replicas of {name}"):
            settings = (await self.api(f"STREAM.INFO.{name}"))["config"]
            await self.api(f"STREAM.UPDATE.{name}", **{**settings, "num_replicas": replicas})

    async def churn(self, text: str) -> None:
        action = random.choice(["PURGE", "DELETE"])
        with node.invoke("maintain", f"CREATE and {action}"):
            await self.api("STREAM.CREATE.scratch", **configuration("scratch"))
            await self.request("scratch.any", text)
            await self.api(f"STREAM.{action}.scratch")

    async def read_everything(self, text: str) -> None:
        with node.invoke("maintain", "STREAM.NAMES"):
            names = (await self.api("STREAM.NAMES"))["streams"] or []
            node.always(STREAMS.keys() <= set(names), "the streams exist", names)
        await self.submit(text)
        operations = []
        with node.invoke("watch", {"after": 0}, "feed") as operation:
            operations.append(operation)
            operation.ok({"events": await self.scan("feed"), "end": True})
        for key in workload.keys:
            with node.invoke("read", key=key) as operation:
                operations.append(operation)
                operation.ok((await self.stored("registers", last_by_subj=f"registers.{key}"))[1])
        with node.invoke("audit", key="jobs") as operation:
            operations.append(operation)
            operation.ok({"jobs": [job for _, job in await self.scan("jobs")]})
        errors = [repr(operation.error) for operation in operations if operation.error]
        node.always(not errors, "each stream answers after the faults", errors)
        await self.publish(text)
        self.cursor = 0
        await self.watch(text)

    async def take_turn(self, turn: seedbed.Turn) -> None:
        name = "read_everything" if turn.final else workload.choose({
            "publish": 12, "watch": 2, "write": 4, "cas": 6, "submit": 6, "work": 6,
            "step_down": 2, "scale": 1, "churn": 1,
        })
        await getattr(self, name)(turn.unique_text)


client = Client()
if sys.argv[1:2] == ["--create"]:
    asyncio.run(client.create(int(sys.argv[2])))
else:
    node.on_turn(client.take_turn)
    node.run(client.start)
