"""POST /orders stores an order together with its event, and GET /orders lists the orders."""

import json
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from database import sql

ORDER = """WITH new AS (INSERT INTO orders (item) VALUES (%s) RETURNING id)
INSERT INTO outbox SELECT id FROM new"""
LIST = "SELECT item, order_id IS NOT NULL FROM orders LEFT JOIN shipments ON order_id = id"


class Orders(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        sql(ORDER, json.loads(self.rfile.read(int(self.headers["Content-Length"])))["item"])
        self.answer(201, {})

    def do_GET(self) -> None:
        self.answer(200, [{"item": item, "shipped": shipped} for item, shipped in sql(LIST)])

    def answer(self, status: int, reply: object) -> None:
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps(reply).encode())


ThreadingHTTPServer(("", 8000), Orders).serve_forever()
