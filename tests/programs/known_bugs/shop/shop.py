"""A small shop: Flask, PostgreSQL, Redis and RQ. It knows nothing of Seedbed.

SHOP_BUG switches on one bug: double_charge, lost_job, stale_cache or stuck_worker.
"""

import contextlib
import logging
import os
import socket
import time

import psycopg2
import redis
from flask import Flask, request
from rq import Queue

BUG = os.environ.get("SHOP_BUG", "")
logging.basicConfig(level=logging.INFO, format="%(levelname)s %(message)s")
log = logging.getLogger("shop")
app = Flask(__name__)
cache = redis.Redis.from_url(os.environ["REDIS_URL"], socket_timeout=1, socket_connect_timeout=1)
queue = Queue(connection=cache)
idle = []


@contextlib.contextmanager
def transaction():
    try:
        connection = idle.pop()
    except IndexError:
        connection = psycopg2.connect(
            os.environ["DATABASE_URL"], connect_timeout=2, tcp_user_timeout=2000
        )
    try:
        with connection, connection.cursor() as sql:
            yield sql
    except BaseException:
        connection.close()
        raise
    idle.append(connection)


@app.get("/health")
def health():
    with transaction() as sql:
        sql.execute("SELECT 1")
    return {"redis": cache.ping()}


@app.post("/orders")
def order():
    key = request.headers["Idempotency-Key"]
    seen = BUG == "double_charge" and cache.exists(f"seen:{key}")
    with transaction() as sql:
        sql.execute("INSERT INTO orders (key) VALUES (%s) ON CONFLICT DO NOTHING", [key])
        new = not seen if BUG == "double_charge" else sql.rowcount == 1
        if new:
            sql.execute("INSERT INTO charges VALUES (%s, %s)", [key, request.json["cents"]])
    if new:
        log.info("charged %s", key)
        queue.enqueue("shop.ship", key)
    if BUG == "double_charge":
        cache.set(f"seen:{key}", 1)
    return {"key": key}, 201 if new else 200


@app.get("/orders")
def orders():
    with transaction() as sql:
        sql.execute(
            "SELECT key, shipped, (SELECT count(*) FROM charges c WHERE c.key = o.key) "
            "FROM orders o"
        )
        return {key: {"shipped": shipped, "charges": charges} for key, shipped, charges in sql}


@app.put("/price")
def set_price():
    with transaction() as sql:
        sql.execute("UPDATE product SET price = %s, version = version + 1", [request.json["price"]])
    if BUG == "stale_cache":
        cache.delete("price")
    return {}


@app.get("/price")
def price():
    name = "price"
    if BUG != "stale_cache":
        with transaction() as sql:
            sql.execute("SELECT version FROM product")
            name = f"price:{sql.fetchone()[0]}"
    if (found := cache.get(name)) is not None:
        return {"price": int(found)}
    with transaction() as sql:
        sql.execute("SELECT price, version FROM product")
        value, version = sql.fetchone()
    cache.set("price" if BUG == "stale_cache" else f"price:{version}", value, ex=300)
    return {"price": value}


def ship(key):
    with transaction() as sql:
        sql.execute("UPDATE orders SET shipped = true WHERE key = %s", [key])


def sweep():
    """Enqueues the orders whose job was lost."""
    while True:
        time.sleep(3)
        try:
            with transaction() as sql:
                sql.execute(
                    "SELECT key FROM orders WHERE NOT shipped AND placed < now() - interval '2 s'"
                )
                late = sql.fetchall()
            for (key,) in late:
                queue.enqueue("shop.ship", key)
        except (psycopg2.Error, redis.RedisError) as error:
            log.warning("sweep: %s", error)


if __name__ == "__main__":
    import threading

    from rq import SimpleWorker

    if BUG != "lost_job":
        threading.Thread(target=sweep, daemon=True).start()
    # The worker sends nothing while it waits for a job. Only a keep-alive tells it that Redis has
    # lost the connection in a power cut.
    probes = {socket.TCP_KEEPIDLE: 2, socket.TCP_KEEPINTVL: 1, socket.TCP_KEEPCNT: 3}
    jobs = redis.Redis.from_url(
        os.environ["REDIS_URL"],
        socket_keepalive=BUG != "stuck_worker",
        socket_keepalive_options=probes,
    )
    SimpleWorker(["default"], connection=jobs).work()
