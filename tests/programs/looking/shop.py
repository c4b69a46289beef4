"""A small service on SQLite. Each route has one habit of real applications, or one bug.

Most writes ask a stand-in for prices. That gives them a point, so the search needs no stalls.
"""

import json
import os
import sqlite3
import threading
import time
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

busy = []
lock = threading.Lock()


def sql(text, *values):
    database = sqlite3.connect("/data/shop.db", timeout=30, isolation_level=None)
    try:
        return database.execute(text, values).fetchall()
    finally:
        database.close()


def ask_prices():
    urllib.request.urlopen("http://prices.example/today", timeout=5).close()


def lose_update(table):
    [[left]] = sql(f"SELECT count FROM {table} WHERE id = 1")
    ask_prices()
    sql(f"UPDATE {table} SET count = ? WHERE id = 1", left - 1)


def fail_on_overlap(fail):
    if busy:
        fail()
    busy.append(1)
    try:
        ask_prices()
    finally:
        busy.pop()
    sql("INSERT INTO hits VALUES (1)")


class Shop(BaseHTTPRequestHandler):
    def reply(self, status, body=None, **headers):
        data = json.dumps(body or {}).encode()
        self.send_response(status)
        for name, value in {"Content-Length": len(data), **headers}.items():
            self.send_header(name.replace("_", "-"), str(value))
        self.end_headers()
        self.wfile.write(data)

    def do_GET(self):
        if self.path == "/count":
            return self.reply(200, {"count": int(sql("SELECT total(n) FROM hits")[0][0])})
        if self.path == "/stock":
            return self.reply(200, {"left": sql("SELECT count FROM stock WHERE id = 1")[0][0]})
        if self.path == "/notes":
            return self.reply(200, {"page": [n for [n] in sql("SELECT text FROM texts LIMIT 5")]})
        if self.path == "/export":
            return self.reply(200, {"count": len(sql("SELECT * FROM hits")), "text": "x" * 600_000})
        if self.path == "/never":
            time.sleep(10**6)
        if self.path != "/events":
            return self.reply(200)
        self.send_response(200)
        self.end_headers()
        try:
            while True:
                self.wfile.write(b": keep alive\n\n")
                time.sleep(25)
        except OSError:
            return None

    def do_POST(self):
        text = self.rfile.read(int(self.headers["Content-Length"])).decode()
        route = getattr(self, "post_" + self.path.strip("/"))
        if (status := route(text)) is not None:
            self.reply(status)

    def post_count(self, text):
        ask_prices()
        sql("INSERT INTO hits VALUES (1)")
        return 201

    def post_add(self, text):
        sql("INSERT INTO hits VALUES (?)", int(text) * int(os.environ["FACTOR"]))
        return 201

    def post_note(self, text):
        sql("INSERT INTO texts VALUES (?)", text)
        return 201

    def post_buy(self, text):
        lose_update(text or "stock")
        return 201

    def post_epoch(self, text):
        lose_update("notes_tags")
        return 201

    def post_moved(self, text):
        self.reply(307, Location="http://localhost/buy")

    def post_form(self, text):
        self.post_count(text)
        self.reply(303, Location="/count")

    def post_guarded(self, text):
        self.reply(302, Location="/login")

    def post_private(self, text):
        return 401

    def post_login(self, text):
        self.reply(200, Set_Cookie=f"session={self.headers['Host']}")

    def post_order(self, text):
        return self.post_count(text) if self.headers["Cookie"] == "session=api:8000" else 401

    def post_search(self, text):
        ask_prices()
        self.reply(200, {"found": sql("SELECT count(*) FROM stock")[0][0]})

    def post_file(self, text):
        ask_prices()
        with lock, open("/tmp/cart.txt", "a") as file:
            file.write("item\n")
        return 200

    def post_crash(self, text):
        fail_on_overlap(lambda: os._exit(2))
        return 201

    def post_thread(self, text):
        fail_on_overlap(threading.Thread(target=lambda: {}["job"]).start)
        return 201

    def post_log(self, text):
        print(json.dumps({"request": "é" * 1200, "level": text}, ensure_ascii=False), flush=True)
        return 200

    def log_message(self, *_):
        pass


sql("CREATE VIRTUAL TABLE IF NOT EXISTS notes USING fts5 (text)")
sql("CREATE TABLE IF NOT EXISTS hits (n)")
sql("CREATE TABLE IF NOT EXISTS texts (text)")
for name in "stock", "notes_tags":
    sql(f"CREATE TABLE IF NOT EXISTS {name} (id INTEGER PRIMARY KEY, count)")
    sql("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ?) "
        f"INSERT OR IGNORE INTO {name} SELECT i, 1000 FROM n", int(os.environ.get("ROWS", "1")))
ThreadingHTTPServer(("", 8000), Shop).serve_forever()
