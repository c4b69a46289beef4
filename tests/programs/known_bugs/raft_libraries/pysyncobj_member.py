"""A member of a PySyncObj cluster, which serves replicated registers to client.py.

    pysyncobj_member.py [SETTING=VALUE...]     settings of SyncObjConf, with values in JSON

After each tick the member asserts the rules of Raft that one node can check. It records
observations for the others, which check.py judges.
"""

import contextlib
import json
import socket
import sys
import threading
import time
import traceback
import zlib

import seedbed
from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf, SyncObjException, replicated

LEADER = 2
# LEADER_CHANGED is not among them, because the old leader may have replicated the command.
REFUSALS = (FAIL_REASON.QUEUE_FULL, FAIL_REASON.MISSING_LEADER, FAIL_REASON.DISCARDED,
            FAIL_REASON.NOT_LEADER, FAIL_REASON.REQUEST_DENIED)

node = seedbed.Node()


class Registers(SyncObj):
    def __init__(self, settings):
        addresses = [f"{address}:4321" for address in node.addresses("member")]
        own = addresses.pop(node.roles["member"].index(node.id))
        super().__init__(own, addresses, SyncObjConf(autoTick=False, **settings))
        self.values = {}
        self.checksum = 0  # of all applied commands

    @replicated
    def execute(self, function, key, old, new):
        """Returns the digest that the register held before."""
        found, new = self.values.get(key), seedbed.digest(new)
        if function == "write" or (function == "cas" and found == old):
            self.values[key] = new
        self.checksum = zlib.crc32(repr((function, key, old, new)).encode(), self.checksum)
        return found

    def term_at(self, index):
        return next((term for _, _, term in self._SyncObj__getEntries(index, 1)), None)

    def status(self):
        _, index, term = self._SyncObj__raftLog[-1]
        return {**self.getStatus(), "last_entry": {"index": index, "term": term}}


def answer(registers, *command):
    if command[0] == "peek":
        return "ok", registers.values.get(command[1])
    if command[0] == "snapshot":
        return "ok", registers.forceLogCompaction()
    if command[0] == "transfer":
        return "fail", "the library has no transfers of leadership"
    try:
        return "ok", registers.execute(*command, sync=True, timeout=1)
    except SyncObjException as error:
        return "fail" if error.errorCode in REFUSALS else "unknown", f"code {error.errorCode}"


def serve(registers, connection):
    with contextlib.suppress(OSError, json.JSONDecodeError), connection:
        for line in connection.makefile("rb", 1 << 16):
            connection.sendall(json.dumps(answer(registers, *json.loads(line))).encode() + b"\n")


def listen(registers):
    listener = socket.create_server(("", 8000))
    while True:
        threading.Thread(target=serve, args=(registers, listener.accept()[0])).start()


def check_tick(registers, before, after):
    term = after["raft_term"]
    keeps_leading = before["state"] == after["state"] == LEADER and before["raft_term"] == term
    if (before["raft_term"], before["state"]) != (term, after["state"]):
        node.observe("term", {"term": term, "leads": after["state"] == LEADER})
    for name in sorted(before.keys() & after.keys()):
        old, new = before[name], after[name]
        if old == new:
            continue
        if name == "last_applied":
            node.observe("applied", {"index": new, "term": registers.term_at(new),
                                     "checksum": registers.checksum})
        elif name == "last_entry":
            node.observe("last entry", new)
        elif name.startswith("match_idx_server") and keeps_leading:
            node.always(new > old, "a match index never falls", [name, old, new])
        elif name == "commit_idx":
            node.always(new > old, "the commit index never falls", [old, new])
            if keeps_leading:
                entry_term = registers.term_at(new)
                node.always(entry_term == term, "a leader commits by an entry of its own term",
                            {"index": new, "its term": entry_term, "leader's term": term})


def main():
    settings = (argument.split("=") for argument in sys.argv[1:])
    registers = Registers({name: json.loads(value) for name, value in settings})
    threading.Thread(target=listen, args=(registers,), daemon=True).start()
    registers.doTick()  # loads the snapshot
    status = registers.status()
    node.observe("term", {"term": status["raft_term"], "leads": False})
    node.observe("last entry", status["last_entry"])
    while True:
        try:
            registers.doTick(0.05)
        except Exception as error:
            traceback.print_exc()
            node.unreachable("a tick raises an exception", repr(error))
            time.sleep(0.05)  # as the library's own thread does
        before, status = status, registers.status()
        check_tick(registers, before, status)


main()
