"""refuse.py CALL COMMAND...: runs the command with one system call refused, as in a container."""

import ctypes
import errno
import os
import struct
import sys

NUMBERS = {"ptrace": 101, "personality": 135}  # of x86-64
LOAD, JUMP_IF_EQUAL, RETURN = 0x20, 0x15, 0x06
FAIL, ALLOW = 0x50000, 0x7FFF0000
SET_NO_NEW_PRIVS, SET_SECCOMP, MODE_FILTER = 38, 22, 2

rules = [
    (LOAD, 0, 0, 0),
    (JUMP_IF_EQUAL, 0, 1, NUMBERS[sys.argv[1]]),
    (RETURN, 0, 0, FAIL | errno.EPERM),
    (RETURN, 0, 0, ALLOW),
]
code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *rule) for rule in rules))
program = struct.pack("HP", len(rules), ctypes.addressof(code))
libc = ctypes.CDLL(None)
if libc.prctl(SET_NO_NEW_PRIVS, 1, 0, 0, 0) or libc.prctl(SET_SECCOMP, MODE_FILTER, program):
    sys.exit(77)
if sys.argv[1] == "ptrace":
    os.environ["LSAN_OPTIONS"] = "detect_leaks=0"  # the leak sanitizer stops threads with ptrace
os.execvp(sys.argv[2], sys.argv[2:])
