"""main.py QUEUE: a worker or a producer, by the node's role, with the adapter QUEUE_adapter.py.

An adapter has three functions, which may be async:

    work()                       runs jobs until the worker stops
    submit(job, delay_seconds)   enqueues a job under job["id"]
    parked()                     the ids of the jobs that the queue has given up in public, or
                                 that wait for a recovery that takes longer than a run

Every other accepted job must have run to its end by the final turns.
"""

import asyncio
import importlib
import inspect
import random
import sys

import seedbed

# A worker restarts from a template, which ends at the event loop. So a restart skips the import of
# the library, but runs the adapter again, which may draw an id for the worker.
importlib.import_module(sys.argv[1])
loop = asyncio.new_event_loop()
adapter = importlib.import_module(f"{sys.argv[1]}_adapter")
node = adapter.jobs.node


def complete(result):
    return loop.run_until_complete(result) if inspect.isawaitable(result) else result


def submit(name):
    kind = node.workload.choose({"quick": 4, "failing": 3, "slow": 1, "delayed": 2})
    payload = node.workload.value(name)
    job = {"id": name, "payload": payload, "digest": seedbed.digest(payload),
           "seconds": random.random() if kind == "slow" else 0,
           "failure_odds": 0.5 if kind == "failing" else 0}
    delay = random.randint(2, 4) if kind == "delayed" else 0
    # Some queues round times down to whole seconds.
    with node.invoke("submit", {"job": name, "delay_ms": max(delay - 1, 0) * 1000}):
        complete(adapter.submit(job, delay))


if node.role == "worker":
    complete(adapter.work())
    sys.exit()
for turn in node.turns():
    if turn.final:
        with node.invoke("audit") as operation:
            operation.ok({"jobs": sorted(complete(adapter.parked()))})
    else:
        for index in range(random.choice([1, 1, 4])):
            submit(f"job-{turn.unique}-{index}")
