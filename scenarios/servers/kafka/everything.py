"""The client of kafka_everything: each partition of one topic is a feed.

    everything.py --create     creates the topic
    everything.py              takes turns

Clients produce idempotently and in transactions, and read committed records. They also reassign
partitions and elect leaders. The topic is compacted, which must keep every record of the feeds,
because each has its own key.
"""

from __future__ import annotations

import contextlib
import functools
import random
import sys
import time
from typing import Any

import seedbed
from kafka import KafkaAdminClient, KafkaConsumer, KafkaProducer, TopicPartition
from kafka.errors import KafkaError

node = seedbed.Node()
workload = node.workload
SERVERS = [f"{address}:9092" for address in node.addresses("kafka")]
OPTIONS = {"bootstrap_servers": SERVERS, "request_timeout_ms": 2000,
           "reconnect_backoff_max_ms": 500}
TOPIC = "feeds"
PARTITIONS = range(2)
FILLER = b"filler"  # the key of the records that compaction removes
cursors = dict.fromkeys(PARTITIONS, -1)


def new_producer(**options: Any) -> Any:
    return KafkaProducer(acks="all", max_block_ms=3000, **OPTIONS, **options)


producer = functools.cache(new_producer)


@functools.cache
def transactional_producer() -> Any:
    created = new_producer(transactional_id=node.id, transaction_timeout_ms=5000)
    created.init_transactions()  # fences this client's earlier producer
    return created


@functools.cache
def consumer() -> Any:
    return KafkaConsumer(isolation_level="read_committed", auto_offset_reset="none", **OPTIONS)


@functools.cache
def admin() -> Any:
    return KafkaAdminClient(**OPTIONS)


def send(sender: Any, partition: int, key: str, value: str) -> dict[str, int]:
    sender.send(TOPIC, b"", FILLER, partition=partition)
    sent = sender.send(TOPIC, value.encode(), key.encode(), partition=partition)
    return {"position": sent.get(timeout=2).offset}


def publish(partition: int, text: str) -> None:
    value = workload.value(text, empty=False)
    with node.invoke("publish", {"message": seedbed.digest(value)}, partition) as operation:
        operation.ok(send(producer(), partition, text, value))


def transact(_: int, text: str) -> None:
    """Sends to all partitions. After an error, each publish stays unknown."""
    commits = random.random() < 0.7
    with node.invoke("transaction", "commit" if commits else "abort") as transaction:
        sender = transactional_producer()
        sender.begin_transaction()
        operations = [node.invoke("publish", {"message": text}, key) for key in PARTITIONS]
        results = [send(sender, partition, text, text) for partition in PARTITIONS]
        sender.commit_transaction() if commits else sender.abort_transaction()
        for operation, result in zip(operations, results, strict=True):
            operation.ok(result) if commits else operation.fail("aborted")
    if transaction.error and transactional_producer.cache_info().currsize:
        with contextlib.suppress(KafkaError):  # it still has unsent records
            transactional_producer().close(timeout=0)
        transactional_producer.cache_clear()


def watch(partition: int, _: str, until: str | None = None) -> None:
    """Polls once, or else up to the record with the key `until`."""
    place = TopicPartition(TOPIC, partition)
    with node.invoke("watch", {"after": cursors[partition]}, partition) as operation:
        consumer().assign([place])
        consumer().seek(place, cursors[partition] + 1)
        records = list(consumer().poll(300).get(place, []))
        deadline = time.monotonic() + 10
        while until and all(record.key != until.encode() for record in records):
            if time.monotonic() > deadline:
                raise TimeoutError(f"{until} has not arrived")
            records += consumer().poll(500).get(place, [])
        events = [(got.offset, seedbed.digest(got.value)) for got in records if got.key != FILLER]
        operation.ok({"events": events})
        cursors[partition] = events[-1][0] if events else cursors[partition]


def reassign(partition: int, _: str) -> None:
    brokers = random.sample(range(1, len(SERVERS) + 1), len(SERVERS))[: random.choice([2, 3, 3])]
    with node.invoke("reassign", brokers, partition):
        admin().alter_partition_reassignments({TopicPartition(TOPIC, partition): brokers})
        admin().elect_leaders(0, {TOPIC: [partition]}, raise_errors=False)


def create() -> None:
    while True:  # until all brokers have registered
        with contextlib.suppress(KafkaError):
            if TOPIC in admin().list_topics():
                transactional_producer().close()  # creates the log of transactions
                return
            admin().create_topics({TOPIC: {"num_partitions": len(PARTITIONS)}})
        time.sleep(0.5)


def take_turns() -> None:
    for turn in node.turns():
        if not turn.final:
            name = workload.choose({"publish": 8, "watch": 4, "transact": 5, "reassign": 1})
            globals()[name](random.choice(PARTITIONS), turn.unique_text)
            continue
        for partition in PARTITIONS:
            publish(partition, turn.unique_text)
            cursors[partition] = -1
            watch(partition, "", until=turn.unique_text)


create() if "--create" in sys.argv else take_turns()
