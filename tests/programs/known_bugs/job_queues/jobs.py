"""The job that every queue runs, and the settings that the adapters share."""

import contextlib
import random

import seedbed

TIMEOUT_SECONDS = 5  # of a job, and of a connection; a worker that is silent for longer is dead
RETRY_SECONDS = 2
ATTEMPTS = 4

node = seedbed.Node()
HOST = node.addresses("redis")[0]


class JobError(Exception):
    """The queue should run the job again after RETRY_SECONDS."""


@contextlib.contextmanager
def attempt(job):
    """Records one delivery. The adapter sleeps inside for the seconds that this yields."""
    name = {"job": job["id"]}
    node.invoke("take", {}).ok(name)
    node.always(seedbed.digest(job["payload"]) == job["digest"], "a job keeps its arguments", name)
    yield job["seconds"]
    if random.random() < job["failure_odds"]:
        node.invoke("abandon", name).unknown("the queue confirms it later")
        raise JobError(job["id"])
    node.invoke("finish", name).unknown("the queue confirms it later")
