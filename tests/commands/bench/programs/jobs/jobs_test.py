"""A short test with threads, so that most of its cost is the start of pytest."""

import contextlib
import queue
import threading


def test_four_workers_empty_a_queue():
    waiting, finished = queue.Queue(), set()

    def take_jobs():
        with contextlib.suppress(queue.Empty):
            while True:
                finished.add(waiting.get(timeout=0.01))

    for job in range(40):
        waiting.put(job)
    workers = [threading.Thread(target=take_jobs) for _ in range(4)]
    for worker in workers:
        worker.start()
    for worker in workers:
        worker.join()
    assert finished == set(range(40))
