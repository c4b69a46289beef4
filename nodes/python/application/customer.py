"""Deposits money and reads balances. Like most clients, it repeats a request that fails."""

import contextlib
import json
import random
from urllib.request import urlopen

import seedbed


def request(account: str, body: bytes | None = None) -> object:
    def attempt() -> object:
        with urlopen(f"http://api:8000/{account}", body, timeout=0.5) as reply:
            return json.load(reply)

    for _ in range(2):
        with contextlib.suppress(OSError):
            return attempt()
    return attempt()


node = seedbed.Node()
for turn in node.turns():
    account = node.workload.key()
    if turn.final or node.workload.choose({"deposit": 7, "balance": 3}) == "balance":
        with node.invoke("balance", key=account) as operation:
            operation.ok(request(account))
    else:
        amount = random.randint(1, 100)
        with node.invoke("deposit", amount, key=account):
            request(account, json.dumps({"id": turn.unique_text, "amount": amount}).encode())
