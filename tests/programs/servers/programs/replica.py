"""A store that writes to all its members, and reads from one.

    replica.py serve MEMBERS [BUG]    MEMBERS is a list with commas, or "-" for a newcomer
    replica.py ask HOST WORD...       exits with 0 if the answer is "ok"
    replica.py use                    the client

With the bug "no_copy", a newcomer does not get the earlier writes.
"""

import os
import random
import socket
import sys
import threading


def ask(host, *words):
    try:
        with socket.create_connection((host, 7000), timeout=1) as connection:
            connection.sendall(" ".join(words).encode() + b"\n")
            return connection.makefile().readline().strip()
    except OSError:
        return ""


def serve(first_members, bug=""):
    state = {"members": first_members.split(","), "serves": first_members != "-"}
    keys = set()

    def tell(hosts, *words):
        return all(ask(host, *words) == "ok" for host in hosts)

    def answer(verb, *words):
        if verb == "store":
            keys.update(words)
            return True
        if verb in state:
            state[verb] = list(words)
            return True
        if verb == "leave":
            os._exit(3)
        if not state["serves"]:
            return False
        if verb == "get":
            return words[0] in keys or "missing"
        if verb == "put":
            return tell(state["members"], "store", *words)
        if verb == "add":
            node, *members = words
            return (tell([node, *members], "members", *members)
                    and tell([node], "store", *([] if bug == "no_copy" else keys))
                    and tell([node], "serves", "yes"))
        if verb == "remove":
            node, *members = words
            ask(node, "leave")
            return tell(members, "members", *members)
        return verb == "ping"

    def handle(connection):
        with connection:
            result = answer(*connection.makefile().readline().split())
            connection.sendall({True: "ok", False: "no"}.get(result, result).encode() + b"\n")

    listener = socket.create_server(("", 7000))
    while True:
        threading.Thread(target=handle, args=[listener.accept()[0]]).start()


def use():
    import seedbed

    node, written = seedbed.Node(), []
    for turn in node.turns():
        hosts = node.addresses("db")
        with node.invoke("write", turn.unique_text) as operation:
            if any(ask(host, "put", turn.unique_text) == "ok" for host in hosts):
                written.append(turn.unique_text)
            else:
                operation.unknown("no member took it")
        for host in hosts if written else []:
            node.always(ask(host, "get", random.choice(written)) != "missing", "writes are kept")


if sys.argv[1] == "ask":
    sys.exit(ask(*sys.argv[2:]) != "ok")
{"serve": serve, "use": use}[sys.argv[1]](*sys.argv[2:])
