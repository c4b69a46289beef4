"""Example requests to a service that keeps its state in memory or in SQLite."""

import json
import pathlib
import shutil
import subprocess
import unittest

from compose_harness import ComposeTest
from harness import FOUND, PASS, full, quick, slow

PROGRAMS = pathlib.Path(__file__).resolve().parents[1] / "servers/programs/stock"
PYTHON = "/usr/bin/python3 -S stock.py"


class Stock(ComposeTest):
    def setUp(self):
        super().setUp()
        shutil.copytree(PROGRAMS, self.folder, dirs_exist_ok=True)
        self.write("requests.http", "POST http://shop:8000/buy\n###\nGET http://shop:8000/stock\n")

    def hunt(self, code, command):
        """Returns the report, on one line."""
        self.write("compose.yaml", json.dumps({
            "services": {"shop": {"x-seedbed": {"command": command}, "expose": [8000]}},
            "x-seedbed": {"requests": "requests.http"}}))
        return self.one_line(code, "hunt", "compose.yaml", "--workers", "1",
                             "--store", "none", "--fail-fast")


@slow
class Python(Stock):
    @quick
    def test_a_check_without_a_lock_is_found_and_replays(self):
        self.assertRegex(self.hunt(FOUND, f"{PYTHON} unlocked"), r"in buy_unlocked at stock.py:\d+")
        (reproducer,) = self.folder.rglob("*.repro")
        self.assertIn("buy_unlocked", self.seedbed(FOUND, "replay", str(reproducer)))

    def test_a_lock_that_is_released_before_the_act_is_found(self):
        self.assertIn("in buy_relocked at stock.py:", self.hunt(FOUND, f"{PYTHON} relocked"))

    def test_a_lock_around_the_check_and_the_act_passes(self):
        self.hunt(PASS, f"{PYTHON} locked")


@full
class Sqlite(Stock):
    def test_statements_outside_of_a_transaction_are_found(self):
        self.assertIn("in buy_autocommit at stock.py:", self.hunt(FOUND, f"{PYTHON} autocommit"))

    def test_a_transaction_passes(self):
        self.hunt(PASS, f"{PYTHON} transaction")


@slow
@unittest.skipUnless(shutil.which("go"), "needs Go")
class Go(Stock):
    def test_only_a_mutex_that_is_released_before_the_act_is_found(self):
        subprocess.run(["go", "build", "-o", "stock", "stock.go"], cwd=self.folder, check=True)
        self.assertIn("in main.buyRelocked at stock.go:", self.hunt(FOUND, "./stock relocked"))
        self.hunt(PASS, "./stock locked")
