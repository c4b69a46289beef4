"""An HTTP service that keeps lists of values in a log. Its arguments switch features and bugs on.

POST /LIST adds a value, GET /LIST returns a summary and a page of items, and GET /LIST/ID one item.
"""

import contextlib
import json
import os
import socketserver
import sys
import threading
import time
from urllib.parse import parse_qsl

PAGE = 3 if "pages" in sys.argv else 1000
TOKEN = os.urandom(4).hex()  # each restart ends all sessions
log = open("/data/log", "a+", buffering=1, errors="replace")
os.fsync(log)
os.fsync(os.open("/data", os.O_RDONLY))
log.seek(0)
rows = []
for line in log:
    with contextlib.suppress(ValueError):
        rows.append(json.loads(line))
lock = threading.Lock()


def add(name, fields):
    same = [row for row in rows if row["request"] == fields["request"]]
    if same and "no_unique_key" not in sys.argv:
        return same[0]
    rows.append({**fields, "id": len(rows), "list": name, "time": time.time()})
    log.write(f"\n{json.dumps(rows[-1])}\n")
    if "early_answer" not in sys.argv or len(rows) != 9:
        os.fsync(log)
    return rows[-1]


def handle(method, target, headers, body):
    path, _, query = target.partition("?")
    name, *item = path[1:].split("/")
    is_json = "json" in headers.get("Content-Type", "")
    fields = json.loads(body) if is_json else dict(parse_qsl(body))
    if name == "login":
        return (200, {"token": TOKEN}) if fields == {"password": "a b'c"} else (401, "wrong")
    if "login" in sys.argv and (headers.get("Cookie"), headers.get("Token")) != ("s=1", TOKEN):
        return 401, "log in first"
    if method == "POST":
        return (201, add(name, fields)) if "request" in fields else (422, "no request id")
    if "private" in sys.argv and "Cookie" not in headers:
        return 404, None
    delay = 25 if "late" in sys.argv else 0
    own = [row for row in rows[::-1] if row["list"] == name and row["time"] + delay <= time.time()]
    if item:
        return next(((200, row) for row in own if [str(row["id"])] == item), (404, None))
    asked = dict(parse_qsl(query))
    begin = int(asked.get("from", 0)) + PAGE * (int(asked.get("page", 1)) - 1)
    end = begin + PAGE if begin + PAGE < len(own) else None
    return 200, {"items": own[begin:end], "cursor": end,
                 "next": end and f"http://x/{name}?from={end}"}


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        with contextlib.suppress(OSError, ValueError):
            method, target, _ = self.rfile.readline().decode().split()
            headers = dict(line.decode().strip().split(": ", 1)
                           for line in iter(self.rfile.readline, b"\r\n"))
            body = self.rfile.read(int(headers.get("Content-Length", 0))).decode()
            with lock:
                status, result = handle(method, target, headers, body)
                text = json.dumps(result)
                if "access_log" in sys.argv:
                    with open("/data/access", "a") as file:
                        print(target, body, file=file)
                self.wfile.write(f"HTTP/1.0 {status} -\r\nSet-Cookie: s=1; Path=/\r\n"
                                 f"Content-Length: {len(text)}\r\n\r\n{text}".encode())
                os.fsync(log)


socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer((sys.argv[1], 8000), Handler).serve_forever()
