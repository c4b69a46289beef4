"""A stock of items in memory. The argument chooses its behaviour; only `refused` has a bug."""

import json
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer

MODE, taken = sys.argv[1], 0


class Stock(BaseHTTPRequestHandler):
    def do_GET(self):
        self.reply(200, {"taken": taken, "left": 1000 - taken, "euros": taken / 100})

    def do_POST(self):
        global taken
        amount = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["amount"]
        if MODE == "limit" and taken + amount > 20:
            return self.reply(409, {"error": "sold out"})
        taken += amount
        self.reply(422 if MODE == "refused" and amount > 3 else 200, {})

    def reply(self, status, body):
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())


HTTPServer(("", 8000), Stock).serve_forever()
