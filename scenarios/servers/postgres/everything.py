"""The clients of postgres_everything.

    everything.py KEY_LIFETIME_MS

The role `client` appends to lists in serializable transactions, and moves on to new rows after
each lifetime. It also changes accounts, whose number and total are constant. The role `operator`
vacuums, rewrites tables and builds indexes meanwhile, and verifies the indexes with amcheck.
"""

from __future__ import annotations

import contextlib
import functools
import random
import sys
import time
from collections.abc import Iterator
from typing import Any

import psycopg2
import psycopg2.extensions
import seedbed
from client import Session, wait_with_timeout

ACCOUNTS = 32
RECONNECT_SECONDS = 0.2  # a server in recovery forks for each attempt, which slows a run
CHANGES = {
    "transfer": "UPDATE accounts SET balance = balance + id %% 2 * 2 - 1 "
                "WHERE id / %(span)s = %(id)s / %(span)s",
    "move": "UPDATE accounts SET branch = branch + 1 WHERE id %% %(span)s = %(id)s %% %(span)s",
    "annotate": "UPDATE accounts SET note = %(note)s WHERE id = %(id)s",
    "reinsert": "WITH old AS (DELETE FROM accounts WHERE id = %(id)s RETURNING *) "
                "INSERT INTO accounts SELECT * FROM old",
    "share": "SELECT FROM accounts WHERE id >= %(id)s FOR KEY SHARE",
    "undo": "SAVEPOINT s; DELETE FROM accounts WHERE id = %(id)s; ROLLBACK TO s",
}
REBUILD = ("DROP INDEX CONCURRENTLY IF EXISTS by_branch; "
           "CREATE INDEX CONCURRENTLY by_branch ON accounts")
MAINTENANCE = {
    "index": [f"{REBUILD} (costly(branch))", f"{REBUILD} (branch costly_ops)",
              "REINDEX TABLE CONCURRENTLY accounts"],
    "vacuum": ["VACUUM ANALYZE accounts, lists", "VACUUM FREEZE accounts, lists"],
    "rewrite": ["VACUUM FULL lists", "CLUSTER accounts USING accounts_pkey",
                "REINDEX TABLE CONCURRENTLY lists"],
    "checkpoint": ["CHECKPOINT", "SELECT pg_switch_wal(); CHECKPOINT"],
}
CHECK_INDEXES = """SELECT bt_index_check(indexrelid, true) FROM pg_index
    WHERE indisvalid AND indrelid IN ('accounts'::regclass, 'lists'::regclass)"""
ORPHANS = "SELECT gid FROM pg_prepared_xacts WHERE prepared < now() - interval '1 s'"

node = seedbed.Node()
workload = node.workload
SERVERS = node.addresses("postgres")
# Two operators would mostly wait for each other, so any further one acts as a client.
IS_OPERATOR = node.id in node.roles.get("operator", [])[:1]
connections: dict[str, Any] = {}


def think() -> None:
    """Pauses within a transaction, so that transactions overlap."""
    time.sleep(random.choice([0, 0, 0.005, 0.05]) * random.random())


class Lists(Session):
    def __init__(self, lifetime_ms: int) -> None:
        super().__init__()
        self.lifetime_ms = lifetime_ms
        self.used = {0}

    def run_step(self, step: list[Any]) -> list[Any]:
        result = super().run_step(step)
        think()
        return result

    def transact_at_random(self, unique: int) -> None:
        first = node.wall_ms // self.lifetime_ms % 10_000 * len(workload.keys)
        steps: list[list[Any]] = []
        for index in range(random.randint(1, 4)):
            key = first + random.randrange(len(workload.keys))
            self.used.add(key)
            appends = random.random() < 0.5
            steps.append(["append", key, unique * 10 + index] if appends else ["r", key, None])
        if self.connection is None:
            time.sleep(RECONNECT_SECONDS)
        self.transact(steps)


