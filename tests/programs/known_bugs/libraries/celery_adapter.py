"""Celery, with Redis for its tasks and results. The caller waits for each result."""

import time

import celery

URL = "redis://redis"
POLL_SECONDS = 0.2
POLLS = 5

app = celery.Celery("tasks", broker=URL, backend=URL)
# Without timeouts, a power cut of Redis would leave the worker waiting on a dead connection.
app.conf.broker_transport_options = {"socket_timeout": 10, "socket_connect_timeout": 10}
app.conf.update(redis_socket_timeout=10, redis_socket_connect_timeout=10,
                broker_connection_retry_on_startup=True, broker_connection_max_retries=None)


@app.task
def repeat(text):
    return text


def work():
    return app.worker_main(["worker", "--concurrency", "1"])


def echo(text):
    result = repeat.delay(text)
    for _ in range(POLLS):
        time.sleep(POLL_SECONDS)
        if result.successful():
            return result.result
    raise TimeoutError("the task has no result")
