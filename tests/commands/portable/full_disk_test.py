"""A full disk is named as the cause, and nothing is called written that was not."""


from harness import INCONCLUSIVE, INTERNAL_ERROR, PASS, ROOT, full
from machines import EXEC, Case, in_namespace

UNWRITTEN = INTERNAL_ERROR
CALM = ROOT / "scenarios/raft/calm.textproto"
HUNT = ["hunt", CALM, "--seeds", "2", "--workers", "1"]
SUITE = [*EXEC, "--suite", "--seeds", "1"]


@full
class FullDisk(Case):
    def setUp(self):
        super().setUp()
        self.full = self.place / "full"
        self.full.mkdir()
        self.server.prefix = in_namespace(f"""
            mount -t tmpfs -o size=4k none {self.full}
            head -c 4096 /dev/zero >{self.full}/filler
            exec "$@"
            """)

    def failing_suite(self):
        self.tool("node")
        self.server.write("a.test.js", 'require("node:test")("fails", () => { throw Error(); });')
        return ["--", "node", "--test"]

    def test_a_hunt_does_not_call_its_report_written(self):
        ran = self.server.seedbed(UNWRITTEN, *HUNT, "--store", "none",
                                  "--junit", self.full / "a.xml")
        self.assertIn("No space left on device", ran.stderr)
        self.assertIn("2 runs", ran.stdout)
        self.assertNotIn("a.xml", ran.stdout)

    def test_a_run_names_only_the_files_that_it_has_written(self):
        ran = self.server.json(UNWRITTEN, "run", CALM, "--trace", self.full / "a.trace",
                               "--html", self.full / "a.html", "--record", "a.repro")
        self.assertEqual({"trace", "page", "recorded"} & set(ran), {"recorded"})
        self.assertIn("script {", self.server.read("a.repro"))

    def test_a_replay_does_not_name_its_unwritten_page(self):
        self.server.seedbed(PASS, "run", CALM, "--trace", "a.trace", "--record", "a.repro")
        for file in "a.trace", "a.repro":
            ran = self.server.seedbed(UNWRITTEN, "replay", file, "--json",
                                      "--html", self.full / "a.html")
            self.assertIn("No space left on device", ran.stderr)
            self.assertNotIn("a.html", ran.stdout)

    def test_a_test_reports_its_finding_and_that_it_was_not_kept(self):
        ran = self.server.seedbed(UNWRITTEN, "test", ROOT / "scenarios/raft/flapping.textproto",
                                  "--mutant", "raft.b05-commit-unverified", "--seed", "2",
                                  "--workers", "1", "--no-shrink", "--reproducers", self.full)
        self.assertRegex(" ".join(ran.text.split()), "was not kept: .*No space left on device")

    def test_a_full_store_is_an_unwritten_result(self):
        ran = self.server.seedbed(UNWRITTEN, *HUNT, "--store", self.full / "a.sqlite")
        self.assertRegex(ran.stderr, "seedbed: error: .*the disk is full")

    def test_a_suite_says_that_its_reproducer_was_not_kept(self):
        ran = self.server.seedbed(UNWRITTEN, *SUITE, "--record", self.full, *self.failing_suite())
        self.assertRegex(ran.text, "The reproducer was not kept: .*No space left on device")

    def test_a_run_without_room_for_temporary_files_is_inconclusive(self):
        for words in ([*SUITE, *self.failing_suite()],
                      ["exec", "--seeds", "1", "--", "sh", "-c", "echo a >/tmp/a"]):
            ran = self.server.seedbed(INCONCLUSIVE, *words, TMPDIR=str(self.full))
            self.assertIn("no space or quota left", ran.text)
