"""The adapter of toy_server.py: toy_adapter.py [VARIANT]. Most variants are mistakes."""

import json
import os
import socket
import sys

import seedbed_server as kit

variant = (*sys.argv[1:], "")[0]


def ask(lines, *request):
    lines.write(json.dumps(request) + "\n")
    lines.flush()
    return json.loads(lines.readline())


class Adapter:
    def __init__(self, address):
        print("connects to", address)
        with socket.create_connection((address, 7000)) as peer:
            self.lines = peer.makefile("rw")

    def read(self, key):
        value = ask(self.lines, "read", key)
        if value is None and variant == "raises_for_missing_key":
            raise LookupError("404 Not Found")
        absent = {"returns_none": None, "returns_empty_text": ""}.get(variant, kit.MISSING)
        return absent if value is None else value

    def write(self, key, value):
        if variant == "misspells":
            self.line.flush()
        if variant == "exits":
            os._exit(3)
        if variant == "refuses_writes":
            return kit.failed("read-only replica")
        ask(self.lines, "write", key, value)
        if variant == "freezes" and value.endswith("0"):
            os.kill(os.getpid(), 19)  # SIGSTOP, so that the library cannot report a timeout
        if variant == "calls_it_failed" and value.endswith(("0", "5")):
            return kit.failed("timeout")
        return None if variant == "forgets_to_return" else kit.OK

    def cas(self, key, expected, value):
        if variant == "refuses_writes":
            return kit.failed("read-only replica")
        return kit.OK if ask(self.lines, "cas", key, expected, value) else kit.MISMATCH

    def add(self, key, value):
        return ask(self.lines, "push", key, value) and kit.OK

    enqueue = add

    def members(self, key):
        return ask(self.lines, "members", key)

    def dequeue(self, key):
        value = ask(self.lines, "lease" if variant == "leases" else "pop", key)
        if value is None and variant == "raises_for_missing_key":
            raise LookupError("404 Not Found")
        return value or kit.EMPTY

    def acknowledge(self, key, value):
        return ask(self.lines, "remove", key, value) and kit.OK

    def transact(self, steps):
        found = ask(self.lines, "transact", steps)
        if variant == "omits_writes":
            found = [one for one in found if one is not True]
        return [{None: kit.MISSING, True: kit.OK}.get(one, one) for one in found]

    def increment(self, key):
        return ask(self.lines, "add_to", {key: 1}) and kit.OK

    def count(self, key):
        return "many" if variant == "garbles" else self.balances([key])[0]

    def transfer(self, source, target, amount):
        ask(self.lines, "add_to", {source: -amount, target: amount})
        return kit.OK

    def balances(self, accounts):
        found = ask(self.lines, "numbers", accounts[variant == "garbles":])
        return [kit.MISSING if number is None else number for number in found]

    def lease(self, key, holder, ttl_ms=None):
        token = ask(self.lines, "grant", key, holder, ttl_ms)
        if token is None:
            return kit.LOCK_BUSY
        return {"garbles": True, "no_tokens": kit.OK}.get(variant, token)

    lock = lease

    def unlock(self, key, holder):
        if variant == "never_unlocks":
            return kit.OK
        return kit.OK if ask(self.lines, "unlock", key, holder) else kit.MISMATCH

    def generate(self, key):
        return kit.OK if variant == "garbles" else ask(self.lines, "add_to", {key: 1})

    def publish(self, key, value):
        offset = ask(self.lines, "publish", key, value)
        return f"0/{offset}" if variant == "garbles" else offset

    def fetch(self, key, after):
        entries = ask(self.lines, "fetch", key, int(after))
        return [value for _, value in entries[:1]] if variant == "omits_offsets" else entries

    def operate_compact(self, target):
        with socket.create_connection((target, 7000)) as peer:
            return ask(peer.makefile("rw"), "compact", "") and kit.OK

    def close(self):
        self.lines.close()


class AsyncAdapter:
    def __init__(self, address):
        self.address = address

    async def connect(self):
        self.inner = Adapter(self.address)

    async def read(self, key):
        return self.inner.read(key)

    async def write(self, key, value):
        return self.inner.write(key, value)

    async def close(self):
        self.inner.close()


if variant != "operates":
    del Adapter.operate_compact
if variant == "lacks_write":
    del Adapter.write
if variant in ("sessions", "lacks_lock"):
    del Adapter.lease
if variant == "lacks_lock":
    del Adapter.lock
if variant != "never_serves":
    kit.serve(AsyncAdapter if variant == "async" else Adapter)
