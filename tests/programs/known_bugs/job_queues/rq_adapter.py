"""RQ, with one queue, for which it promises to keep the jobs of a worker that dies."""

import datetime
import time

import jobs
import redis
import rq

store = redis.Redis(jobs.HOST, socket_timeout=None if jobs.node.role == "worker" else 1)
queue = rq.Queue(connection=store, default_timeout=jobs.TIMEOUT_SECONDS)


def run(job):
    with jobs.attempt(job) as seconds:
        time.sleep(seconds)


def work():
    # A worker waits for a job 15 seconds less than its time to live.
    ttl = "worker_ttl" if hasattr(rq, "executions") else "default_worker_ttl"
    worker = rq.SimpleWorker([queue], connection=store, maintenance_interval=5, **{ttl: 20})
    worker.work(with_scheduler=True, logging_level="WARNING")


def submit(job, delay_seconds):
    options = {"job_id": job["id"], "retry": rq.Retry(jobs.ATTEMPTS - 1, jobs.RETRY_SECONDS)}
    if delay_seconds:
        queue.enqueue_in(datetime.timedelta(seconds=delay_seconds), run, job, **options)
    else:
        queue.enqueue(run, job, **options)


def parked():
    """RQ takes over the jobs and the scheduler of a dead worker only after a minute or more."""
    view = store.pipeline().lrange(f"{queue.key}:intermediate", 0, -1)
    for registry in ("wip", "scheduled", "failed"):
        view.zrange(f"rq:{registry}:default", 0, -1)
    return {entry.decode().split(":")[0] for part in view.execute() for entry in part}
