"""urgent_bytes.py SEEDS: TCP's urgent byte in seeded random calls, and in calls that wait."""

import errno
import fcntl
import os
import random
import select
import signal
import socket
import struct
import sys
import termios
import time
from socket import MSG_DONTWAIT, MSG_OOB, MSG_PEEK, MSG_TRUNC, MSG_WAITALL

SIOCATMARK = 0x8905
listener = socket.create_server(("127.0.0.1", 0))
signals = []


def attempt(function, *arguments):
    try:
        return function(*arguments)
    except OSError as error:
        return errno.errorcode[error.errno]


def connect():
    sender = socket.create_connection(listener.getsockname())
    sender.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    receiver = listener.accept()[0]
    fcntl.fcntl(receiver, fcntl.F_SETOWN, os.getpid())
    return sender, receiver


def number_of(end, command):
    return struct.unpack("i", fcntl.ioctl(end, command, bytes(4)))[0]


def send(sender, receiver, data, flags):
    """Returns when the bytes have arrived, which on a busy host may be after the call."""
    sender.send(data, flags)
    while number_of(sender, termios.TIOCOUTQ) > 0:
        receiver.setsockopt(socket.IPPROTO_TCP, socket.TCP_QUICKACK, 1)


def state_of(end, poller):
    return (number_of(end, SIOCATMARK), number_of(end, termios.FIONREAD), len(signals),
            [events for _, events in poller.poll(0)],
            [len(ready) for ready in select.select([end], [], [end], 0)])


def random_calls(seed):
    random.seed(seed)
    signals.clear()
    pick, (sender, receiver), poller = random.choice, connect(), select.epoll()
    poller.register(receiver, select.EPOLLIN | select.EPOLLPRI)
    for step in range(60):
        size, kind = pick([1, 1, 2, 5]), pick(["send"] * 4 + ["receive"] * 6 + ["inline"])
        if kind == "send":
            flags = pick([0, MSG_OOB])
            result = send(sender, receiver, bytes(range(65 + step, 65 + step + size)), flags)
        elif kind == "receive":
            flags = pick([0, 0, 0, MSG_PEEK, MSG_OOB, MSG_OOB | MSG_PEEK])
            result = attempt(receiver.recvmsg, pick([size] * 5 + [0]), 0, flags | MSG_DONTWAIT)
        else:
            flags = pick([0, 0, 1])
            result = receiver.setsockopt(socket.SOL_SOCKET, socket.SO_OOBINLINE, flags)
            # Linux's epoll does not notice the option by itself. Seedbed reports that difference.
            poller.modify(receiver, select.EPOLLIN | select.EPOLLPRI)
        print(f"@{seed} {kind} {size} {flags} = {result}, then {state_of(receiver, poller)}")


def later(*actions):
    if os.fork() == 0:
        for action in actions:
            time.sleep(0.05)
            action()
        os._exit(0)


def case_a_wait_for_all_bytes_ends_at_the_mark():
    sender, receiver = connect()
    send(sender, receiver, b"abc", MSG_OOB)
    send(sender, receiver, b"de", 0)
    return receiver.recv(4, MSG_WAITALL), receiver.recv(2, MSG_WAITALL)


def case_the_handler_gets_the_byte_while_a_read_waits():
    (sender, receiver), taken, (reader, writer) = connect(), [], os.pipe()
    signal.signal(signal.SIGURG, lambda *_: (
        taken.append(attempt(receiver.recv, 1, MSG_OOB)), os.write(writer, b"x")))
    later(lambda: sender.send(b"!", MSG_OOB), lambda: (os.read(reader, 1), sender.send(b"a")))
    return receiver.recv(9), taken


def case_the_byte_wakes_an_edge_triggered_poller_once():
    (sender, receiver), poller = connect(), select.epoll()
    poller.register(receiver, select.EPOLLPRI | select.EPOLLET)
    later(lambda: sender.send(b"!", MSG_OOB))
    return [events for _, events in poller.poll()], poller.poll(0)


def case_the_byte_outlasts_the_end_of_the_stream():
    sender, receiver = connect()
    send(sender, receiver, b"a!", MSG_OOB)
    sender.close()
    return (receiver.recv(9), receiver.recv_into(bytearray(1), 1, MSG_OOB | MSG_PEEK | MSG_TRUNC),
            receiver.recv(1, MSG_OOB), receiver.recv(9))


def case_sockets_without_a_connection():
    return [attempt(end.recv, 1, MSG_OOB) for end in (listener, socket.socket())]


signal.signal(signal.SIGURG, lambda *_: signals.append(1))
for seed in range(int(sys.argv[1])):
    random_calls(seed)
for name, case in list(globals().items()):
    if name.startswith("case_"):
        signal.signal(signal.SIGURG, signal.SIG_DFL)
        sys.stdout.flush()
        print(f"@{name} {case()}")
