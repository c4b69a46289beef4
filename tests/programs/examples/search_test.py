"""What the search among example requests finds, and what it lets pass."""

import json
import pathlib
import shutil

from compose_harness import ComposeTest
from harness import FOUND, PASS, PYTHON, full, require_postgres, slow

HERE = pathlib.Path(__file__).parent
# The id is that of another installation, as in a README.
VISIT = """
curl localhost:8000/users --json '{"name": "ann", "password": "hunter22"}'
curl localhost:8000/login --json '{"name": "ann", "password": "hunter22"}'
curl localhost:8000/shows --json '{"seats": 3}'
curl -X POST localhost:8000/shows/1b9d6bcd-bbfd-4b2d-9b5d-ab8dfbbd4bed/seats
curl localhost:8000/shows/1b9d6bcd-bbfd-4b2d-9b5d-ab8dfbbd4bed
"""


class Search(ComposeTest):
    def hunt(self, code, *words):
        report = self.seedbed(code, "hunt", "compose.yaml", "--store", "none", *words)
        return report if "--json" in words else " ".join(report.split())

    def findings(self):
        return [failure["message"] for failure in self.hunt(FOUND, "--json")["failures"]]


@full
class Theatre(Search):
    def declare(self, bug="", **more):
        shutil.copy(HERE / "theatre.py", self.folder)
        self.write("visit.sh", VISIT)
        self.write("compose.yaml", json.dumps({
            "services": {
                "store": {"x-seedbed": {"command": f"{PYTHON} theatre.py store"}, "expose": [7000]},
                "web": {"x-seedbed": {"command": f"{PYTHON} theatre.py"}, "ports": ["8000:8000"],
                        "environment": {"BUG": bug}, "depends_on": ["store"]}},
            "x-seedbed": {"requests": "visit.sh", "expect": {"gap": "unnoticed_effect:POST /users"},
                          "hosts": {"pay.example": {"replies": {"POST /charges": "{}"}}}} | more}))

    def test_times_and_random_values_are_masked(self):
        self.declare()
        report = self.hunt(PASS, "--details")
        self.assertIn("followed $.id of POST /shows", report)
        self.assertRegex(report, r"masked .*\[\]\.since.*seats\.receipt")
        self.assertNotRegex(report, r"\[\]\.name|never succeeded|snapshot")

    def test_further_users_log_in_until_the_last_seat_is_reached(self):
        self.declare("overbooks")
        report = self.hunt(FOUND, "--fail-fast")
        self.assertIn("two requests POST /shows/{show}/seats overlapped", report)
        self.assertRegex(report, "got status 201 instead of 409")
        self.assertRegex(report, r"A is held here.* B: POST /shows/.* B gets 201.* A gets 201")

    def test_a_stand_in_shows_a_double_charge_which_one_line_accepts(self):
        self.declare("charges twice")
        report = self.hunt(FOUND)
        self.assertIn("1 finding", report)
        self.assertIn("cut short by a lost connection, pay_example POST /charges has a further "
                      'accepted request with user = "ann"', report)
        self.assertIn("accept: ['pay_example POST /charges']", report)
        self.declare("charges twice", accept="pay_example POST /charges")
        self.assertRegex(self.hunt(PASS), "accepted .*pay_example POST /charges")


@slow
class Stock(Search):
    def test_a_service_without_any_read_is_tested(self):
        shutil.copy(HERE / "stock.py", self.folder)
        self.write("take.sh", "curl localhost:8000/take -d '{\"amount\": 0}'\n"
                              "curl localhost:8000/take -d '{\"amount\": 5}'\n")
        self.write("compose.yaml", json.dumps({
            "services": {"api": {"x-seedbed": {"command": f"{PYTHON} stock.py"}, "expose": [8000],
                                 "environment": {"MODE": "limit"}}},
            "x-seedbed": {"requests": "take.sh"}}))
        self.assertRegex(self.hunt(PASS), r"tried \d+ overlaps of [1-9]")


@full
class Shop(Search):
    def setUp(self):
        super().setUp()
        require_postgres()
        self.require_redis()
        shutil.copytree(HERE / "shop", self.folder, dirs_exist_ok=True)

    def keep_requests(self, count):
        requests = (self.folder / "requests.http").read_text().split("###")
        self.write("requests.http", "###".join(requests[:count]))

    def test_the_last_item_is_sold_twice_until_the_stock_is_locked(self):
        self.keep_requests(3)
        report = self.hunt(FOUND, "--record", "seedbed_reproducers")
        self.assertIn("db.products has stock = -1 instead of 0", report)
        self.assertRegex(report, r"A: SELECT stock .* A is held .* B: SELECT stock .* B: COMMIT .*"
                                 r" A: UPDATE products")
        self.write(".env", "FIXED=1\n")
        self.assertIn("stays fixed", self.seedbed(PASS, "regress"))
        self.hunt(PASS)

    def test_all_seven_bugs_are_found_and_nothing_else(self):
        findings = self.findings()
        for finding, wrong in zip(findings, [
                "db.products has stock = -1", "db.orders has rebate = 10", "db.tickets has",
                "/hooks/checked overlapped, db.accounts has credits = 10",
                "/hooks/marked was cut short", "overtaken by background work, db.jobs has done",
                "worker never sent db `UPDATE jobs"], strict=True):
            self.assertIn(wrong, finding)

    def test_all_features_pass_when_they_are_fixed(self):
        self.write(".env", "FIXED=1\n")
        self.assertIn("dropped effect of 10 of 10", self.hunt(PASS))
