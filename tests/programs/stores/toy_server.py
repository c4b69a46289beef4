"""A server for every workload of the kit: toy_server.py DIRECTORY PRIMARY [BUG].

A request and its reply are lines of JSON. The primary logs each change, and other nodes forward to
it. Each BUG breaks one promise, except `unreliable`, which drops and delays messages for a time.
"""

import json
import os
import random
import socket
import sys
import threading
import time

directory, primary, bug = (*sys.argv[1:], "")[:3]
is_primary = socket.gethostbyname(socket.gethostname()) == primary or bug == "all_lead"
unreliable_until = time.monotonic() + 600 if bug == "unreliable" else 0
lock = threading.Lock()
texts, lists, leases, cache = {}, {}, {}, {}
numbers = {}
waiting = []  # requests
holders = {}  # of each lock: the holder, and a function that says whether it still has the lock
log = os.open(f"{directory}/log", os.O_RDWR | os.O_CREAT | os.O_APPEND)


def apply(changes):
    for verb, key, value in changes:
        if verb in ("write", "append"):
            texts[key] = (texts.get(key, "") if verb == "append" else "") + value
        elif verb == "sum":
            numbers[key] = numbers.get(key, 0) + value
        elif verb == "hold":
            end = time.monotonic() + value[1] / 1000
            holders[key] = value[0], lambda end=end: time.monotonic() < end or bug == "no_expiry"
        elif verb == "free":
            holders.pop(key, None)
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


def let_others_in():
    if bug == "no_isolation":
        lock.release()
        time.sleep(0.02)
        lock.acquire()


def transact(steps):
    found = [texts.get(key) if verb == "read" else True for verb, key, _ in steps]
    let_others_in()
    if changes := [step for step in steps if step[0] != "read"]:
        commit(*changes)
    return found


def add_to(amounts):
    """Returns the new number of the first key."""
    sums = {key: numbers.get(key, 0) + amount for key, amount in amounts.items()}
    let_others_in()
    commit(*(["sum", key, total - numbers.get(key, 0)] for key, total in sums.items()))
    return next(iter(sums.values()))


def holder_of(key):
    holder, lasts = holders.get(key, (None, bool))
    return holder if lasts() else None


def grant(key, holder, ttl_ms):
    """Returns the token. Without a time, the lock ends with the thread of its connection."""
    if holder_of(key) and bug != "shares_locks":
        return None
    if ttl_ms is None:
        commit(["sum", key, 1])
        holders[key] = holder, threading.current_thread().is_alive
    else:
        commit(["sum", key, 1], ["hold", key, [holder, ttl_ms / (100 if bug == "hasty" else 1)]])
    return numbers[key]


def answer(verb, key, *values):
    queue = lists.get(str(key), [])
    if verb == "add_to":
        return add_to(key)
    if verb == "compact":
        if bug == "compaction_drops":
            lists.clear()
        return True
    if verb == "numbers":
        return [numbers.get(one) for one in key]
    if verb == "grant":
        return grant(key, *values)
    if verb == "unlock":
        is_holder = holder_of(key) == values[0] or bug == "shares_locks"
        return is_holder and commit(["free", key, None])
    if verb == "publish":
        return commit(["push", key, *values]) and len(lists[key]) - 1
    if verb == "fetch":
        return list(enumerate(queue))[values[0] + 1:][:5]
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


def answer_in_turn(request):
    waiting.append(request)
    try:
        if bug == "sheds_load" and request[0] == "push" and len(waiting) > 12:
            return True
        with lock:
            return answer(*request)
    finally:
        waiting.remove(request)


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
                mishap = random.randrange(8) if time.monotonic() < unreliable_until else None
                if mishap == 0:
                    return
                if mishap == 1:  # the request takes effect after the client's timeout
                    time.sleep(random.uniform(1, 30))
                reply = json.dumps(answer_in_turn(json.loads(line)))
                if mishap == 2:
                    return
                peer.sendall(reply.encode() + b"\n")
        except OSError:
            pass


recover()
listener = socket.create_server(("", 7000))
while True:
    threading.Thread(target=converse, args=[listener.accept()[0]]).start()
