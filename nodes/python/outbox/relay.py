"""Moves the events of the outbox to the queue. After an error, Compose starts it again."""

import time

import redis
from database import sql

queue = redis.Redis("queue")
while True:
    for (order,) in sql("SELECT order_id FROM outbox"):
        sql("DELETE FROM outbox WHERE order_id = %s", order)
        queue.lpush("orders", order)
    time.sleep(2)
