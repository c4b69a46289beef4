"""The base of the tests that run shop.py."""

import json
import pathlib

from compose_harness import ComposeTest
from harness import PYTHON


class ShopTest(ComposeTest):
    def compose(self, *requests, file="a.http", environment=None, services=("api",), **settings):
        """A request is such as 'POST /buy', or a whole line. A body may follow a line break."""
        self.copy(pathlib.Path(__file__).with_name("shop.py"))
        lines = [line.replace(" /", " http://api:8000/", 1).replace("\n", "\n\n")
                 for line in requests]
        self.write(file, ("\n###\n" if file.endswith(".http") else "\n").join(lines) + "\n")
        service = {"command": f"{PYTHON} shop.py", "expose": [8000], "restart": "unless-stopped",
                   "environment": environment or {}}
        hosts = {"prices.example": {"replies": {"/today": "{}"}}}
        self.write("compose.yaml", json.dumps({
            "services": dict.fromkeys(services, service),
            "x-seedbed": ({"requests": file, "hosts": hosts} if requests else {}) | settings}))

    def hunt(self, code, *words):
        """Returns the report on one line, or with --json the object."""
        command = "hunt compose.yaml --seeds 1 --workers 1 --store none --no-shrink --fail-fast"
        return (self.seedbed if "--json" in words else self.one_line)(code, command, *words)
