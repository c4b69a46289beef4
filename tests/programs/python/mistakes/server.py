"""A register on a disk. It is correct, unless the variable MISTAKE says otherwise."""

import os
import socket
import sys

MISTAKE = os.environ["MISTAKE"]
FOLDER = "." if MISTAKE == "data_outside_the_disk" else "/data"

if MISTAKE == "server_exits_at_once":
    sys.exit()
log = open(f"{FOLDER}/register.log", "a+")
os.fsync(os.open(FOLDER, os.O_RDONLY))
log.seek(0)
value = ["", *log.read().split("\n")[:-1]][-1]
listener = socket.create_server(("", 7000))
while True:
    with listener.accept()[0] as connection:
        connection.settimeout(0.3)
        try:
            if written := connection.recv(100).decode().removeprefix("get"):
                print(written, file=log, flush=True)
                if MISTAKE != "server_never_syncs":
                    os.fsync(log.fileno())
                value = written
            connection.sendall(f"={value}".encode())
        except OSError:
            pass
