"""adapter.py [confirms] [classic]: the kit's adapter for RabbitMQ, for at-least-once-queue."""

import sys
from typing import Any

import pika
import seedbed_server as kit

PERSISTENT = pika.BasicProperties(delivery_mode=2)
QUEUE_TYPE = "classic" if "classic" in sys.argv else "quorum"


class Adapter:
    def __init__(self, address: str) -> None:
        # Nothing would answer heartbeats between the calls.
        self.link = pika.BlockingConnection(pika.ConnectionParameters(address, heartbeat=0))
        self.channel = self.link.channel()
        if "confirms" in sys.argv:
            self.channel.confirm_delivery()
        self.delivery: Any = None
        self.declared: set[str] = set()

    def declare(self, key: str) -> None:
        if key not in self.declared:
            self.channel.queue_declare(key, durable=True, arguments={"x-queue-type": QUEUE_TYPE})
            self.declared.add(key)

    def enqueue(self, key: str, value: str) -> object:
        self.declare(key)
        self.channel.basic_publish("", key, value, PERSISTENT, mandatory=True)
        return kit.OK

    def dequeue(self, key: str) -> object:
        self.declare(key)
        self.delivery, _, body = self.channel.basic_get(key)
        return body or kit.EMPTY

    def acknowledge(self, _key: str, _value: str) -> object:
        self.channel.basic_ack(self.delivery.delivery_tag)
        return kit.OK

    def close(self) -> None:
        self.link.close()


kit.serve(Adapter)
