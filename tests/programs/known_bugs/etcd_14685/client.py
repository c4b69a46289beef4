"""client.py READ_SHARE [DEFRAGMENT_SHARE]: registers in etcd, through its JSON gateway.

Each client stays with one member. In the end all members must be at one revision.
"""

import binascii
import json
import random
import socket
import sys
import time

import seedbed_client as sim

links = {}


def encode(text):
    return binascii.b2a_base64(text.encode(), newline=False).decode()


def ask(address, path, **fields):
    link = links.pop(address, None) or socket.create_connection((address, 2379), 4)
    body = json.dumps({name: encode(text) for name, text in fields.items()})
    header = f"POST /v3/{path} HTTP/1.1\r\nHost: {address}\r\nContent-Length: {len(body)}"
    link.sendall(f"{header}\r\n\r\n{body}".encode())
    head, _, answer = link.recv(65_000).partition(b"\r\n\r\n")
    if b" 200 " not in head[:14]:
        raise OSError(answer)
    result = json.loads(answer)
    links[address] = link
    return result


if sys.argv[1] == "ready":
    ask(sim.address, "kv/range", key="x")
    sys.exit()
reads, defragments = map(float, (sys.argv + ["0"])[1:3])
members = sim.addresses("etcd")
home = members[sim.number % len(members)]
for turn in sim.turns():
    key = random.choice("xy")
    if turn.final:
        links.clear()
        revisions = []
        for member in members:
            with sim.invoke("read", key=key) as operation:
                answer = ask(member, "kv/range", key=key)
                revisions.append(answer["header"]["revision"])
                operation.ok(
                    binascii.a2b_base64(answer["kvs"][0]["value"]) if "kvs" in answer else None
                )
        sim.always(len(set(revisions)) <= 1, "members agree on the revision", revisions)
    elif random.random() < defragments:
        try:
            ask(home, "maintenance/defragment")
        except (OSError, ValueError):
            pass
    elif random.random() < reads:
        with sim.invoke("read", key=key) as operation:
            answer = ask(home, "kv/range", key=key)
            operation.ok(
                binascii.a2b_base64(answer["kvs"][0]["value"]) if "kvs" in answer else None
            )
    else:
        with sim.invoke("write", turn.unique_text, key=key) as operation:
            try:
                ask(home, "kv/put", key=key, value=turn.unique_text)
            except ConnectionRefusedError as error:
                operation.fail(error)
                time.sleep(0.1)
