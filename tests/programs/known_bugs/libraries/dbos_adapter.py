"""DBOS, whose workflows run to their end once they are started."""

import random
import time

import psycopg
from dbos import DBOS

URL = "postgresql://postgres:unused@postgres/postgres"

DBOS(config={"name": "items", "database_url": URL, "run_admin_server": False})


@DBOS.step()
def prepare():
    time.sleep(random.random())


@DBOS.step(retries_allowed=True, max_attempts=1000, backoff_rate=1)
def store(item):
    with psycopg.connect(URL, connect_timeout=5) as connection:
        connection.execute("INSERT INTO items VALUES (%s)", [item])


@DBOS.workflow()
def prepare_and_store(item):
    prepare()
    store(item)


def connect():
    DBOS.launch()


def add(item):
    DBOS.start_workflow(prepare_and_store, item)


def read():
    """A step may run twice, so a repeated row counts once."""
    with psycopg.connect(URL, connect_timeout=5) as connection:
        return [row[0] for row in connection.execute("SELECT DISTINCT item FROM items")]
