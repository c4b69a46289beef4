"""arq, which keeps a job in its queue until the job has ended."""

import asyncio

import arq
import jobs

store = arq.ArqRedis(host=jobs.HOST, socket_timeout=jobs.TIMEOUT_SECONDS)


async def run(_, job):
    try:
        with jobs.attempt(job) as seconds:
            await asyncio.sleep(seconds)
    except jobs.JobError as error:
        raise arq.Retry(defer=jobs.RETRY_SECONDS) from error


def work():
    arq.Worker([run], redis_pool=store, job_timeout=jobs.TIMEOUT_SECONDS,
               max_tries=jobs.ATTEMPTS).run()


async def submit(job, delay_seconds):
    await store.enqueue_job("run", job, _job_id=job["id"], _defer_by=delay_seconds)


async def parked():
    return {result.job_id for result in await store.all_job_results() if not result.success}
