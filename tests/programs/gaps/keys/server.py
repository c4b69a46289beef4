"""server.py [sync|memory]: many keys, kept in a log unless `memory` is given."""

import os
import socket
import sys

values = {}
if "memory" not in sys.argv:
    log = open("/data/log", "a+")
    os.sync()
    log.seek(0)
    values = dict(line.split()[:2] for line in log if line.endswith(" .\n"))
    log.write("\n")
listener = socket.create_server(("", 7000))
while True:
    connection, _ = listener.accept()
    connection.settimeout(0.3)
    try:
        key, *value = connection.recv(100).decode().split() or [""]
        if value and "memory" not in sys.argv:
            print(key, *value, ".", file=log, flush=True)
            if "sync" in sys.argv:
                os.fsync(log.fileno())
        values.update({key: value[0]} if value else {})
        connection.sendall(f"={values.get(key, '')}".encode())
    except OSError:
        pass
    connection.close()
