"""Reads, writes and compares-and-sets registers through any member."""

import contextlib
import json
import random
import socket
import threading
import time

import seedbed

CATCH_UP_SECONDS = 30
KEY_OF_BURSTS = "burst"  # without any cas, which would make its check exponential

node = seedbed.Node()
workload = node.workload
connections = {}
seen = {}  # the latest digest that this client saw in each register
leader = None  # the member that last served this client


def call(address, request):
    if not (connection := connections.pop(address, None)):
        connection = socket.create_connection((address, 8000), 0.5)
    connection.sendall(json.dumps(request).encode() + b"\n")
    reply = json.loads(connection.makefile().readline())
    connections[address] = connection
    return reply


def call_leader(address, request):
    global leader
    outcome, found = call(address, request)
    if outcome == "redirect" and found:
        address, (outcome, found) = found, call(found, request)
    if outcome == "ok":
        leader = address
    return outcome, found


def perform(address, function, key, new=None):
    old, digest = seen.get(key), seedbed.digest(new)
    with node.invoke(function, [old, digest] if function == "cas" else digest, key) as operation:
        outcome, found = call_leader(address, [function, key, old, new])
        if outcome == "redirect":
            operation.fail("no leader")
        elif outcome != "ok":
            getattr(operation, outcome)(found)
        elif function == "read":
            seen[key] = found
            operation.ok(found)
        elif function == "cas" and found != old:
            seen[key] = found
            operation.fail("another value")
        else:
            seen[key] = digest


def write_at_once(address, key, values):
    writers = [threading.Thread(target=perform, args=(address, "write", key, value))
               for value in values]
    for writer in writers:
        writer.start()
    for writer in writers:
        writer.join()


def operate(command, address, target):
    """Like an operator, it repeats a command that fails."""
    for _ in range(3):
        with contextlib.suppress(OSError, ValueError):
            if call_leader(address, [command, target, None, None])[0] == "ok":
                return
        time.sleep(0.05)


def catches_up(address, key):
    """Polls the member's own copy of the register, until it has this client's last write."""
    deadline = time.monotonic() + CATCH_UP_SECONDS
    while time.monotonic() < deadline:
        with contextlib.suppress(OSError, ValueError):
            if call(address, ["peek", key, None, None])[1] == seen[key]:
                return True
        time.sleep(0.2)
    return False


for turn in node.turns():
    members = node.addresses("member")
    if turn.final:
        connections.clear()
        for key in *workload.keys, KEY_OF_BURSTS:
            perform(random.choice(members), "read", key)
        perform(random.choice(members), "write", marker := turn.unique_text, marker)
        if marker in seen:
            for member in members:
                node.always(catches_up(member, marker), "every member catches up", member)
        continue
    if turn.burst > 1:
        values = [f"{turn.unique_text}.{number}" for number in range(turn.burst)]
        write_at_once(leader or random.choice(members), KEY_OF_BURSTS, values)
        continue
    if turn.for_operator:
        command = workload.choose({"transfer": 3, "snapshot": 1})
        threading.Thread(target=operate, args=(command, *random.choices(members, k=2))).start()
        continue
    function = workload.choose({"write": 4, "read": 3, "cas": 2})
    value = workload.value(turn.unique_text) if function in ("write", "cas") else None
    perform(random.choice(members), function, workload.key(), value)
