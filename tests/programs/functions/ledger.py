"""See ledger.c."""

import contextlib
import os
import sys
import threading
import time

import seedbed

node = seedbed.Node()
lock = threading.Lock() if "locked" in sys.argv else contextlib.nullcontext()
state = {"leads": True, "left": 0, "right": 0}


def append_entry():
    node.always(state["leads"], "only a leader appends")


def credit():
    state["right"] += 1


def save():
    total = state["left"] + state["right"]
    with open("/data/new", "w") as file:
        file.write(str(total))
    os.rename("/data/new", "/data/accounts")


def monitor():
    last = time.monotonic()
    while True:
        with lock:
            state["leads"] = time.monotonic() - last < 0.3
            last = time.monotonic()
            save()
        time.sleep(0.1)


with contextlib.suppress(FileNotFoundError), open("/data/accounts") as saved:
    node.always(saved.read() in ("", "0"), "the accounts add up")
threading.Thread(target=monitor).start()
while True:
    with lock:
        if state["leads"]:
            append_entry()
        state["left"] -= 1
        credit()
    time.sleep(0.07)
