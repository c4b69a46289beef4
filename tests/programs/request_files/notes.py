"""Notes that can be liked. BUG loses a like, and LOGIN demands a token."""

import contextlib
import json
import os
import threading
import time
import uuid
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

TOKEN = uuid.uuid4().hex
likes = {}
lock = contextlib.nullcontext() if os.environ.get("BUG") else threading.Lock()


class Api(BaseHTTPRequestHandler):
    def do_GET(self):
        note = self.path.removeprefix("/notes/")
        self.reply(200 if note in likes else 404, {"likes": likes.get(note)})

    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"] or 0))
        note = self.path.split("/")[-1]
        if note == "login":
            self.reply(200, {"token": TOKEN}, {"Set-Cookie": f"session={uuid.uuid4().hex}"})
        elif os.environ.get("LOGIN") and self.headers["Authorization"] != f"Bearer {TOKEN}":
            self.reply(401, {})
        elif self.path.startswith("/moved/"):
            self.reply(307, {}, {"Location": f"/notes/{note}"})
        elif note == "notes":
            likes[note := str(uuid.uuid4())] = 0
            self.reply(200, {"id": note})
        elif note in likes:
            with lock:
                known = likes[note]
                time.sleep(0.01)
                likes[note] = known + 1
            self.reply(200, {})
        else:
            self.reply(404, {})

    def reply(self, status, body, headers=None):
        self.send_response(status)
        for name, value in (headers or {}).items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())


ThreadingHTTPServer(("", 8000), Api).serve_forever()
