"""A node for unique-ids whose ids depend on threads, timers, entropy and addresses."""

import json
import os
import random
import sys
import threading
import time
from typing import Any

lock = threading.Lock()
ticks: list[int] = []


def reply(request: dict[str, Any], **fields: object) -> None:
    body = request["body"]
    fields |= {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    with lock:
        message = {"src": request["dest"], "dest": request["src"], "body": fields}
        print(json.dumps(message), flush=True)


def tick(worker: int) -> None:
    while True:
        time.sleep(0.1)
        ticks.append(worker)


def generate(request: dict[str, Any]) -> None:
    parts = [time.time_ns(), os.urandom(8).hex(), os.getpid(), id(object()), ticks[-6:]]
    reply(request, id=str(parts))


for number in range(3):
    threading.Thread(target=tick, args=(number,), daemon=True).start()
for line in sys.stdin:
    received = json.loads(line)
    if received["body"]["type"] == "init":
        reply(received)
    else:
        threading.Timer(random.random() / 20, generate, (received,)).start()
