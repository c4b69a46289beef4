"""store.py BUG: a register on the disk. The bug is `no_sync` or `in_place`.

The unrelated edit keeps a log of requests, which renumbers the disk's operations.
"""

import os
import socket
import sys

from switches import HAS_BUG, IS_EDITED

bug = sys.argv[1] if HAS_BUG else None
folder = os.open("/data", os.O_RDONLY)


def append(value):
    with open("/data/value", "a") as file:
        print(value, file=file, flush=True)
        os.fsync(folder if bug == "no_sync" else file.fileno())
    os.fsync(folder)


def replace(value):
    path = "/data/value" if bug == "in_place" else "/data/next"
    with open(path, "w") as file:
        print(value, file=file, flush=True)
        os.fsync(file.fileno())
    os.rename(path, "/data/value")
    os.fsync(folder)


value = ""
if os.path.exists("/data/value"):
    with open("/data/value") as file:
        words = file.read().split()
    if not words and sys.argv[1] == "in_place":
        sys.exit("the file of the value is empty")
    value = words[-1] if words else ""
listener = socket.create_server(("", 7000))
while True:
    connection, _ = listener.accept()
    connection.settimeout(0.3)
    try:
        words = connection.recv(100).decode().split()
        if IS_EDITED:
            with open("/data/requests", "a") as file:
                print(*words, file=file, flush=True)
        if words[:1] == ["put"]:
            value = words[1]
            (replace if sys.argv[1] == "in_place" else append)(value)
        connection.sendall(f"={value}".encode())
    except OSError:
        pass
    connection.close()
