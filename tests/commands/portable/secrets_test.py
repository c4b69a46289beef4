"""No secret gets into a file that is published or committed."""

import base64
import gzip
import re
import sqlite3
import urllib.parse

from harness import FOUND, PASS, REFUSED, ROOT, SEEDBED, full, quick, slow
from machines import EXEC, HUNT, Case

PLANTED = {
    "DB_PASSWORD": "Tr0ub4dor&3/horse",
    "API_KEY": "planted_51Hq8ZbLw0",
    "LICENCE": "n4m3d-by-us3r",
    "TLS_PASSPHRASE": "k3pt+f0r/the=file",
    "DEPLOY_TOKEN": "shell_9fKq27LmZx01",
}
IN_SHELL = {"DEPLOY_TOKEN": PLANTED["DEPLOY_TOKEN"]}
COMPOSE = """
    services:
      app:
        image: busybox
        env_file: .env
        environment: {DATABASE_URL: "postgres://shop:${DB_PASSWORD}@db/shop"}
        command: sh app.sh --key ${API_KEY} ${TLS_PASSPHRASE}
    x-seedbed:
      secrets: {keep: [TLS_PASSPHRASE], add: [LICENCE]}
    """
# It prints all that it was given, in three forms.
APP = """
    all="$* $DB_PASSWORD $DATABASE_URL $LICENCE $TLS_PASSPHRASE $DEPLOY_TOKEN"
    echo "$all" | base64 -w 0 >&2
    echo "$all" | sed 's/&/%26/g; s/+/%2B/g; s,/,%2F,g; s/=/%3D/g' >&2
    echo "$all" >&2
    exit 3
    """


def forms_of(secret):
    forms = {secret.encode(), urllib.parse.quote(secret, safe="").encode()}
    for shift in range(3):
        forms.add(base64.b64encode(b"." * shift + secret.encode())[4:-4])
    return forms


def contents_of(path):
    """The bytes of a file, and those that a page or a store has in another form."""
    content = path.read_bytes()
    yield content
    if path.suffix == ".html":
        (data,) = re.findall(rb"H4sI[\w+/]{200,}=*", content)
        yield gzip.decompress(base64.b64decode(data))
    if path.suffix == ".sqlite":
        database = sqlite3.connect(path)
        database.text_factory = lambda text: text.decode(errors="replace")
        yield "".join(database.iterdump()).encode()
        database.close()


def secrets_in(contents):
    return {name for content in contents for name, secret in PLANTED.items()
            if any(form in content for form in forms_of(secret))}


class SecretCase(Case):
    def setUp(self):
        super().setUp()
        self.server.write("compose.yaml", COMPOSE)
        self.server.write("app.sh", APP)
        self.server.write(".env", "".join(f"{name}='{value}'\n" for name, value in PLANTED.items()
                                          if name not in IN_SHELL))
        self.server.variables |= IN_SHELL


