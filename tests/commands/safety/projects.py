"""A project whose scripts try to change it."""

import json
import os

from harness import ROOT
from machines import Case

SUITE = ["exec", "--suite", "--seeds", "1", "--workers", "1", "--no-shrink"]
# Fails unless each change succeeds.
DAMAGE = """
    #!/bin/sh -e
    rm -f dev.db
    echo more >> notes.txt
    chmod 600 notes.txt
    rm -rf data
    echo litter > litter
    """


def contents(folder):
    """The mode and the bytes of each file and folder below `folder`."""
    return {str(path.relative_to(folder)): (path.lstat().st_mode,
                                            path.read_bytes() if path.is_file() else None)
            for path in folder.rglob("*")}


class Project(Case):
    def setUp(self):
        super().setUp()
        (self.place / "tmp").mkdir()
        self.server.variables |= {"TMPDIR": str(self.place / "tmp"),
                                  "npm_config_update_notifier": "false"}
        for name in "dev.db", "notes.txt", "data/orders.csv":
            self.server.write(name, "orders\n")
        self.script("damage.sh", DAMAGE)

    def script(self, name, text):
        self.server.write(name, text.lstrip("\n"))
        os.chmod(self.server.folder / name, 0o755)

    def add_npm(self, test, **scripts):
        """`test` is the body of a.test.js's only test."""
        self.tool("npm")
        self.server.write("a.test.js", 'const fs = require("fs");\n'
                          f'require("node:test")("a", () => {{ {test} }});\n')
        scripts = {"test": "node --test a.test.js"} | scripts
        self.server.write("package.json", json.dumps({"scripts": scripts}))

    def add_node(self, handler, more=""):
        """echo.textproto: a node on the Python library, which runs `handler` for each request."""
        self.server.copy(ROOT / "nodes/python/seedbed.py")
        self.server.write("echo.py", f"""
            import os
            from seedbed import Node
            node, seen = Node(), []

            @node.on("echo")
            def echo(request):
                seen.append(request["echo"])
                {handler}
                return {{"echo": seen[-1]}}

            node.run()
            """)
        self.server.write("echo.textproto", f"""
            protocol: "maelstrom" command: "python3 -S echo.py" servers: 1 clients: 1
            workload {{ kind: "echo" operations: 6 }}
            {more}
            """)

    def assert_unchanged(self, before):
        self.assertEqual(contents(self.server.folder), before)
