"""A client of MariaDB: it inserts unique numbers, and a final turn reads them all."""

import pymysql
import seedbed_client as sim


def execute(statement: str, *values: int) -> list[int]:
    with pymysql.connect(
        host="mariadb", user="root", database="test", autocommit=True, ssl_disabled=True,
        connect_timeout=1, read_timeout=1, write_timeout=1,
    ) as connection:
        cursor = connection.cursor()
        cursor.execute(statement, values)
        return [row[0] for row in cursor.fetchall()]


for turn in sim.turns():
    if turn.final:
        with sim.invoke("read") as operation:
            operation.ok(execute("SELECT number FROM numbers"))
    else:
        with sim.invoke("add", turn.unique):
            execute("INSERT INTO numbers VALUES (%s)", turn.unique)
