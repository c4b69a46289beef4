"""POST /X remembers X in a synced file, and GET / lists the items. Variables plant mistakes."""

import gzip
import json
import os
import pathlib
import time
from http.server import BaseHTTPRequestHandler, HTTPServer

ITEMS = pathlib.Path("/data/items")
ITEMS.touch()
os.sync()


class Store(BaseHTTPRequestHandler):
    def do_POST(self):
        item = self.path[1:]
        copies = {os.environ.get("TWICE"): 2, os.environ.get("DROP"): 0}.get(item, 1)
        with ITEMS.open("a") as file:
            file.write(f"{item}\n" * copies)
            file.flush()
            os.fsync(file.fileno())
        self.answer(None)

    def do_GET(self):
        items = ITEMS.read_text().split()
        is_late = time.time() - ITEMS.stat().st_mtime < float(os.environ.get("LAST_LATE_S", "0"))
        self.answer(items[:-1] if is_late else items)

    def answer(self, value):
        body = json.dumps(value).encode()
        self.send_response(200)
        if "gzip" in self.headers.get("Accept-Encoding", ""):
            self.send_header("Content-Encoding", "gzip")
            body = gzip.compress(body)
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


HTTPServer(("", 8000), Store).serve_forever()
