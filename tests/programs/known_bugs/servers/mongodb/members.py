"""Starts the replica set, or changes its members. A change is safe to repeat.

    members.py initiate ADDRESS,...
    members.py add|remove ADDRESS,... MEMBER
"""

import sys
import time

import pymongo


def entry(address):
    return {"_id": int(address.split(".")[-1]), "host": f"{address}:27017"}


def connect(addresses):
    return pymongo.MongoClient(addresses, replicaSet="rs", heartbeatFrequencyMS=500,
                               timeoutMS=10000)


def initiate(addresses):
    settings = {"electionTimeoutMillis": 1000, "heartbeatIntervalMillis": 400}
    config = {"_id": "rs", "members": [entry(one) for one in addresses], "settings": settings}
    first = pymongo.MongoClient(addresses[0], directConnection=True)
    first.admin.command("replSetInitiate", config)
    connect(addresses).test.create_collection("lists", writeConcern={"w": len(addresses)})


def has_data(admin, host):
    return any(one["name"] == host and one["stateStr"] in ("PRIMARY", "SECONDARY")
               for one in admin.command("replSetGetStatus")["members"])


def change(action, addresses, member):
    client, wanted = connect(addresses), entry(member)
    admin = client.admin
    client.test.probes.insert_one({})  # a majority confirms that this primary is not stale
    config = admin.command("replSetGetConfig")["config"]
    others = [one for one in config["members"] if one["host"] != wanted["host"]]
    is_member = others != config["members"]
    if action == "remove" and admin.command("hello")["me"] == wanted["host"]:
        admin.command("replSetStepDown", 10, secondaryCatchUpPeriodSecs=2)
        sys.exit("the primary has stepped down, so that the next attempt can remove it")
    if is_member != (action == "add"):
        config["members"] = others if is_member else [*others, wanted]
        config["version"] += 1
        admin.command("replSetReconfig", config)
    while not admin.command("replSetGetConfig", commitmentStatus=True)["commitmentStatus"]:
        time.sleep(0.5)
    while action == "add" and not has_data(admin, wanted["host"]):
        time.sleep(0.5)


if sys.argv[1] == "initiate":
    initiate(sys.argv[2].split(","))
else:
    change(sys.argv[1], sys.argv[2].split(","), sys.argv[3])
