"""Starts MongoDB as its image would, but without access control. The arguments are its options."""

import argparse
import os
import pathlib
import socket
import subprocess
from typing import Any

import pymongo

parser = argparse.ArgumentParser(allow_abbrev=False)
for flag in "--auth", "--bind_ip_all":
    parser.add_argument(flag, action="store_true")
for option in "--bind_ip", "--dbpath", "--keyFile", "--replSet":
    parser.add_argument(option)
parser.add_argument("--port", default="27017")
given, others = parser.parse_known_args()
# Its diagnostics would read /proc in each simulated second.
mongod = ["mongod", "--dbpath", "/data", "--port", given.port, "--nounixsocket", *others,
          "--setParameter", "diagnosticDataCollectionEnabled=false"]
replication = ["--replSet", given.replSet] if given.replSet else []
user = os.environ.get("MONGO_INITDB_ROOT_USERNAME")
scripts = sorted(pathlib.Path("/docker-entrypoint-initdb.d").glob("*.[js][sh]"))
initialised = pathlib.Path("/data/initialised")

if (user or scripts or replication) and not initialised.exists():
    # Other nodes cannot reach this server.
    server = subprocess.Popen([*mongod, *replication, "--bind_ip", "127.0.0.1"])
    client: Any = pymongo.MongoClient("127.0.0.1", int(given.port), directConnection=True)
    if replication:
        member = {"_id": 0, "host": f"{socket.gethostname()}:{given.port}"}
        client.admin.command("replSetInitiate", {"_id": given.replSet, "members": [member]})
        while not client.admin.command("hello")["isWritablePrimary"]:
            pass
    if user:
        client.admin.command("createUser", user, pwd=os.environ["MONGO_INITDB_ROOT_PASSWORD"],
                             roles=["root"])
    shell = ["mongosh", "--port", given.port, os.environ.get("MONGO_INITDB_DATABASE", "test")]
    for script in scripts:
        subprocess.run([*(shell if script.suffix == ".js" else ["bash"]), script], check=True)
    client.close()
    server.terminate()
    server.wait()
    initialised.touch()
    os.sync()
os.execvp("mongod", [*mongod, *replication, "--bind_ip_all"])
