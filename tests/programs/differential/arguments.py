"""arguments.py FOLDER: flags, clocks and control messages, both valid and mistaken."""

import ctypes
import errno
import os
import select
import socket
import struct
import sys

IP_RECVTTL = 12
SHM_RDONLY, SHM_REMAP, SHM_EXEC = 0o10000, 0o40000, 0o100000
libc = ctypes.CDLL(None, use_errno=True)
integer = struct.Struct("i").pack


def attempt(function, *arguments):
    try:
        return function(*arguments)
    except OSError as error:
        return errno.errorcode[error.errno]


def call(name, *arguments):
    return errno.errorcode[ctypes.get_errno()] if libc[name](*arguments) == -1 else "ok"


def zeros():
    return ctypes.create_string_buffer(256)


def case_timers():
    for clock in 0, 1, 4, 5, 6, 7, 11, 99:
        yield (call("timerfd_create", clock, 0), call("timer_create", clock, None, zeros()),
               libc.clock_nanosleep(clock, 2, zeros(), None))
    yield call("timerfd_create", 1, 4), call("getitimer", 3, zeros())
    for flags in range(5):
        yield call("timerfd_settime", libc.timerfd_create(1, 0), flags, zeros(), None)
    for notify, thread in (0, 0), (3, 0), (4, 1), (4, os.getpid()):
        yield call("timer_create", 1, struct.pack("qiii44x", 0, 10, notify, thread), zeros())


def case_a_peer_that_closes_with_unread_data():
    for kind in socket.SOCK_STREAM, socket.SOCK_SEQPACKET:
        for method, argument in ("send", b"c"), ("recv", 9):
            end, peer = socket.socketpair(type=kind)
            end.send(b"a"), peer.send(b"b"), peer.close()
            yield [attempt(getattr(end, method), argument) for _ in range(3)]


def case_segments():
    for mode in 0o000, 0o400, 0o600, 0o066:
        segment = libc.shmget(0, 1, mode)
        yield [call("shmat", segment, None, flags)
               for flags in (0, 1, SHM_RDONLY, SHM_REMAP, SHM_EXEC)]
        yield [call("shmctl", segment, command, zeros()) for command in (2, 0)]  # stat, remove


def case_other_arguments():
    yield call("epoll_create", 0), call("getrusage", 7, zeros())
    for kind, protocol in (0x101, 0), (socket.SOCK_RAW, 0), (1, 1), (1, 6):
        yield call("socket", socket.AF_UNIX, kind, protocol)
    poller, reader = select.epoll(), os.pipe()[0]
    poller.register(reader, select.EPOLLIN | select.EPOLLEXCLUSIVE)
    yield attempt(poller.modify, reader, select.EPOLLIN)


def case_no_file_is_created_through_a_link_with_a_final_slash():
    for index, target in enumerate(("absent/", "absent/below/", "0", "file", "file/")):
        os.symlink(target, str(index))
        yield call("open", str(index).encode(), os.O_CREAT | os.O_WRONLY, 0o600)


def case_ttl_and_tos():
    udp, level = socket.socket(type=socket.SOCK_DGRAM), socket.IPPROTO_IP
    udp.bind(("127.0.0.1", 0))

    def echo(*control):
        udp.sendmsg([b"x"], control, 0, udp.getsockname())
        return udp.recvmsg(1, 99, socket.MSG_CMSG_CLOEXEC)[1:3]

    for option, receive in (socket.IP_TTL, IP_RECVTTL), (socket.IP_TOS, socket.IP_RECVTOS):
        udp.setsockopt(level, option, 32)
        yield echo()
        udp.setsockopt(level, receive, 1)
        for value in integer(0), integer(8), integer(256), integer(-2), b"\4":
            yield attempt(echo, (level, option, value))
        for value in 0, b"\4":
            yield attempt(udp.setsockopt, level, option, value), echo()


os.makedirs(sys.argv[1])
os.chdir(sys.argv[1])
for name, case in list(globals().items()):
    if name.startswith("case_"):
        for result in case():
            print(f"@{name} {result}", flush=True)
