"""The last node stores all keys, and the others forward to it. So no answer shows who leads."""

import socket
import sqlite3
import sys
import threading

STORE = "10.0.0.3"
database = sqlite3.connect("/data/kv.db", check_same_thread=False, isolation_level=None)
database.execute("PRAGMA synchronous = EXTRA")
database.execute("CREATE TABLE IF NOT EXISTS kv (k PRIMARY KEY, v)")
lock = threading.Lock()


def forward(line):
    with socket.create_connection((STORE, 7000), 0.5) as peer, peer.makefile() as replies:
        peer.sendall(line.encode())
        if not (reply := replies.readline()).endswith("\n"):
            raise ConnectionError
        return reply


def answer(verb, key, value=""):
    with lock:
        if verb == "put":
            database.execute("REPLACE INTO kv VALUES (?, ?)", (key, value))
            return "stored\n"
        row = database.execute("SELECT v FROM kv WHERE k = ?", (key,)).fetchone()
        return f"value {row[0]}\n" if row else "none\n"


def converse(peer):
    try:
        with peer, peer.makefile() as lines:
            while (line := lines.readline()).endswith("\n"):
                reply = answer(*line.split()) if sys.argv[1] == STORE else forward(line)
                peer.sendall(reply.encode())
    except OSError:
        pass


listener = socket.create_server(("", 7000))
while True:
    threading.Thread(target=converse, args=[listener.accept()[0]]).start()
