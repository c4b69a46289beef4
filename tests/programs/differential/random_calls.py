"""random_calls.py FAMILY FOLDER SEEDS: makes seeded random system calls, and prints their results.

Each seed runs in a process and a folder of its own. No call waits, no path leaves that folder, and
nothing is printed that depends on the file system or on the sizes of buffers.
"""

import ctypes
import errno
import fcntl
import mmap
import os
import random
import select
import signal
import socket
import stat
import struct
import sys
import termios

CALLS_PER_SEED = 150
LOCK = struct.Struct("hhqqi4x")
libc = ctypes.CDLL(None, use_errno=True)
pick = random.choice
opened = []
handled = []


# Each of these draws an argument.

def name():
    return "/".join(pick("abc") for _ in range(pick([1, 1, 1, 2])))


def path():
    return name() + pick([""] * 15 + ["/", "/.", "/.."])


def descriptor():
    return pick(opened[-6:] or [99])


def size():
    return pick([1, 2, 5, 30])


def offset():
    return pick([0, 0, 1, 3, 20, 510, 5000])


def optional_offset():
    return pick([None, None, offset()])


def text():
    return bytes([random.randrange(97, 123)]) * size()


def mode():
    return pick([0o755] * 8 + [0o644, 0o500, 0o300, 0o1777])


def open_flags():
    access = pick([os.O_RDWR, os.O_RDWR, os.O_RDONLY, os.O_WRONLY])
    kind = pick([os.O_CREAT] * 5 + [0, 0, os.O_CREAT | os.O_EXCL, os.O_DIRECTORY, os.O_PATH])
    more = pick([0, 0, 0, os.O_TRUNC, os.O_APPEND, os.O_NOFOLLOW, os.O_DSYNC])
    return access | kind | more | os.O_NONBLOCK


def one_of(*values):
    return lambda: pick(values)


some_signal = one_of(signal.SIGUSR1, signal.SIGUSR2, signal.SIGHUP, signal.SIGRTMIN + 1)


# These wrap a call, and return the part of its result that must agree.

def keep(*numbers):
    opened.extend(numbers)
    return numbers


def open_file(where, flags, permissions):
    return keep(os.open(where, flags, permissions))


def duplicate(number):
    return keep(os.dup(number))


def close(number):
    os.close(number)
    opened.remove(number)


def status(where, follows=True):
    found = os.stat(where, follow_symlinks=follows)
    counts = None if stat.S_ISDIR(found.st_mode) else (found.st_size, found.st_nlink)
    return stat.filemode(found.st_mode), counts


def listing(where):
    return sorted((entry.name, entry.is_symlink()) for entry in os.scandir(where))


def is_directory(number):
    return stat.S_ISDIR(os.fstat(number).st_mode)


def seek(number, distance, whence):
    return is_directory(number) or os.lseek(number, distance, whence)


def store(number, data):
    with mmap.mmap(number, len(data)) as memory:
        before, memory[:] = memory[:], data
    return before


def lock(number, command, kind, start, length):
    if command == fcntl.F_OFD_GETLK and kind == fcntl.F_UNLCK:
        return None  # its meaning has changed in Linux 6.6
    answer = fcntl.fcntl(number, command, LOCK.pack(kind, 0, start, length, 0))
    return LOCK.unpack(answer)[0] == fcntl.F_UNLCK


def unread(number):
    return struct.unpack("i", fcntl.ioctl(number, termios.FIONREAD, bytes(4)))


def poll(number):
    poller = select.poll()
    poller.register(number, select.POLLIN | select.POLLOUT | select.POLLRDHUP)
    return poller.poll(0)


def watched_events():
    data, events = os.read(watcher, 1 << 16), []
    while data:
        _, mask, _, length = struct.unpack_from("iIII", data)
        events.append((hex(mask), data[16:16 + length].rstrip(b"\0")))
        data = data[16 + length:]
    return events


def pipe():
    return keep(*os.pipe2(os.O_NONBLOCK))


def tee(source, sink, count):
    result = libc.tee(source, sink, ctypes.c_size_t(count), 0)
    return result if result >= 0 else errno.errorcode[ctypes.get_errno()]


def socket_pair(kind):
    if kind == "tcp":
        with socket.create_server(("127.0.0.1", 0)) as listener:
            ends = socket.create_connection(listener.getsockname()), listener.accept()[0]
    else:
        ends = socket.socketpair(type=kind)
    for end in ends:
        end.setblocking(False)
        if kind == "tcp":
            end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return keep(*(end.detach() for end in ends))


def on_socket(number, method, *arguments):
    with socket.socket(fileno=os.dup(number)) as end:
        return getattr(end, method)(*arguments)


def set_action(number, ignores):
    signal.signal(number, signal.SIG_IGN if ignores else lambda got, _: handled.append(got))


