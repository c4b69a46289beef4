"""SQLite as a store of the kit for embedded stores, while other processes use the same file.

    everything.py PRAGMA...

Each commit of the kit's workload wakes the other processes. They write a table of their own, read,
checkpoint, vacuum, build indexes, and check the database.
"""

from __future__ import annotations

import _sqlite3 as sqlite3  # each restart pays for the imports, and the package has many
import os
import random
import sys
import time

import seedbed
import seedbed_store

OTHER_PROCESSES = 2
STEPS_PER_COMMIT = 8
WEIGHTS = {"insert": 12, "checkpoint": 12, "delete": 2, "roll back": 1, "check": 1, "index": 1,
           "vacuum": 0.5, "reconnect": 0.5}
# These say nothing about the database. SQLite reports a file that it cannot create as CANTOPEN.
HARMLESS_ERRORS = ("SQLITE_IOERR", "SQLITE_FULL", "SQLITE_CANTOPEN", "SQLITE_BUSY")
INTACT = "the database is intact"
SCHEMA = """
    BEGIN IMMEDIATE;
    CREATE TABLE IF NOT EXISTS pairs (key BLOB PRIMARY KEY, value BLOB);
    CREATE TABLE IF NOT EXISTS items (owner INTEGER, filler BLOB);
    COMMIT;
"""


def connect(settings: seedbed_store.Settings) -> sqlite3.Connection:
    database = sqlite3.connect(settings.directory + "/db", isolation_level=None, timeout=60)
    for pragma in ("synchronous=EXTRA", *sys.argv[1:]):
        database.execute(f"PRAGMA {pragma}").fetchall()
    return database


class Adapter:
    def __init__(self, settings: seedbed_store.Settings, alarms: list[int]) -> None:
        self.database, self.alarms = connect(settings), alarms
        self.database.executescript(SCHEMA)
        check_integrity(self.database)

    def get(self, key: bytes) -> bytes | None:
        rows = self.database.execute("SELECT value FROM pairs WHERE key = ?", [key]).fetchall()
        return rows[0][0] if rows else None

    def keys(self) -> list[bytes]:
        return [key for (key,) in self.database.execute("SELECT key FROM pairs")]

    def commit(self, changes: list[tuple[bytes, bytes | None]]) -> None:
        for alarm in self.alarms:
            os.write(alarm, b".")
        with self.database:
            self.database.execute("BEGIN IMMEDIATE")
            for key, value in changes:
                if value is None:
                    self.database.execute("DELETE FROM pairs WHERE key = ?", [key])
                else:
                    self.database.execute("REPLACE INTO pairs VALUES (?, ?)", [key, value])

    def close(self) -> None:
        self.database.close()


def check_integrity(database: sqlite3.Connection) -> None:
    problems = database.execute("PRAGMA integrity_check(3)").fetchall()
    node.always(problems == [("ok",)], INTACT, problems)


class OtherProcess:
    def __init__(self, owner: int) -> None:
        self.owner = owner
        self.database: sqlite3.Connection | None = None
        self.rows: int | None = None  # that it owns; unknown after an error

    def step(self, name: str) -> None:
        database = self.database = self.database or connect(seedbed_store.Settings())
        if name in ("insert", "delete", "roll back"):
            with database:
                self.write(database, name)
        elif name == "checkpoint":
            mode = random.choice(["PASSIVE"] * 9 + ["FULL", "RESTART", "TRUNCATE"])
            database.execute(f"PRAGMA wal_checkpoint({mode})").fetchall()
        elif name == "check":
            check_integrity(database)
        elif name == "index":
            database.execute(random.choice(["CREATE INDEX IF NOT EXISTS owners ON items (owner)",
                                            "DROP INDEX IF EXISTS owners", "REINDEX", "ANALYZE"]))
        elif name == "vacuum":
            database.executescript(random.choice(["VACUUM", "PRAGMA incremental_vacuum"]))
        else:
            database.close()
            self.database = None

    def write(self, database: sqlite3.Connection, name: str) -> None:
        own_rows = f"FROM items WHERE owner = {self.owner}"
        database.execute("BEGIN IMMEDIATE")
        [(rows,)] = database.execute(f"SELECT count(*) {own_rows}")
        if self.rows not in (None, rows):
            node.always(False, INTACT, f"a process has {rows} rows instead of {self.rows}")
        if name == "delete":
            self.rows = rows - database.execute(f"DELETE {own_rows} AND random() & 1").rowcount
        else:
            database.execute("INSERT INTO items VALUES (?, randomblob(?))",
                             [self.owner, random.randrange(6000)])
            self.rows = rows + 1
        if name == "roll back":
            database.rollback()
            self.rows = rows

    def run(self, alarm: int) -> None:
        while os.read(alarm, 2):
            for _ in range(STEPS_PER_COMMIT):
                try:
                    self.step(node.workload.choose(WEIGHTS))
                except sqlite3.DatabaseError as error:
                    node.always(error.sqlite_errorname.startswith(HARMLESS_ERRORS), INTACT, error)
                    self.rows = None
                time.sleep(random.random() * 0.003)


def main() -> None:
    alarms = []
    for owner in range(OTHER_PROCESSES):
        reader, writer = os.pipe()
        if os.fork() == 0:  # before any connection, because none may cross a fork
            OtherProcess(owner).run(reader)
            return
        os.close(reader)  # a commit then fails if the process has died
        alarms.append(writer)
    seedbed_store.serve(lambda settings: Adapter(settings, alarms))


if __name__ == "__main__":
    node = seedbed.Node()
    main()
