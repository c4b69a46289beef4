"""Five workers in turn poll an event in a loop of Python calls, until it is set after 10 ms."""

import threading
import time


class Poller:
    def __init__(self):
        self.cancelled = threading.Event()

    @property
    def interval(self):
        return 1

    def tick(self, interval):
        pass

    def is_running(self):
        return not self.cancelled.is_set()

    def loop(self):
        while self.is_running():
            self.tick(self.interval)


for poller in [Poller() for _ in range(5)]:
    thread = threading.Thread(target=poller.loop)
    thread.start()
    time.sleep(0.01)
    poller.cancelled.set()
    thread.join()