@slow
class Secrets(SecretCase):
    def test_a_made_up_value_has_the_shape_of_the_real_one_and_needs_no_env_file(self):
        self.server.edit("compose.yaml", "keep: [TLS_PASSPHRASE], ", "")
        hunt = self.server.seedbed(FOUND, *HUNT, "compose.yaml", "--record", "kept")
        self.assertIn("secrets in API_KEY, DB_PASSWORD, LICENCE, TLS_PASSPHRASE", hunt.text)
        (file,) = self.server.folder.glob("kept/*.repro")
        (password,) = set(re.findall(r'"DB_PASSWORD=(.*?)"', file.read_text()))
        self.assertRegex(password, r"^[A-Z][a-z]\d[a-z]{2}\d[a-z]{3}&\d/[a-z]{5}$")
        self.assertIn(f"shop:{password}@db", file.read_text())
        self.assertEqual(secrets_in(contents_of(file)), set())
        (self.server.folder / ".env").unlink()
        self.assertEqual(self.server.reproduction(FOUND, file)["outcome"], "same_run")

    def test_a_kept_secret_reaches_the_program_and_is_read_again(self):
        self.server.write("app.sh", f"""[ "$3" != '{PLANTED["TLS_PASSPHRASE"]}' ] || exit 42""")
        file = self.server.keep("compose.yaml")
        self.assertEqual(secrets_in(contents_of(self.server.folder / file)), set())
        replay = self.server.seedbed(FOUND, "replay", file, "--trace", "a.trace").text
        self.assertIn("status 42", replay)
        self.assertEqual(secrets_in(contents_of(self.server.folder / "a.trace")), set())
        (self.server.folder / ".env").unlink()
        self.assertIn("needs the real value of TLS_PASSPHRASE",
                      self.server.seedbed(REFUSED, "replay", file).text)

    @quick
    def test_exec_keeps_a_secret_argument_out(self):
        ran = self.server.seedbed(FOUND, *EXEC, "--seeds", "1", "--record", "a.repro", "--", "sh",
                                  "-c", ". ./.env; exit 1", PLANTED["DEPLOY_TOKEN"])
        text = self.server.read("a.repro")
        self.assertEqual(secrets_in([text.encode(), ran.text.encode()]), set())
        self.assertIn('project { name: ".env" }', text)
        self.assertRegex(text, '[" ]DEPLOY_TOKEN[" ]')

    def test_pack_refuses_keys_and_dot_files_unless_they_are_named(self):
        self.server.write("../home/.netrc", "machine example.org")
        self.server.write("../home/.config/tool", "colour")
        self.server.write("tls.key", "key")
        self.server.seedbed(FOUND, *EXEC, "--seeds", "1", "--record", "a.repro", "--", "sh", "-c",
                            "cat .env tls.key ~/.netrc ~/.config/tool >/dev/null; exit 1")
        refusal = self.server.seedbed(REFUSED, "pack", "a.repro").text
        self.assertFalse((self.server.folder / "a.bundle").exists())
        allowed = re.findall(r"--allow (\S+)", refusal)
        self.assertEqual({path.split("/")[-1] for path in allowed},
                         {".env", "tls.key", ".netrc", ".config"})
        report = self.server.json(PASS, "pack", "a.repro", *(f"--allow={one}" for one in allowed))
        self.assertEqual((len(report["held_secrets"]), report["made_up_secrets"]),
                         (3, ["DEPLOY_TOKEN"]))


@slow
class Origins(Case):
    def setUp(self):
        super().setUp()
        self.server.write(".env", "DBPASS=Planted1a\nLICENCE=Planted2b\nPORT=8000\n")
        self.server.write("other.env", "DBPASS=Planted3c\n")
        self.server.write("password.txt", "Planted4d\n")
        self.server.variables["HOOK"] = "https://hooks.test/Planted5e?a&b"
        self.server.write("app.sh", 'sleep 0.2; echo "$DBPASS $1"; cat /run/secrets/*; exit 3')
        self.server.write("compose.yaml", """
            services:
              app:
                command: sh app.sh "${HOOK}"
                environment: [DBPASS, PORT]
                secrets: [password, licence]
              other:
                command: sh -c 'case $$DBPASS in *c) ;; *) exit 9;; esac'
                env_file: other.env
            secrets: {password: {file: password.txt}, licence: {environment: LICENCE}}
            x-seedbed: {faults: {dose: []}}
            """)

    def stored_values(self):
        ran = self.server.seedbed(FOUND, "run", "compose.yaml", "--record", "a.repro")
        self.assertIn("status 3", ran.text)
        return set(re.findall(r"Planted..", ran.text + self.server.read("a.repro")))

    def test_only_tracked_or_public_values_are_stored_and_never_a_declared_secret(self):
        self.assertEqual(self.stored_values(), set())
        self.assertIn("PORT=8000", self.server.read("a.repro"))
        self.server.edit("compose.yaml", "{faults", "{secrets: {public: [HOOK]}, faults")
        self.assertEqual(self.stored_values(), {"Planted5e"})
        self.server.run(PASS, "sh", "-c", '"$0" init . && "$0" add -f .env', self.tool("git"))
        self.assertEqual(self.stored_values(), {"Planted1a", "Planted5e"})

    def test_a_replay_reads_the_values_again_or_names_them(self):
        self.stored_values()
        self.assertEqual(self.server.reproduction(FOUND, "a.repro")["outcome"], "same_run")
        self.assertIn("password.txt", self.server.seedbed(REFUSED, "pack", "a.repro").text)
        (held,) = self.server.json(PASS, "pack", "a.repro", "--allow=password.txt")["held_secrets"]
        self.assertIn("password.txt", held)
        (self.server.folder / "a.bundle").unlink()
        del self.server.variables["HOOK"]
        for words in ["replay", "a.repro"], ["regress", "."]:
            self.assertIn("real value of HOOK,", self.server.seedbed(REFUSED, *words).text)

    def test_a_value_that_seedbed_needs_is_printed_as_a_reference(self):
        self.server.edit("compose.yaml", "env_file: other.env", "hostname: $DBPASS")
        self.assertIn('hostname: "@secret:DBPASS@"',
                      self.server.seedbed(PASS, "compose", "compose.yaml").text)

    def test_a_program_that_fails_with_a_made_up_value_gets_the_real_one(self):
        self.server.write(".env", "SORT_KEY=created_at")
        self.server.write("app.sh", '[ "$SORT_KEY" = created_at ]')
        self.server.write("compose.yaml", "services: {a: {command: sh app.sh, env_file: .env}}")
        self.assertIn("fail with made-up values for SORT_KEY",
                      self.server.seedbed(PASS, "run", "compose.yaml").text)

    def test_names_and_shapes_catch_arguments_and_files_of_exec(self):
        self.server.write(".env", "DB_PASSWORD=Planted1a\n")
        self.server.write(".npmrc", "//registry.test/:_authToken=Planted2b\n")
        hunt = [*EXEC, "--seeds", "1", "--record", "a.repro", "--", "sh", "-c"]
        self.server.seedbed(FOUND, *hunt, "cat .env >&2; exit 1")
        self.assertNotIn("Planted", self.server.read("a.repro"))
        (self.server.folder / "a.repro").unlink()
        ran = self.server.seedbed(FOUND, *hunt, "! grep -q . .npmrc", "A_PASSWORD=Other3c", "plain",
                                  "--password=Other4d", "pg://me:Other5e@db", "--token", "Other6f")
        self.assertNotIn("Other", self.server.read("a.repro"))
        names = re.findall(r"from the variable (ARG_\w+)", ran.text)
        self.server.variables |= dict(zip(names, ["Other3c", "Other4d", "Other5e", "Other6f"],
                                          strict=True))
        self.assertIn(".npmrc (_authToken)", self.server.seedbed(REFUSED, "pack", "a.repro").text)


