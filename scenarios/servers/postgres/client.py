"""The client of the PostgreSQL scenarios: serializable transactions that append to lists."""

from __future__ import annotations

import random
import select
from typing import Any

import psycopg2
import psycopg2.extensions
import seedbed_client as sim

TIMEOUT_SECONDS = 1.0
KEYS = range(4)
CHECKPOINT_ODDS = 0.05  # by itself the server makes none in a run of this length
APPEND = (
    "INSERT INTO lists VALUES (%s, ARRAY[%s::bigint]) "
    "ON CONFLICT (key) DO UPDATE SET elements = lists.elements || excluded.elements"
)


def wait_with_timeout(connection: Any, seconds: float = TIMEOUT_SECONDS) -> None:
    while (state := connection.poll()) != psycopg2.extensions.POLL_OK:
        reads = state == psycopg2.extensions.POLL_READ
        readers, writers = ([connection], []) if reads else ([], [connection])
        if not any(select.select(readers, writers, [], seconds)):
            raise TimeoutError("no answer")


class Session:
    def __init__(self) -> None:
        self.connection: Any = None

    def cursor(self) -> Any:
        if self.connection is None:
            self.connection = psycopg2.connect(
                host=sim.addresses("postgres")[0],
                user="postgres",
                sslmode="disable",
                gssencmode="disable",
            )
            self.connection.set_session(isolation_level="SERIALIZABLE")
        return self.connection.cursor()

    def drop(self) -> None:
        if self.connection is not None:
            self.connection.close()
        self.connection = None

    def roll_back(self) -> None:
        try:
            self.connection.rollback()
        except (psycopg2.Error, TimeoutError):
            self.drop()

    def run_step(self, step: list[Any]) -> list[Any]:
        function, key, element = step
        cursor = self.cursor()
        if function == "append":
            cursor.execute(APPEND, [key, element])
            return step
        cursor.execute("SELECT elements FROM lists WHERE key = %s", [key])
        row = cursor.fetchone()
        return [function, key, row[0] if row else []]

    def transact(self, steps: list[list[Any]]) -> None:
        operation = sim.invoke("txn", steps)
        may_have_committed = False
        try:
            results = [self.run_step(step) for step in steps]
            may_have_committed = True
            self.connection.commit()
            operation.ok(results)
        except psycopg2.extensions.TransactionRollbackError as error:
            operation.fail(error)
            self.roll_back()
        except (psycopg2.Error, TimeoutError) as error:
            (operation.unknown if may_have_committed else operation.fail)(error)
            # The classes 42 and XX: a table is missing, or data is corrupt.
            code = getattr(error, "pgcode", None) or ""
            sim.always(not code.startswith(("42", "XX")), "the database is intact", str(error))
            self.drop()

    def checkpoint(self) -> None:
        try:
            self.cursor().execute("CHECKPOINT")
            self.connection.commit()
        except (psycopg2.Error, TimeoutError):
            self.drop()


def draw_step(element: int) -> list[Any]:
    key = random.choice(KEYS)
    return ["append", key, element] if random.random() < 0.6 else ["r", key, None]


def main() -> None:
    psycopg2.extensions.set_wait_callback(wait_with_timeout)
    session = Session()
    for turn in sim.turns():
        if turn.final:
            session.drop()  # the connection may be from before the last crash
            session.transact([["r", key, None] for key in KEYS])
            continue
        session.transact([draw_step(turn.unique * 10 + i) for i in range(random.randint(1, 3))])
        if random.random() < CHECKPOINT_ODDS:
            session.checkpoint()


if __name__ == "__main__":
    main()
