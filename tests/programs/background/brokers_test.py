"""Compose services with a broker or MongoDB run on the locally installed servers."""

import json
import os
import pathlib
import subprocess

from compose_harness import ComposeTest
from harness import FOUND, PASS, REFUSED, full, require, slow

HUNT = "hunt compose.yaml --workers 1 --store none --no-shrink --fail-fast"


@slow
class UnknownImages(ComposeTest):
    def test_the_message_names_the_image_and_not_its_arguments(self):
        self.write("compose.yaml", "services: {files: {image: minio/minio, command: server /data}}")
        self.assertRegex(self.start("run compose.yaml", code=REFUSED).text,
                         r"needs its image \(minio/minio\).*x-seedbed.* profile")


@full
class Brokers(ComposeTest):
    def setUp(self):
        super().setUp()
        # Erlang needs the first, and Kafka the second.
        self.variables |= {name: os.environ.get(name, "") for name in ("HOME", "CLASSPATH")}

    def compose(self, name, broker, *, bug="0", roles=("api", "worker")):
        self.copy(pathlib.Path(__file__).with_name("brokers.py"))
        self.write("a.http", "POST http://api:8000/orders\n\n###\nGET http://api:8000/parcels\n")
        healthy = {"condition": "service_healthy"}
        services = {role: {"command": f"python3 brokers.py {role}", "restart": "always",
                           "environment": {"BUG": bug, "BROKER": name},
                           "depends_on": {"db": healthy, "broker": healthy}} for role in roles}
        services["api"]["expose"] = [8000]
        services["broker"] = broker | {"healthcheck": {"test": "a-tool-of-the-image"}}
        services["db"] = {"image": "mongo:7", "healthcheck": {"test": "mongosh --eval 1"},
                          "environment": ["MONGO_INITDB_ROOT_USERNAME=root",
                                          "MONGO_INITDB_ROOT_PASSWORD=secret"]}
        self.write("compose.yaml",
                   json.dumps({"services": services, "x-seedbed": {"requests": "a.http"}}))

    def expect_the_early_acknowledgement(self, name, broker, module):
        require("mongod")
        if subprocess.run(["python3", "-c", f"import pymongo, {module}"]).returncode != 0:
            self.skipTest(f"python3 needs pymongo and {module}")
        self.compose(name, broker, bug="1")
        self.assertRegex(self.one_line(FOUND, HUNT), 'worker never sent db `{update: "parcels"')
        self.compose(name, broker)
        self.assertRegex(self.one_line(PASS, HUNT), r"cuts api \(\d+\), worker \(\d+\)")

    def test_rabbitmq(self):
        require("rabbitmq-server")
        broker = {"image": "rabbitmq:4-management"}
        self.expect_the_early_acknowledgement("rabbitmq", broker, "pika")
        # Without a worker, only the queue shows what the request has done.
        self.compose("rabbitmq", broker, roles=["api"])
        self.assertIn("dropped effect of 1 of 1", self.one_line(PASS, HUNT))

    def test_nats(self):
        require("nats-server")
        self.expect_the_early_acknowledgement("nats", {"image": "nats:2", "command": "-js"}, "nats")

    def test_kafka(self):
        if "kafka" not in os.environ.get("CLASSPATH", ""):
            self.skipTest("needs Kafka's jars on CLASSPATH")
        broker = {"image": "confluentinc/cp-kafka:7.5.0",
                  "environment": {"KAFKA_ADVERTISED_LISTENERS": "PLAINTEXT://broker:9092"}}
        self.expect_the_early_acknowledgement("kafka", broker, "kafka")