@slow
class PublishedFiles(SecretCase):
    def job(self, **variables):
        """Runs the job of CI, and returns what it has printed."""
        return self.server.run(FOUND, "bash", ROOT / "integrations/ci.sh", SEEDBED=SEEDBED,
                               SEEDBED_SCENARIOS="compose.yaml", **variables).text

    def published(self):
        return [path for folder in ("seedbed-results", ".seedbed-ci")
                for path in (self.server.folder / folder).rglob("*") if path.is_file()]

    def test_the_search_finds_each_form(self):
        ran = self.server.run(3, "sh", "-c", "set -a; . ./.env; sh app.sh $API_KEY")
        for line in ran.stderr.replace("--key", "\n").splitlines():
            self.assertEqual(secrets_in([line.encode()]), set(PLANTED))

    def test_no_file_of_a_job_has_a_secret(self):
        for explorer in "auto", "uniform":
            options = {"SEEDBED_ARGUMENTS": f"--seeds 3 --workers 1 --explorer {explorer}"}
            printed = self.job(**options)
            files = self.published()
            self.assertLessEqual({".repro", ".html", ".sqlite", ".xml", ".sarif", ".annotations"},
                                 {path.suffix for path in files})
            self.assertEqual({path.name: found for path in files
                              if (found := secrets_in(contents_of(path)))}, {})
            self.assertEqual(secrets_in([printed.encode()]), set())
            self.assertNotIn(".bundle", {path.suffix for path in files})

        (self.server.folder / "seedbed-results/found").rename(self.server.folder / "kept")
        self.job(SEEDBED_REGRESSIONS="kept", **options)
        for path in self.published():
            self.assertEqual(secrets_in(contents_of(path)), set(), path)

    @full
    def test_bundles_are_attached_if_asked_for_and_if_they_have_no_secret(self):
        self.server.edit("compose.yaml", "keep: [TLS_PASSPHRASE], ", "")
        options = {"SEEDBED_ARGUMENTS": "--seeds 1 --workers 1", "SEEDBED_BUNDLES": "true"}
        self.job(**options)
        (bundle,) = (path for path in self.published() if path.suffix == ".bundle")
        unpacked = self.server.run(PASS, "sh", "-c", 'tar -xOf "$0" layer.tar.zst | "$1" -d',
                                   bundle, self.tool("zstd"))
        self.assertIn("app.sh", unpacked.stdout)
        self.assertEqual(secrets_in([unpacked.stdout.encode()]), set())

        self.server.write("app.sh", f"exit 3 # {PLANTED['DEPLOY_TOKEN']}")
        self.assertIn("has no bundle", self.job(**options))
        self.assertNotIn(".bundle", {path.suffix for path in self.published()})
