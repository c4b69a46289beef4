"""connections.py KIND COUNT: opens COUNT connections, uses each once, and closes them.

KIND is `blocking`, `threads`, `epoll` or `unix` within one process. Two simulated nodes run
`server` and `client`. `threads` has a thread for each connection. The others, except `blocking`,
wait with epoll for one connection while the rest are idle.
"""

import os
import resource
import select
import socket
import sys
import threading

kind, count = sys.argv[1], int(sys.argv[2])
_, max_files = resource.getrlimit(resource.RLIMIT_NOFILE)
resource.setrlimit(resource.RLIMIT_NOFILE, (max_files, max_files))
poller = select.epoll()


def echo_one(ends):
    for number, _ in poller.poll():
        end = ends[number]
        if byte := end.recv(1):
            end.send(byte)
        else:
            ends.pop(number).close()


def watch(end, ends):
    ends[end.fileno()] = end
    poller.register(end, select.EPOLLIN)


def serve():
    listener, ends = socket.create_server((socket.gethostname(), 7), backlog=count), {}
    for _ in range(count):
        watch(listener.accept()[0], ends)
    while ends:
        echo_one(ends)


def call_server():
    clients = [socket.create_connection(("n1", 7)) for _ in range(count)]
    for client in clients:
        client.send(b"x")
        assert client.recv(1) == b"x"
    for client in clients:
        client.close()


def call_self():
    listener, ends, pairs = socket.create_server(("127.0.0.1", 0)), {}, []
    for _ in range(count):
        os.close(0)  # so that the lowest free descriptor is not always the last one
        os.open(os.devnull, os.O_RDONLY)
        pairs.append(socket.socketpair() if kind == "unix" else
                     (socket.create_connection(listener.getsockname()), listener.accept()[0]))
        if kind == "threads":
            threading.Thread(target=lambda end=pairs[-1][1]: end.send(end.recv(1))).start()
        elif kind != "blocking":
            watch(pairs[-1][1], ends)
    for client, server in pairs:
        client.send(b"x")
        if kind == "blocking":
            server.send(server.recv(1))
        elif kind != "threads":
            echo_one(ends)
        assert client.recv(1) == b"x"
    for client, server in reversed(pairs):
        client.close()
        server.close()


{"server": serve, "client": call_server}.get(kind, call_self)()
