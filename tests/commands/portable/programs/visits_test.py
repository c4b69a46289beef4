"""Two threads visit at different times, so only a stall loses a visit."""

import threading
import time

import visits


def visitor(pause):
    for _ in range(4):
        time.sleep(pause)
        visits.visit()


threads = [threading.Thread(target=visitor, args=[pause]) for pause in (0.005, 0.007)]
for thread in threads:
    thread.start()
for thread in threads:
    thread.join()
assert visits.count == 8, "a visit was lost"
