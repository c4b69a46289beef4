"""Dramatiq on Redis, which requeues the messages of a worker whose heartbeats have stopped."""

import signal
import time

import dramatiq
import jobs
from dramatiq.brokers.redis import RedisBroker

RETRY_MS = 1000 * jobs.RETRY_SECONDS

broker = RedisBroker(
    host=jobs.HOST, socket_timeout=jobs.TIMEOUT_SECONDS, middleware=[dramatiq.middleware.Retries()],
    heartbeat_timeout=1000 * jobs.TIMEOUT_SECONDS, maintenance_chance=500_000,
)


@dramatiq.actor(
    broker=broker, max_retries=jobs.ATTEMPTS - 1, min_backoff=RETRY_MS, max_backoff=RETRY_MS
)
def run(job):
    with jobs.attempt(job) as seconds:
        time.sleep(seconds)


def work():
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
    worker = dramatiq.Worker(broker, worker_threads=2)
    worker.start()
    signal.sigwait([signal.SIGTERM])
    worker.stop()


def submit(job, delay_seconds):
    run.send_with_options(args=(job,), delay=delay_seconds * 1000 or None)


def parked():
    dead = broker.client.hvals("dramatiq:default.XQ.msgs")
    return {dramatiq.Message.decode(message).args[0]["id"] for message in dead}
