"""A client of Kafka: it produces unique numbers to one partition, and a final turn fetches them."""

import contextlib
import time

import seedbed_client as sim
from kafka import KafkaConsumer, KafkaProducer, TopicPartition

SERVERS = [f"{address}:9092" for address in sim.addresses("kafka")]
PARTITION = TopicPartition("numbers", 0)


def fetch_all() -> list[int]:
    with contextlib.closing(KafkaConsumer(bootstrap_servers=SERVERS)) as consumer:
        consumer.assign([PARTITION])
        consumer.seek(PARTITION, 0)
        end = consumer.end_offsets([PARTITION])[PARTITION]
        numbers: set[int] = set()
        deadline = time.monotonic() + 2
        while consumer.position(PARTITION) < end:
            if time.monotonic() > deadline:
                raise TimeoutError(f"fetched {len(numbers)} of {end} records")
            numbers.update(int(record.value) for record in consumer.poll(500).get(PARTITION, []))
        return sorted(numbers)


producer = KafkaProducer(
    bootstrap_servers=SERVERS, acks="all", max_block_ms=2000, request_timeout_ms=3000
)
for turn in sim.turns():
    if turn.final:
        with sim.invoke("read") as operation:
            operation.ok(fetch_all())
    else:
        with sim.invoke("add", turn.unique):
            producer.send(PARTITION.topic, str(turn.unique).encode(), partition=0).get(timeout=2)
