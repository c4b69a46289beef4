"""SAQ on Redis, whose workers sweep up the jobs of dead ones."""

import asyncio
import time

import jobs
import redis.asyncio
import saq
from saq.queue.redis import RedisQueue

queue = RedisQueue(redis.asyncio.Redis(host=jobs.HOST, socket_timeout=jobs.TIMEOUT_SECONDS))


async def run(_, *, job):
    with jobs.attempt(job) as seconds:
        await asyncio.sleep(seconds)


async def work():
    await saq.Worker(queue, [run], concurrency=2, dequeue_timeout=3, timers={"sweep": 3}).start()


async def submit(job, delay_seconds):
    await queue.enqueue(saq.Job(
        "run", {"job": job}, key=job["id"], timeout=jobs.TIMEOUT_SECONDS, retries=jobs.ATTEMPTS,
        retry_delay=jobs.RETRY_SECONDS,
        scheduled=delay_seconds and int(time.time()) + delay_seconds,
    ))


async def parked():
    return {job.key async for job in queue.iter_jobs([saq.Status.FAILED, saq.Status.ABORTED])}