def change_mask(how, number):
    return sorted(signal.pthread_sigmask(how, [number]))


def kill_self(number):
    os.kill(os.getpid(), number)


def accept_signal(number):
    return getattr(signal.sigtimedwait([number], 0), "si_signo", None)


def signal_state():
    return sorted(signal.sigpending()), len(handled), handled[-3:]


STREAM_CALLS = [
    (os.write, descriptor, text), (os.write, descriptor, text), (os.read, descriptor, size),
    (duplicate, descriptor), (close, descriptor), (poll, descriptor), (unread, descriptor),
    (status, descriptor), (fcntl.fcntl, descriptor, one_of(fcntl.F_GETFL)),
    (seek, descriptor, one_of(-2, 0, 0, 7), one_of(0, 1, 2)), (os.fsync, descriptor),
]
FAMILIES = {
    "names": [
        (open_file, path, open_flags, mode), (os.mkdir, path, mode), (os.mkdir, path, mode),
        (os.rmdir, path), (os.unlink, path), (os.unlink, path), (os.rename, path, path),
        (os.rename, path, path), (os.link, path, path), (os.symlink, name, path),
        (os.readlink, path), (os.chmod, name, mode), (os.access, path, one_of(0, 1, 2, 4)),
        (status, path, one_of(True, False)), (status, descriptor), (listing, path),
        (os.truncate, path, offset), (watched_events,),
    ],
    "contents": [
        *STREAM_CALLS, *[(open_file, one_of("a", "b"), open_flags, mode)] * 3,
        (os.unlink, one_of("a", "b")), (os.pread, descriptor, size, offset),
        (os.pwrite, descriptor, text, offset), (os.ftruncate, descriptor, offset),
        (os.posix_fallocate, descriptor, offset, size), (store, descriptor, text),
        (os.copy_file_range, descriptor, descriptor, size, optional_offset, optional_offset),
        (fcntl.flock, descriptor, one_of(*(kind | fcntl.LOCK_NB for kind in (1, 2, 8)))),
        *[(lock, descriptor, one_of(fcntl.F_SETLK, fcntl.F_OFD_SETLK, fcntl.F_OFD_GETLK),
           one_of(fcntl.F_RDLCK, fcntl.F_WRLCK, fcntl.F_UNLCK), offset, one_of(0, 1, 20, -2))] * 3,
    ],
    "pipes": [
        *STREAM_CALLS, (pipe,), (os.mkfifo, one_of("fifo")), (close, descriptor),
        (open_file, one_of("fifo"), one_of(*(os.O_NONBLOCK | access for access in range(3))), mode),
        (os.splice, descriptor, descriptor, size), (tee, descriptor, descriptor, size),
    ],
    "sockets": [
        *STREAM_CALLS, (socket_pair, one_of(socket.SOCK_STREAM, socket.SOCK_SEQPACKET, "tcp")),
        (on_socket, descriptor, one_of("shutdown"), one_of(socket.SHUT_WR)),
        (on_socket, descriptor, one_of("recv"), size, one_of(0, socket.MSG_PEEK)),
        (on_socket, descriptor, one_of("getsockopt"), one_of(socket.SOL_SOCKET),
         one_of(socket.SO_ERROR, socket.SO_TYPE)),
    ],
    "signals": [
        (set_action, some_signal, one_of(False, False, True)), (kill_self, some_signal),
        (signal.raise_signal, some_signal), (accept_signal, some_signal), (signal_state,),
        *[(change_mask, one_of(signal.SIG_BLOCK, signal.SIG_UNBLOCK), some_signal)] * 2,
    ],
}


def results_of(family):
    for _ in range(CALLS_PER_SEED):
        function, *draws = pick(FAMILIES[family])
        arguments = tuple(draw() for draw in draws)
        try:
            result = function(*arguments)
        except OSError as error:
            result = errno.errorcode[error.errno]
        except ValueError as error:
            result = error
        yield f"{function.__name__}{arguments} = {result}"[:300]


os.umask(0o022)
for number in (signal.SIGUSR1, signal.SIGUSR2, signal.SIGHUP, signal.SIGRTMIN + 1):
    set_action(number, False)
for seed in range(int(sys.argv[3])):
    if os.fork() == 0:
        random.seed(seed)
        os.makedirs(folder := f"{sys.argv[2]}/{seed}")
        os.chdir(folder)
        watcher = libc.inotify_init1(os.O_NONBLOCK)
        libc.inotify_add_watch(watcher, b".", 0x3C0)  # entries are created, removed or moved
        print("".join(f"@{seed} {line.strip()}\n" for line in results_of(sys.argv[1])), flush=True)
        os._exit(0)
    assert os.wait()[1] == 0
