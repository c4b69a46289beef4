"""brokers.py api|worker: an API that publishes through BROKER, and a worker that counts in MongoDB.

With BUG=1, the worker acknowledges a message before it has stored it.
"""

import asyncio
import json
import os
import sys
import uuid
from http.server import BaseHTTPRequestHandler, HTTPServer

import pymongo

BUG = os.environ["BUG"] == "1"
parcels = pymongo.MongoClient("mongodb://root:secret@db").shop.parcels


def work(body, acknowledge):
    if BUG:
        acknowledge()
    parcels.update_one({"_id": body.decode()}, {"$set": {"item": "lamp"}}, upsert=True)
    if not BUG:
        acknowledge()


class RabbitMq:
    def __init__(self):
        import pika
        self.channel = pika.BlockingConnection(pika.URLParameters("amqp://broker")).channel()
        self.channel.queue_declare("orders", durable=True)
        self.channel.confirm_delivery()

    def publish(self, body):
        self.channel.basic_publish("", "orders", body)
        self.channel.connection.close()

    def consume(self):
        for method, _, body in self.channel.consume("orders"):
            work(body, lambda method=method: self.channel.basic_ack(method.delivery_tag))


class Nats:
    def __init__(self):
        import nats
        self.run = asyncio.new_event_loop().run_until_complete
        self.link = self.run(nats.connect("broker", allow_reconnect=False))
        self.stream = self.link.jetstream()
        self.run(self.stream.add_stream(name="orders", subjects=["orders"]))

    def publish(self, body):
        self.run(self.stream.publish("orders", body))
        self.run(self.link.close())

    def consume(self):
        subscription = self.run(self.stream.subscribe("orders", durable="worker", manual_ack=True))
        while True:
            try:
                message = self.run(subscription.next_msg(5))
            except TimeoutError:
                continue
            work(message.data, lambda message=message: self.run(message.ack_sync()))


class Kafka:
    def publish(self, body):
        import kafka
        producer = kafka.KafkaProducer(bootstrap_servers="broker")
        producer.send("orders", body).get()
        producer.close()

    def consume(self):
        import kafka
        consumer = kafka.KafkaConsumer("orders", bootstrap_servers="broker", group_id="workers",
                                       enable_auto_commit=False, auto_offset_reset="earliest")
        for record in consumer:
            work(record.value, consumer.commit)


Broker = {"rabbitmq": RabbitMq, "nats": Nats, "kafka": Kafka}[os.environ["BROKER"]]


class Api(BaseHTTPRequestHandler):
    def do_POST(self):
        Broker().publish(uuid.uuid4().hex.encode())
        self.reply({})

    def do_GET(self):
        self.reply({"parcels": parcels.count_documents({})})

    def reply(self, body):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())


if sys.argv[1] == "api":
    HTTPServer(("", 8000), Api).serve_forever()
Broker().consume()
