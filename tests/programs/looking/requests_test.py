"""A search among example requests finds the bug, or says what it has not looked at."""

from harness import FOUND, INCOMPLETE, PASS, quick, slow
from shop_harness import ShopTest


@slow
class Bugs(ShopTest):
    @quick
    def test_a_lost_update_in_a_large_table_is_found(self):
        self.compose("POST /buy", "GET /stock", environment={"ROWS": 6000})
        self.assertIn("api.stock has count = 999 instead of 998", self.hunt(FOUND))

    def test_a_difference_only_in_rows_comes_last_and_does_not_end_the_search(self):
        """The name of its table also begins with that of a virtual table."""
        self.compose("POST /epoch", "POST /buy", "GET /stock")
        first, second = self.hunt(FOUND, "--json")["groups"]
        self.assertIn("POST /buy", first["message"])
        self.assertIn("api.notes_tags has count = 999", second["message"])

    def test_a_redirect_is_followed_as_the_client_would(self):
        self.compose("POST /moved", "GET /stock")
        self.assertIn("two requests POST /moved overlapped", self.hunt(FOUND))
        self.compose("curl -L -d '' /moved", "curl /stock", file="a.txt")
        self.assertIn("two requests POST /moved overlapped", self.hunt(FOUND))

    def test_a_redirect_that_the_client_would_not_follow_is_a_refusal(self):
        for file, *requests in (("a.sh", "curl -d '' /moved", "curl /stock"),
                                ("a.http", "# @no-redirect\nPOST /moved", "GET /stock")):
            self.compose(*requests, file=file)
            self.assertRegex(self.run_project(PASS), r"POST /moved \S+ got 307")


@slow
class Gaps(ShopTest):
    def gaps(self):
        details = self.hunt(INCOMPLETE, "--json")["gap_details"]
        return {(gap["kind"], gap.get("subject", "")) for gap in details}

    def test_each_part_that_was_left_out_is_a_gap_that_one_line_accepts(self):
        requests = ("POST /count", "POST /private", "POST /guarded", "POST /file", "GET /never",
                    "GET /export", "GRPC api:8000/Shop/Buy")
        self.compose(*requests)
        gaps = self.gaps()
        self.assertEqual(gaps, {
            ("never_ok", "POST /private"), ("never_ok", "GET /never"),
            ("unnoticed_effect", "POST /guarded"), ("unnoticed_effect", "POST /file"),
            ("long_reply", "GET /export"), ("unsent_request", "a.http:13")})
        self.compose(*requests, expect={"gap": [":".join(gap) for gap in gaps]})
        self.hunt(PASS)

    def test_logins_searches_forms_and_streams_are_no_gaps(self):
        self.compose("POST /login", "POST http://admin:8000/login", "POST /order", "POST /search",
                     "POST /form", "GET /events", "GET /count", services=("api", "admin"))
        report = self.hunt(PASS)
        self.assertIn("GET /events (a.http:11) is an endless stream, and was left out", report)
        self.assertNotIn("refused", report)

    def test_a_database_that_cannot_be_read_is_a_gap(self):
        self.compose("POST /count",
                     options={"examples": {"database": {"role": "api", "client": "mongosh"}}})
        self.assertIn(("unread_rows", "api"), self.gaps())

    def test_a_compose_file_without_clients_is_a_gap(self):
        self.compose()
        self.assertIn(("only_health", ""), self.gaps())
