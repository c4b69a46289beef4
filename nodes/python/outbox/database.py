"""Runs one statement in a transaction of its own."""

import contextlib
import os
from typing import Any

import psycopg2


def sql(statement: str, *values: object) -> list[Any]:
    with contextlib.closing(psycopg2.connect(os.environ["DATABASE_URL"])) as database:
        database.autocommit = True
        cursor = database.cursor()
        cursor.execute(statement, values)
        return list(cursor) if cursor.description else []
