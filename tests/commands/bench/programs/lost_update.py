"""Two threads deposit with a locked read and a locked write. Exits with 1 if a deposit is lost."""

import _thread
import sys
import time


class Account:
    def __init__(self):
        self.lock, self.balance = _thread.allocate_lock(), 0

    def read(self):
        with self.lock:
            return self.balance

    def write(self, balance):
        with self.lock:
            self.balance = balance


def deposit_five_times(period):
    for _ in range(5):
        time.sleep(period)
        account.write(account.read() + 1)
    finished.append(period)


account, finished = Account(), []
_thread.start_new_thread(deposit_five_times, (0.003,))
_thread.start_new_thread(deposit_five_times, (0.007,))
while len(finished) < 2:
    time.sleep(0.05)
sys.exit(0 if account.balance == 10 else 1)
