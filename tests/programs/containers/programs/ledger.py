"""Appends to a ledger in SQLite that other services write too, and checks all that it sees."""

import sqlite3
import sys
import time

folder, name = sys.argv[1:]
while True:
    time.sleep(0.1)
    try:
        ledger = sqlite3.connect(f"{folder}/ledger", isolation_level=None)
        ledger.executescript("PRAGMA journal_mode=WAL; CREATE TABLE IF NOT EXISTS rows (n)")
        while True:
            ledger.execute("INSERT INTO rows SELECT count(*) + 1 FROM rows")
            ((rows, distinct),) = ledger.execute("SELECT count(*), count(DISTINCT n) FROM rows")
            assert rows == distinct
            print(f"{name} sees {rows} rows")
            time.sleep(0.2)
    except sqlite3.OperationalError as error:
        if "lock" not in str(error):  # a paused service may hold one
            raise
