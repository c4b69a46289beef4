"""What `pack` takes, and secrets that are short, arguments or paths. All of them are made up."""

import subprocess
import tarfile

from harness import FOUND, PASS, REFUSED, slow
from machines import EXEC, Case

RECORD = [*EXEC, "--seeds", "1", "--record", "a.repro"]


@slow
class Packing(Case):
    def record(self, script, **variables):
        self.server.seedbed(FOUND, *RECORD, "sh", "-c", f"{script}; exit 1", **variables)

    def packed(self):
        with tarfile.open(self.server.folder / "a.bundle") as bundle:
            members = {one.name: bundle.extractfile(one).read() for one in bundle if one.isfile()}
        layer = subprocess.check_output([self.tool("zstd"), "-dc"],
                                        input=members.pop("layer.tar.zst"))
        return b"".join([layer, *members.values()])

    def test_only_harmless_and_named_variables_are_taken(self):
        variables = {"ALERT_WEBHOOK": "https://hooks.example/T01/madeup0hook", "REGION": "north-7"}
        self.record("true", **variables)
        self.server.seedbed(PASS, "pack", "a.repro", **variables)
        for value in b"madeup0hook", b"north-7":
            self.assertNotIn(value, self.packed())
        self.server.seedbed(PASS, "pack", "a.repro", "--allow", "REGION", **variables)
        self.assertIn(b"north-7", self.packed())
        self.assertNotIn(b"madeup0hook", self.packed())

    def test_a_secret_stops_the_bundle_until_it_is_allowed(self):
        self.server.write("settings.yaml", "db_password: Madeup-pass-4711\n")
        self.record("cat settings.yaml > /dev/null")
        self.assertRegex(self.server.seedbed(REFUSED, "pack", "a.repro").text,
                         "--allow.*settings.yaml")
        self.assertFalse((self.server.folder / "a.bundle").exists())
        self.server.seedbed(PASS, "pack", "a.repro", "--allow", "settings.yaml")
        self.assertIn(b"Madeup-pass-4711", self.packed())

    def test_a_short_secret_stops_the_bundle_unless_git_tracks_its_file(self):
        self.server.variables["DB_PASSWORD"] = "q7Zk"
        self.server.write("logins.txt", "bob q7Zk\n")
        self.record("cat logins.txt")
        self.assertIn("logins.txt (DB_PASSWORD)",
                      self.server.seedbed(REFUSED, "pack", "a.repro").text)
        self.server.run(0, "sh", "-c", "git init -q && git add logins.txt")
        self.server.seedbed(PASS, "pack", "a.repro")

    def test_an_owners_file_outside_of_the_project_is_left_out_and_named(self):
        for name, text in ("../keys/billing", "madeup-9f31c07ab2"), ("mine", "of the project"):
            self.server.write(name, text)
            (self.server.folder / name).chmod(0o600)
        self.record("cat ../keys/billing mine > /dev/null 2>&1")
        self.assertIn("keys/billing", self.server.seedbed(PASS, "pack", "a.repro").text)
        self.assertNotIn(b"madeup-9f31c07ab2", self.packed())
        self.assertIn(b"of the project", self.packed())


@slow
class Values(Case):
    def test_a_password_among_the_arguments_is_a_reference(self):
        for password, words in [("Madeup-pass-4711", ["--password=Madeup-pass-4711"]),
                                ("9f31c07abcde52", ["--key", "9f31c07abcde52"]),
                                ("q7ZkP2mW9xLr4Tn8Bv3Yc6Hd", ["q7ZkP2mW9xLr4Tn8Bv3Yc6Hd"]),
                                ("plumtree", ["--password", "plumtree"]),
                                ("plumtree", ["postgres://shop:plumtree@db/shop"])]:
            with self.subTest(words):
                (self.server.folder / "a.repro").unlink(missing_ok=True)
                self.server.seedbed(FOUND, *RECORD, "sh", "-c", 'echo "$@"; exit 1', "sh", *words)
                self.assertNotIn(password, self.server.read("a.repro"))
                self.assertIn("@secret:", self.server.read("a.repro"))

    def test_identifiers_and_the_words_after_switches_are_stored(self):
        self.server.seedbed(FOUND, *RECORD, "--", "false", "-run", "TestOAuth2TokenRefreshOn401",
                            "./...", "TestHttp2ServerHandlesIPv6AndTLS13", "--key", "user_id",
                            "--cache-key=build-linux-v2", "--no-password", "input.csv")
        self.assertNotIn("@secret:", self.server.read("a.repro"))

    def test_a_short_password_is_masked_as_a_whole_word(self):
        ran = self.server.seedbed(FOUND, *RECORD, "--json", "sh", "-c",
                                  'echo "no login with $DB_PASSWORD for ${DB_PASSWORD}le"; exit 1',
                                  DB_PASSWORD="dood")
        for text in ran.stdout, self.server.read("a.repro"):
            self.assertNotRegex(text, r"\bdood\b")
        self.assertIn("no login with **** for doodle", ran.stdout)

    def test_a_word_of_the_projects_public_text_is_not_masked(self):
        self.server.write("compose.yaml", """
            services:
              orchard: {image: a, command: sh -c 'echo orchard is down; exit 1',
                        environment: {DB_PASSWORD: "${DB_PASSWORD}"}}
            """)
        ran = self.server.seedbed(FOUND, "run", "compose.yaml", "--seed", "1",
                                  DB_PASSWORD="orchard")
        self.assertIn("orchard is down", ran.text)

    def test_a_normalised_path_is_a_reference(self):
        self.server.write("customers/madeup-bank-4711/rates", "")
        self.server.write("compose.yaml", """
            services:
              api: {image: a, command: sh -c 'exit 1', volumes: ["${FOLDER}:/in"]}
            """)
        self.server.variables["FOLDER"] = "./customers/madeup-bank-4711/"
        self.server.seedbed(FOUND, "run", "compose.yaml", "--seed", "1", "--record", "a.repro")
        self.assertNotIn("madeup-bank", self.server.read("a.repro"))
        self.assertIn("the same run", self.server.seedbed(FOUND, "replay", "a.repro").text)
