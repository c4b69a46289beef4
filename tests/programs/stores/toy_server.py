"""A server with registers, sets, queues and transactions: toy_server.py DIRECTORY PRIMARY [BUG].

A request and its reply are lines of JSON. The primary logs each change, and other nodes forward to
it. Each BUG breaks one promise.
"""

import json
import os
import socket
import sys
import threading
import time

directory, primary, bug = (*sys.argv[1:], "")[:3]
is_primary = socket.gethostbyname(socket.gethostname()) == primary
lock = threading.Lock()
texts, lists, leases, cache = {}, {}, {}, {}
log = os.open(f"{directory}/log", os.O_RDWR | os.O_CREAT | os.O_APPEND)


def apply(changes):
    for verb, key, value in changes:
        if verb in ("write", "append"):
            texts[key] = (texts.get(key, "") if verb == "append" else "") + value
        elif verb == "push":
            lists.setdefault(key, []).append(value)
        elif value in lists.get(key, []):
            lists[key].remove(value)


def commit(*changes):
    os.write(log, json.dumps(changes).encode() + b"\n")
    if bug != "no_sync":
        os.fsync(log)
    apply(changes)
    return True


def recover():
    length = 0
    for line in os.read(log, 1 << 24).splitlines(keepends=True):
        if not line.endswith(b"\n") or b"\0" in line:
            break
        apply(json.loads(line))
        length += len(line)
    os.ftruncate(log, length)
    os.fsync(log)
    os.fsync(os.open(directory, os.O_RDONLY))


def transact(steps):
    found = [texts.get(key) if verb == "read" else True for verb, key, _ in steps]
    if bug == "no_isolation":
        lock.release()
        time.sleep(0.02)
        lock.acquire()
    if changes := [step for step in steps if step[0] != "read"]:
        commit(*changes)
    return found


def answer(verb, key, *values):
    queue = lists.get(str(key), [])
    if verb == "read":
        return texts.get(key)
    if verb == "cas":
        matches = texts.get(key) == values[0] or bug == "blind_cas"
        return matches and commit(["write", key, values[1]])
    if verb == "members":
        return queue
    if verb == "pop":
        value = queue[-1 if bug == "last_first" else 0] if queue else None
        return value and commit(["remove", key, value]) and value
    if verb == "lease":
        value = next((one for one in queue if leases.get(one, 0) < time.monotonic()), None)
        leases[value] = time.monotonic() + 2
        if value and bug == "forgets_deliveries":
            commit(["remove", key, value])
        return value
    return transact(key) if verb == "transact" else commit([verb, key, *values])


def forward(line):
    try:
        with socket.create_connection((primary, 7000), timeout=0.3) as upstream:
            upstream.sendall(line)
            reply = upstream.makefile("rb").readline()
    except OSError:
        if bug != "stale_reads" or line not in cache:
            raise
        return cache[line]
    if not reply.endswith(b"\n"):
        raise ConnectionError
    cache[line] = reply
    return reply


def converse(peer):
    with peer, peer.makefile("rb") as lines:
        try:
            while (line := lines.readline()).endswith(b"\n"):
                if not is_primary:
                    peer.sendall(forward(line))
                    continue
                with lock:
                    reply = json.dumps(answer(*json.loads(line)))
                peer.sendall(reply.encode() + b"\n")
        except OSError:
            pass


recover()
listener = socket.create_server(("", 7000))
while True:
    threading.Thread(target=converse, args=[listener.accept()[0]]).start()