@contextlib.contextmanager
def cursor_on(address: str) -> Iterator[Any]:
    """A cursor that begins no transaction by itself. An error rolls back, and is raised again."""
    if address not in connections or connections[address].closed:
        time.sleep(RECONNECT_SECONDS)
        connections[address] = psycopg2.connect(
            host=address, user="postgres", sslmode="disable", gssencmode="disable"
        )
        connections[address].autocommit = True
    cursor = connections[address].cursor()
    try:
        yield cursor
    except psycopg2.Error as error:
        # The classes of internal errors, corruption, missing files and broken constraints.
        is_severe = (error.pgcode or "").startswith(("XX", "58", "23"))
        # Two sessions that change one row of the catalog also get an internal error. They can,
        # because the server goes on with the statement of a crashed operator.
        is_conflict = IS_OPERATOR and error.diag.message_primary == "tuple concurrently updated"
        node.always(is_conflict or not is_severe, "the database is intact", str(error))
        if not cursor.connection.closed:
            cursor.execute("ROLLBACK")
        raise


def change(unique: str, is_two_phase: bool) -> None:
    name = workload.choose({**dict.fromkeys(CHANGES, 1), "transfer": 4})
    arguments = {"id": random.randrange(ACCOUNTS), "span": random.choice([2, 8, ACCOUNTS]),
                 "note": workload.value(unique)}
    # Under READ COMMITTED, a transfer would skip a row that another transaction reinserts.
    level = random.choice(["REPEATABLE READ", "SERIALIZABLE"])
    with node.invoke("change", name), cursor_on(SERVERS[0]) as cursor:
        cursor.execute(f"BEGIN ISOLATION LEVEL {level}; {CHANGES[name]}", arguments)
        if is_two_phase:
            cursor.execute("PREPARE TRANSACTION %s", [unique])
        think()
        end = random.choice(["COMMIT", "COMMIT", "COMMIT", "ROLLBACK"])
        cursor.execute(f"{end} PREPARED '{unique}'" if is_two_phase else end)


def resolve_orphans() -> None:
    with node.invoke("maintain", "orphans"), cursor_on(SERVERS[0]) as cursor:
        cursor.execute(ORPHANS)
        for row in cursor.fetchall():
            cursor.execute("COMMIT PREPARED %s", row)


def verify(address: str) -> None:
    with node.invoke("verify", address), cursor_on(address) as cursor:
        cursor.execute("SELECT count(md5(note)), count(DISTINCT id), sum(balance) FROM accounts")
        found = cursor.fetchone()
        node.always(found == (ACCOUNTS, ACCOUNTS, 0), "the accounts add up", [address, found])
        if IS_OPERATOR:
            # The backend of a broken connection may still be replacing an index.
            mode = "SHARE UPDATE EXCLUSIVE" if address == SERVERS[0] else "ACCESS SHARE"
            cursor.execute(f"SET seedbed.pause = 0; LOCK accounts, lists IN {mode} MODE; "
                           + CHECK_INDEXES)


def operate(turn: seedbed.Turn) -> None:
    resolve_orphans()
    if not turn.final:
        kind = workload.choose({"index": 3, "vacuum": 1, "rewrite": 1, "checkpoint": 1})
        statements = random.choice(MAINTENANCE[kind])
        with node.invoke("maintain", statements), cursor_on(SERVERS[0]) as cursor:
            cursor.execute("SET lock_timeout = '1s'; SET seedbed.pause = %s",
                           [random.choice([0, 0.003, 0.01]) if kind == "index" else 0])
            for statement in statements.split("; "):
                cursor.execute(statement)
    for address in SERVERS if turn.final else SERVERS[:1]:
        verify(address)


def use(lists: Lists, turn: seedbed.Turn) -> None:
    if turn.final:
        Session().transact([["r", key, None] for key in sorted(lists.used)])
        return
    deadline = time.monotonic() + 0.3
    name = workload.choose({"lists": 6, "change": 4, "two_phase": 2, "verify": 1})
    for unique in range(turn.unique * 10, turn.unique * 10 + random.randint(1, 8)):
        if name == "lists":
            lists.transact_at_random(unique)
        elif name == "verify":
            verify(random.choice(SERVERS))
        else:
            change(str(unique), is_two_phase=name == "two_phase")
        if time.monotonic() > deadline:
            break


def main() -> None:
    wait = functools.partial(wait_with_timeout, seconds=4 if IS_OPERATOR else 1)
    psycopg2.extensions.set_wait_callback(wait)
    lists = Lists(int(sys.argv[1]))
    for turn in node.turns():
        operate(turn) if IS_OPERATOR else use(lists, turn)


main()
