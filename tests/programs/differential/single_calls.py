"""single_calls.py FOLDER: calls that wait, or that need several processes."""

import ctypes
import errno
import fcntl
import mmap
import os
import resource
import signal
import socket
import struct
import subprocess
import sys
import termios
import time

LARGE = bytes(range(251)) * 8000
libc = ctypes.CDLL(None)


def attempt(function, *arguments):
    try:
        return function(*arguments)
    except OSError as error:
        return errno.errorcode[error.errno]


def file_with(content, name="file"):
    number = os.open(name, os.O_RDWR | os.O_CREAT)
    os.pwrite(number, content, 0)
    return number


def in_child(function):
    if (child := os.fork()) == 0:
        function()
        os._exit(0)
    return child


def case_sendfile_waits_for_the_reader():
    one, other = socket.socketpair()
    file = file_with(LARGE)
    in_child(lambda: os.sendfile(one.fileno(), file, None, 1 << 30))
    one.close()
    return other.makefile("rb").read() == LARGE, os.lseek(file, 0, os.SEEK_CUR)


def case_sendfile_between_files():
    source, sink = file_with(b"abcdef"), file_with(b"", "sink")
    return (os.sendfile(sink, source, 2, 3), os.sendfile(sink, source, None, 99),
            os.sendfile(sink, source, None, 99), os.pread(sink, 99, 0))


def case_splice_from_a_socket_to_a_file():
    one, other = socket.socketpair()
    in_child(lambda: one.sendall(LARGE))
    one.close()
    reader, writer = os.pipe()
    file = file_with(b"")
    while count := os.splice(other.fileno(), writer, 1 << 20):
        while count:
            count -= os.splice(reader, file, count)
    return os.pread(file, 1 << 30, 0) == LARGE


def case_a_fifo_waits_for_its_other_end():
    os.mkfifo("fifo")
    in_child(lambda: os.write(os.open("fifo", os.O_WRONLY), b"abc"))
    reader = os.open("fifo", os.O_RDONLY)
    return os.read(reader, 9), os.read(reader, 9)


def case_a_lock_names_its_holder_and_ends_with_it():
    file, (reader, writer) = file_with(b""), os.pipe()
    child = in_child(lambda: (fcntl.lockf(file, fcntl.LOCK_EX, 5, 2), os.write(writer, b"x"),
                              signal.pause()))
    os.read(reader, 1)
    lock = struct.Struct("hhqqi4x")
    *held, holder = lock.unpack(fcntl.fcntl(file, fcntl.F_GETLK, lock.pack(1, 0, 0, 0, 0)))
    in_child(lambda: (time.sleep(0.01), os.kill(child, signal.SIGKILL)))
    return held, holder == child, fcntl.lockf(file, fcntl.LOCK_EX)


def case_one_of_two_lockers_learns_of_their_deadlock():
    file, (reader, writer) = file_with(b""), os.pipe()
    fcntl.lockf(file, fcntl.LOCK_EX, 1, 0)
    child = in_child(lambda: (fcntl.lockf(file, fcntl.LOCK_EX, 1, 1), os.write(writer, b"x"),
                              os._exit(bool(attempt(fcntl.lockf, file, fcntl.LOCK_EX, 1, 0)))))
    os.read(reader, 1)
    failed = bool(attempt(fcntl.lockf, file, fcntl.LOCK_EX, 1, 1))
    os.close(file)
    return failed + os.WEXITSTATUS(os.waitpid(child, 0)[1])


def case_each_folder_has_its_own_lock():
    os.mkdir("a")
    return [attempt(fcntl.flock, os.open(folder, os.O_RDONLY), fcntl.LOCK_EX | fcntl.LOCK_NB)
            for folder in (".", "a", "a")]


def case_times_and_inodes():
    os.utime(".", (5, 5))
    file = file_with(b"")
    os.utime(file, (-7, 9))
    times = os.stat("file")[7:9]
    os.write(file, b"x")
    return (times, os.stat(".").st_mtime > 5, os.stat("file").st_mtime > 9,
            [entry.inode() == entry.stat().st_ino for entry in os.scandir()])


def case_a_descriptor_follows_its_file():
    link = f"/proc/self/fd/{file_with(b'abc')}"
    os.rename("file", "moved")
    os.unlink("moved")
    return os.path.basename(os.readlink(link)), os.read(os.open(link, os.O_RDONLY), 9)


def case_a_socket_is_found_by_its_new_name():
    listener = socket.create_server("old", family=socket.AF_UNIX)
    os.rename("old", "new")
    with listener:
        return [attempt(socket.socket(socket.AF_UNIX).connect, name) for name in ("old", "new")]


def case_only_root_gives_files_away():
    return attempt(os.chown, "missing", -1, -1), attempt(os.chown, ".", 0, -1)


def case_input_raises_sigio():
    one, other = socket.socketpair()
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGIO])
    fcntl.ioctl(one, termios.FIOASYNC, struct.pack("i", 1))
    fcntl.fcntl(one, fcntl.F_SETOWN, os.getpid())
    return signal.sigpending(), other.send(b"x"), signal.sigwait([signal.SIGIO])


def case_sealed_memory():
    file = os.memfd_create("memory", os.MFD_ALLOW_SEALING)
    os.write(file, b"abc")
    fcntl.fcntl(file, fcntl.F_ADD_SEALS, fcntl.F_SEAL_WRITE)
    return attempt(os.write, file, b"x"), os.fstat(file).st_size


def case_a_script_knows_its_name():
    os.close(file_with(b"#! /bin/sh  -e \necho $0 $# $1", "start.sh"))
    return [subprocess.check_output(["./start.sh", *["a"] * count]) for count in (0, 2000)]


def case_a_robust_mutex_outlives_its_owner():
    memory, attributes = mmap.mmap(-1, 4096), ctypes.create_string_buffer(8)
    mutex = ctypes.byref(ctypes.c_char.from_buffer(memory))
    libc.pthread_mutexattr_setpshared(attributes, 1)
    libc.pthread_mutexattr_setrobust(attributes, 1)
    libc.pthread_mutex_init(mutex, attributes)
    reader, writer = os.pipe()
    in_child(lambda: (libc.pthread_mutex_lock(mutex), os.write(writer, b"x"), time.sleep(0.01)))
    os.read(reader, 1)
    return errno.errorcode[libc.pthread_mutex_lock(mutex)], libc.pthread_mutex_unlock(mutex)


def case_a_child_dies_with_its_parent():
    reader, writer = os.pipe()

    def grandchild():
        libc.prctl(1, signal.SIGKILL)  # PR_SET_PDEATHSIG
        os.write(writer, b"x")
        time.sleep(60)
        os.write(writer, b"survived")

    os.waitpid(in_child(lambda: (in_child(grandchild), os.read(reader, 1))), 0)
    os.close(writer)
    return os.read(reader, 99)


def case_limits_are_enforced():
    file, results = file_with(b""), []
    for kind, call in ((resource.RLIMIT_NOFILE, lambda: os.dup(file)),
                       (resource.RLIMIT_FSIZE, lambda: os.write(file, b"abcde"))):
        old = resource.prlimit(0, kind, (3, resource.getrlimit(kind)[1]))
        results += attempt(call), attempt(call)
        resource.setrlimit(kind, old)
    return results


for name, case in list(globals().items()):
    if name.startswith("case_"):
        os.makedirs(folder := f"{sys.argv[1]}/{name}")
        os.chdir(folder)
        print(f"@{name} {case()}", flush=True)
