"""Which files an output may replace."""


from harness import FOUND, PASS, REFUSED, slow
from machines import EXEC, HUNT, Case

SCENARIO = 'protocol: "raft"\nworkload { kind: "register" operations: 5 }\n'
RUN = ["run", "a.textproto", "--seed", "1"]
SEARCH = ["hunt", "a.textproto", "--seeds", "1", "--workers", "1", "--store", "none"]
EXPORT = ["export", "a.trace", "--to"]
# Each ends with the option of an output of another kind.
WRITERS = [[*RUN, "--trace"], [*RUN, "--record"], [*RUN, "--html"], [*SEARCH, "--junit"],
           [*SEARCH, "--html"], [*SEARCH, "--sarif"],
           *([*EXPORT, form, "--out"]
             for form in ("jepsen-edn", "seedbed", "perfetto", "shiviz", "mermaid"))]


class Outputs(Case):
    def setUp(self):
        super().setUp()
        self.server.write("a.textproto", SCENARIO)

    def test_an_input_is_not_replaced(self):
        self.server.write("test.sh", "exit 1\n")
        (self.server.folder / "link").symlink_to("a.textproto")
        self.server.seedbed(REFUSED, *EXEC, "--seeds", "1", "--record", "test.sh", "sh", "test.sh")
        for path in "a.textproto", "../shop/a.textproto", "link":
            self.assertIn(path, self.server.seedbed(REFUSED, *RUN, "--trace", path).text)
        self.assertEqual((self.server.read("test.sh"), self.server.read("a.textproto")),
                         ("exit 1\n", SCENARIO))

    def test_an_input_of_the_same_kind_is_not_replaced(self):
        self.server.seedbed(PASS, *RUN, "--trace", "a.trace")
        self.server.seedbed(PASS, *EXPORT, "jepsen-edn", "--out", "a.edn")
        self.server.seedbed(REFUSED, "export", "a.edn", "--to", "jepsen-edn", "--out", "a.edn")

    @slow
    def test_each_kind_replaces_only_its_own(self):
        self.server.seedbed(PASS, *RUN, "--trace", "a.trace")
        out = self.server.folder / "out"
        other = b"Dear reader,\n"
        for words in WRITERS:
            with self.subTest(words):
                out.write_bytes(other)
                self.server.seedbed(REFUSED, *words, out)
                self.assertEqual(out.read_bytes(), other)
                out.write_bytes(b"")
                for _ in range(2):
                    self.server.seedbed(PASS, *words, out)
                other = out.read_bytes()

    def test_a_reproducer_of_another_failure_stays(self):
        self.server.write("b.textproto", """
            protocol: "servers"
            role { name: "db" command: "sh a.sh" }
            options { check_health: true }
            """)
        for script, files in [("echo index is damaged; exit 1", 1), ("echo no column; exit 3", 2),
                              ("echo no column; exit 3", 2), ("echo disk is full; exit 3", 3)]:
            self.server.write("a.sh", script)
            self.server.seedbed(FOUND, *HUNT, "b.textproto", "--seeds", "1", "--record", "kept")
            self.assertEqual(len(list(self.server.folder.glob("kept/*.repro"))), files, script)
