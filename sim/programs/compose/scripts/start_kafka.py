"""Starts a single node of Kafka, with the settings that the variables of its image name."""

import os
import pathlib
import re
import subprocess

settings = {}
for variable, value in sorted(os.environ.items()):
    name = re.sub("^KAFKA_(CFG_)?", "", variable)
    if name != variable and not name.endswith("OPTS"):
        settings[name.lower().replace("___", "-").replace("_", ".").replace("..", "_")] = value


def items(name: str, default: str) -> list[str]:
    """Without those of the image's controller."""
    own = settings.get("controller.listener.names", "CONTROLLER").split(",")
    entries = (entry.strip() for entry in settings.get(name, default).split(","))
    return [entry for entry in entries if entry and entry.split(":")[0] not in own]


listening = items("listeners", settings.get("advertised.listeners", "PLAINTEXT://:9092"))
advertised = items("advertised.listeners", ",".join(listening))
names = [entry.split(":")[0] for entry in listening]
protocols = dict(entry.split(":") for entry in items("listener.security.protocol.map", ""))
protocols = dict.fromkeys([*names, "SEEDBED", "CONTROLLER"], "PLAINTEXT") | protocols
settings.pop("broker.id", None)
settings |= {
    "process.roles": "broker,controller", "node.id": "1", "log.dirs": "/data/log",
    "controller.quorum.voters": "1@127.0.0.1:29099", "controller.listener.names": "CONTROLLER",
    "listeners": ",".join([*(re.sub("//.*:", "//:", entry) for entry in listening),
                           "SEEDBED://:29098", "CONTROLLER://:29099"]),
    "advertised.listeners": ",".join([*advertised, "SEEDBED://127.0.0.1:29098"]),
    "listener.security.protocol.map": ",".join(map(":".join, protocols.items())),
    "inter.broker.listener.name": "SEEDBED", "offsets.topic.replication.factor": "1",
    "offsets.topic.num.partitions": "1", "transaction.state.log.num.partitions": "1",
    "transaction.state.log.replication.factor": "1", "transaction.state.log.min.isr": "1"}
file = pathlib.Path("/data/server.properties")
file.write_text("".join(f"{name}={value}\n" for name, value in settings.items()))
# A run is too short to gain from the optimising compiler.
java = ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]
if not pathlib.Path("/data/log/meta.properties").exists():
    subprocess.run([*java, "kafka.tools.StorageTool", "format", "--cluster-id",
                    "c2VlZGJlZC1jbHVzdGVyMQ", "--config", file], check=True)
os.execvp("java", [*java, "kafka.Kafka", str(file)])
