"""etcd_watch_creation.py PORT: counts the watches that begin before their announced revision.

It writes the key "k" of an etcd that you have started on that port of 127.0.0.1.
"""

import base64
import contextlib
import http.client
import json
import sys
import threading

PORT = int(sys.argv[1])
KEY = base64.b64encode(b"k").decode()
WRITERS = 8
WATCHES = 10000


def write_forever() -> None:
    connection = http.client.HTTPConnection("127.0.0.1", PORT)
    while True:
        connection.request("POST", "/v3/kv/put", json.dumps({"key": KEY}))
        connection.getresponse().read()


def watch() -> tuple[int, int]:
    """The revisions of the creation's response and of the first event."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", PORT)) as connection:
        connection.request("POST", "/v3/watch", json.dumps({"create_request": {"key": KEY}}))
        stream = connection.getresponse()
        created, first = (json.loads(stream.readline())["result"] for _ in range(2))
    return int(created["header"]["revision"]), int(first["events"][0]["kv"]["mod_revision"])


for _ in range(WRITERS):
    threading.Thread(target=write_forever, daemon=True).start()
wrong = [pair for pair in (watch() for _ in range(WATCHES)) if pair[1] != pair[0] + 1]
print(f"{len(wrong)} of {WATCHES} watches are wrong. (announced, first event): {wrong[:5]}")
