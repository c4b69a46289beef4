import random

import requests
import seedbed_client as sim


def call(method, path, attempts=1, **arguments):
    for left in reversed(range(attempts)):
        try:
            reply = requests.request(
                method,
                f"http://{random.choice(sim.addresses('api'))}:8000{path}",
                timeout=1,
                **arguments,
            )
            reply.raise_for_status()
            return reply.json()
        except requests.RequestException:
            if not left:
                raise


for turn in sim.turns():
    dice = random.random()
    if turn.final:
        with sim.invoke("audit") as operation:
            operation.ok(call("GET", "/orders", attempts=5))
    elif dice < 0.4:
        with sim.invoke("order", turn.unique_text):
            call(
                "POST",
                "/orders",
                attempts=3,
                json={"cents": 500},
                headers={"Idempotency-Key": turn.unique_text},
            )
    elif dice < 0.6:
        with sim.invoke("write", turn.unique, key="price"):
            call("PUT", "/price", json={"price": turn.unique})
    else:
        with sim.invoke("read", key="price") as operation:
            operation.ok(call("GET", "/price")["price"])
