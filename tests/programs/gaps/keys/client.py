"""client.py [MANNER...]: writes a new key in each turn, and reads them all in the final one."""

import socket
import sys

import seedbed

manners, written, own_copy = sys.argv[1:], [], {}
node = seedbed.Node()


def ask(key, *value):
    try:
        with socket.create_connection((node.addresses("kv")[0], 7000), timeout=0.3) as connection:
            connection.sendall(" ".join([key, *value]).encode())
            return connection.recv(100).decode().split("=")[1] or None
    except OSError:
        if "falls_back" not in manners:
            raise
        return own_copy.setdefault(key, key)


def read(key):
    with node.invoke("read", key=key) as operation:
        found = ask(key)
        if found is None and "missing_raises" in manners:
            raise KeyError("404 Not Found")
        if "plain_assert" in manners:
            assert found == key
        if "asserts_survival" in manners:
            node.always(found == key, "writes survive")
        if "asserts_no_foreign" in manners:
            node.always(found in (None, key), "no foreign value")
        if "rejects_third" in manners:
            node.always(key != written[2], "the third key is fine")
        operation.ok(key if "echoes" in manners else found)


for turn in node.turns():
    if turn.final and not {"no_reads", "reads_at_once"} & set(manners):
        for key in written:
            read(key)
        continue
    key = turn.unique_text
    value = "same" if "same_value" in manners else key
    with node.invoke("move" if "moves" in manners else "write", value, key=key):
        ask(key, value)
        written.append(key)
    if "reads_at_once" in manners:
        read(key)
