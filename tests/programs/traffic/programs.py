"""A service that charges an order twice when its client gives up and asks again.

The argument names the role. All three speak their protocols with plain sockets.
"""

import contextlib
import socket
import sys
import time

import seedbed_client as sim


def message(kind, body):
    return kind + (len(body) + 4).to_bytes(4, "big") + body


def connections(port):
    listener = socket.create_server(("", port), family=socket.AF_INET6, dualstack_ipv6=True)
    while True:
        yield listener.accept()[0]


def db():
    for peer in connections(5432):
        peer.recv(999)
        peer.sendall(message(b"R", b"\0\0\0\3"))
        peer.recv(999)
        peer.sendall(message(b"R", bytes(4)) + message(b"Z", b"I"))
        while query := peer.recv(999):
            tag = b"COMMIT\0" if b"COMMIT" in query else b"INSERT 0 1\0"
            peer.sendall(message(b"C", tag) + message(b"Z", b"I"))


def api():
    sql = None
    for count, peer in enumerate(connections(80)):
        key = peer.recv(999).split(b"Key: ")[1].split()[0]
        if sql is None:
            sql = socket.create_connection(("db", 5432))
            for request in message(b"", b"\0\3\0\0user\0ann\0\0"), message(b"p", b"sesame\0"):
                sql.sendall(request)
                sql.recv(999)
        for statement in b"INSERT INTO charges VALUES ('%s')" % key, b"COMMIT":
            sql.sendall(message(b"Q", statement + b"\0"))
            sql.recv(999)
        print("charged", key.decode())
        print("idle\n" * 30, end="", flush=True)
        time.sleep(1.5 if count == 1 else 0)
        peer.sendall(b"HTTP/1.1 201 Created\r\nContent-Length: 8\r\n\r\n<b>x</b>")
        peer.close()
        time.sleep(0.1)


def post(host, key):
    with socket.create_connection((host, 80), timeout=1) as peer:
        peer.sendall(b"POST /orders HTTP/1.1\r\nHost: api\r\nIdempotency-Key: %s\r\n"
                     b'Content-Length: 12\r\n\r\n{"cents": 5}' % key)
        peer.recv(999)


def customer():
    time.sleep(1)
    for family, host in (socket.AF_INET, "n1"), (socket.AF_INET6, "ip6-n1"):
        socket.socket(family, socket.SOCK_DGRAM).sendto(b"hello", (host, 4000))
    with contextlib.suppress(ConnectionRefusedError):
        socket.create_connection(("db", 4000))
    with sim.invoke("order", "pear"):
        post("ip6-n2", b"pear")
    with sim.invoke("order", "plum"):
        with contextlib.suppress(TimeoutError):
            post("api", b"plum")
        post("api", b"plum")


{"db": db, "api": api, "customer": customer}[sys.argv[1]]()
