"""orders.py api|relay|worker|counter|nightly: an outbox in Redis, with the mistakes in BUG."""

import json
import os
import socket
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.request import urlopen

BUG = os.environ["BUG"].split()
ORDER = """if redis.call('SADD', 'keys', ARGV[1]) == 1 or ARGV[2] == 'again' then
             redis.call('LPUSH', 'outbox', redis.call('INCR', 'orders')) end"""
SHIP = """if redis.call('SADD', 'seen', ARGV[1]) == 1 or ARGV[2] == 'again' then
            redis.call('INCR', 'parcels') end"""
cache = {}
pool = threading.Semaphore(3)


def redis(*words):
    with socket.create_connection(("db", 6379), 5) as link, link.makefile("rb") as reply:
        link.sendall(f"*{len(words)}\r\n".encode()
                     + "".join(f"${len(word)}\r\n{word}\r\n" for word in words).encode())
        line = reply.readline().decode().strip()
        if not line:
            raise OSError("no reply")
        return reply.readline().decode().strip() if line[0] == "$" and line != "$-1" else None


class Api(BaseHTTPRequestHandler):
    def do_GET(self):
        if "stale_replica" not in BUG or not cache:
            cache.update({key: int(redis("GET", key) or 0) for key in ("orders", "parcels")})
        self.reply(200, cache | {"host": socket.gethostname()})

    def do_POST(self):
        key = self.headers["Idempotency-Key"] or self.path
        redis("EVAL", ORDER, "0", key, "again" if "orders_twice" in BUG else "once")
        if "pool" in BUG:
            self.use_two_connections()
        cache.clear()
        self.reply(202, {})

    def use_two_connections(self):
        with pool, socket.create_connection(("db", 6379)) as link:
            link.sendall(b"WATCH orders\r\n")
            link.recv(99)
            with pool if "nested" in BUG else threading.Lock():
                redis("GET", "orders")
            link.sendall(b"UNWATCH\r\n")
            link.recv(99)

    def reply(self, status, body):
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())


def relay():
    if event := redis("LINDEX", "outbox", "-1"):
        if "relay_loses" in BUG:
            redis("LREM", "outbox", "0", event)
        redis("LPUSH", "jobs", event)
        redis("LREM", "outbox", "0", event)


def worker():
    if job := redis("LINDEX", "jobs", "-1"):
        time.sleep(1 if "slow" in BUG else 0)
        redis("EVAL", SHIP, "0", job, "again" if "ships_twice" in BUG else "once")
        if "mails" in BUG:
            urlopen("http://mail.example/send", b'{"text": "shipped"}', 5).close()
        redis("LREM", "jobs", "-1", job)


def counter():
    if job := redis("RPOPLPUSH", "outbox", "done"):
        parcels = int(redis("GET", "parcels") or 0)
        redis("SET", "parcels", str(parcels + 1))
        redis("LREM", "done", "0", job)


def nightly():
    time.sleep(86400 - (time.time() - 3 * 3600) % 86400)
    if job := redis("LINDEX", "outbox", "-1"):
        redis("EVAL", SHIP, "0", job, "again" if "ships_twice" in BUG else "once")
        redis("LREM", "outbox", "0", job)


if sys.argv[1] == "api":
    ThreadingHTTPServer(("", 8000), Api).serve_forever()
if "staggered" in BUG:
    time.sleep(int(socket.gethostbyname(socket.gethostname()).split(".")[-1]) * 0.4)
while True:
    time.sleep(1)
    try:
        globals()[sys.argv[1]]()
    except OSError as error:
        print(error, flush=True)
