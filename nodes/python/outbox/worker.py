"""Ships each order, and tells its customer. A job stays in `taken` until it is done."""

import json
from urllib.request import urlopen

import redis
from database import sql

queue = redis.Redis("queue", decode_responses=True)
while True:
    if order := queue.lindex("taken", 0) or queue.blmove("orders", "taken", 30, "RIGHT", "LEFT"):
        sql("INSERT INTO shipments VALUES (%s) ON CONFLICT DO NOTHING", order)
        urlopen("http://mail.example/send", json.dumps({"text": "shipped"}).encode(), 5).close()
        queue.delete("taken")
