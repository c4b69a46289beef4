"""A web server that keeps a set in memory. POST /ITEM adds an item, and GET / lists them."""

import json
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

items: set[str] = set()


class Handler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        items.add(self.path.removeprefix("/"))
        self.answer(None)

    def do_GET(self) -> None:
        self.answer(sorted(items))

    def answer(self, value: list[str] | None) -> None:
        body = json.dumps(value).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


ThreadingHTTPServer(("", 8000), Handler).serve_forever()
