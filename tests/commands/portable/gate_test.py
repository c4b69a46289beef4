"""Secrets that are planted in every source and every text field reach no file of any verb."""

import copy
import json
import os
import re
import subprocess
import tarfile
from pathlib import Path

from harness import FOUND, PASS, REFUSED, ROOT, full, quick, slow
from machines import EXEC, Case, in_namespace
from secrets_test import contents_of

PLANTED = re.compile(rb"planted\d{3}")
SCHEMAS = ["sim/run/scenario.proto", "sim/programs/plan/options.proto",
           "sim/programs/supervision.proto"]
# It prints all that it was given, and fails.
APP = 'echo "$@" >&2; env | grep -v PADDING | sort >&2; exit 3\n'
# It logs all that it is sent.
REFUSING_SERVER = """import http.server, sys
class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        print("refused", self.path, self.headers.items(), body, file=sys.stderr, flush=True)
        self.send_error(401)
http.server.HTTPServer(("", 8000), Handler).serve_forever()
"""
BASE = {"protocol": "servers", "command": "sh app.sh", "role": [{"name": "app"}],
        "faults": {"end_ms": 100}}
# The fields without which a message is refused. A message that is absent here is tried alone.
SIBLINGS = {
    "Role": {"name": "app"},
    "RoleFile": {"path": "file", "text": "text"},
    "Dose": {"fault": "command", "command": "true"},
    "CheckerProgram": {"command": "true"},
    "Setting": {"name": "colour", "value": "red"},
    "Exec": {"time_limit_ms": 1000, "output_limit_mib": 1},
    "Kit": {"adapter": "true"},
    "HttpOperations": {"service": "app:80", "model": "set", "write": "POST /{value}",
                       "read": "GET /", "idempotent": True},
    "LostWrites": {"fault": ["crash"], "before_ms": 1, "source": "manual"},
    "DataImage": {"role": "app", "command": "true"},
    "LogPattern": {"pattern": "never"},
    "Service": {"role": "app"},
    "Container": {"name": "app"},
    "Mount": {"type": "text", "target": "/mounted"},
    "Copy": {"source": "app.sh", "target": "/copied"},
    "Query": {"role": "app", "client": "psql", "sql": "SELECT 1"},
}
# These make another kind of test, or one that cannot be packed.
ALONE = {"exec", "kit", "shared_path"}
# A field gets the first of these forms that it accepts.
FORMS = ["sh app.sh %s", "%s", "NAME=%s", "/%s", "Name: %s", "POST /%s/{value}"]


def text_fields(message="Scenario", messages=None):
    """The path of each text field, as steps of (name, type, is_repeated)."""
    if messages is None:
        text = re.sub(r"//.*", "", "".join((ROOT / schema).read_text() for schema in SCHEMAS))
        messages = dict(re.findall(r"^message (\w+) \{(.*?)^\}", text, re.MULTILINE | re.DOTALL))
    inner = {name: body for name, body in messages.items() if name != message}  # ends a cycle
    for label, kind, name in re.findall(r"(repeated )?([\w.]+) (\w+) = \d+", messages[message]):
        kind = "Options" if kind.endswith(".Any") and message == "Scenario" else kind.split(".")[-1]
        step = (name, kind, bool(label))
        if kind in ("bytes", "string"):
            yield [step]
        elif kind in inner:
            yield from ([step, *rest] for rest in text_fields(kind, inner))


def with_field(scenario, path, text):
    changed = message = copy.deepcopy(scenario)
    for name, kind, is_repeated in path[:-1]:
        siblings = copy.deepcopy(SIBLINGS.get(kind, {}))
        if kind == "HttpOperations":
            del message["adapter"]
        message = message.setdefault(name, [siblings] if is_repeated else siblings)
        message = message[0] if is_repeated else message
    name, _, is_repeated = path[-1]
    message[name] = [text] if is_repeated else text
    return changed


def unpacked(path):
    """The name of a file, its contents, and the files inside a bundle."""
    yield str(path).encode()
    yield from contents_of(path)
    if path.suffix == ".bundle":
        with tarfile.open(path) as bundle:
            layer = bundle.extractfile("layer.tar.zst").read()
        yield subprocess.run(["zstd", "-d"], input=layer, capture_output=True, check=True).stdout


class GateCase(Case):
    def setUp(self):
        super().setUp()
        self.server.write("app.sh", APP)
        self.out = self.server.folder / "out"
        self.out.mkdir()
        self.places = {}

    def secret(self, place):
        value = f"planted{len(self.places):03}xq"
        self.places[value[:-2]] = place
        return value

    def exported(self, place):
        value = self.secret(place)
        self.server.variables[f"V{len(self.places)}_SECRET"] = value
        return value

    def leaks(self):
        return sorted({(self.places[found.decode()], str(path.relative_to(self.out)))
                       for path in self.out.rglob("*") if path.is_file()
                       for content in unpacked(path) for found in PLANTED.findall(content)})

    def add_cargo_project(self, variables):
        self.tool("cargo")
        self.server.variables["RUSTUP_HOME"] = os.environ.get("RUSTUP_HOME",
                                                              str(Path.home() / ".rustup"))
        self.server.write("Cargo.toml", '[package]\nname = "shop"\nversion = "0.1.0"\n'
                                        "[profile.test]\ndebug = false\n")
        self.server.write("src/lib.rs", "#[test] fn fails() { panic!(%s) }" % (
            '"{:?}", [' + ", ".join(f'std::env::var("{name}")' for name in variables) + "]"))
        self.server.write(".cargo/config.toml", "[env]\n" + "".join(
            f"{name} = {json.dumps(value)}\n" for name, value in variables.items()))

    def hunt_in_suite(self, *command):
        self.server.seedbed(FOUND, *EXEC, "--suite", "--seeds", "1", "--record", "out/suite",
                            "--junit", "out/suite.xml", "--", *command)
        (file,) = self.out.glob("suite/*.repro")
        return file


@full
class EveryFile(GateCase):
    def write(self, code, *words):
        """Runs a verb, and keeps what it prints among the files."""
        ran = self.server.seedbed(code, *words)
        with (self.out / "printed").open("a") as printed:
            printed.write(ran.stdout + ran.stderr)
        return ran

    def use_reproducer(self, file, name):
        trace, bundle = f"out/{name}-replay.trace", f"out/{name}.bundle"
        replay = self.write(FOUND, "replay", file, "--json", "--trace", trace,
                            "--html", f"out/{name}-replay.html")
        self.assertEqual(json.loads(replay.stdout)["reproduction"]["outcome"], "same_run")
        self.write(PASS, "shrink", file, "--out", f"out/{name}-small.repro")
        self.write(None, "explain", file, "--time", "1h", "--html", f"out/{name}-explained.html")
        self.write(FOUND, "regress", file, "--junit", f"out/{name}-regress.xml")
        for form in "perfetto", "shiviz", "mermaid":
            self.write(PASS, "export", file, "--to", form, "--out", f"out/{name}.{form}")
        packed = self.write(PASS, "pack", file, "--out", bundle, "--json")
        self.assertEqual(json.loads(packed.stdout)["held_secrets"], [])
        # A reader of the trace has none of the variables.
        nothing = {variable: None for variable in self.server.variables if "SECRET" in variable}
        self.assertIn("VIOLATION", self.server.seedbed(FOUND, "check", trace, **nothing).text)

    def use_scenario(self, name, *scenario):
        out = f"out/{name}"
        self.write(FOUND, "run", *scenario, "--seed", "1", "--record", f"{out}.repro",
                   "--trace", f"{out}.trace", "--html", f"{out}.html")
        self.write(FOUND, "hunt", *scenario, "--seeds", "1", "--workers", "1", "--pages",
                   "--store", f"{out}.sqlite", "--record", out, "--html", f"{out}-hunt.html",
                   "--junit", f"{out}.xml", "--sarif", f"{out}.sarif",
                   "--annotations", f"{out}.annotations")
        self.write(FOUND, "merge", f"{out}.sqlite", "--into", f"{out}-merged.sqlite",
                   "--junit", f"{out}-merged.xml")
        self.write(FOUND, "test", *scenario, "--seeds", "1", "--workers", "1",
                   "--record", f"{out}-test", "--junit", f"{out}-test.xml")
        self.write(PASS, "compare", *scenario, "--seeds", "1", "--sweep", "faults.begin_ms=1,2",
                   "--measure", "ok", "--plot", f"{out}.svg")
        self.write(None, "compare", *scenario, "--seeds", "2", "--save-costs", f"{out}.costs")
        self.write(FOUND, "check", f"{out}.trace", "--html", f"{out}-checked.html")
        self.use_reproducer(f"{out}.repro", name)

    def run_with_field(self, scenario, path, text):
        """Returns the exit status of a run with `text` in that field."""
        self.server.write("field.json", json.dumps(with_field(scenario, path, text)))
        out = "out/" + ".".join(step[0] for step in path)
        ran = self.write(None, "run", "field.json", "--seed", "1", "--once",
                         "--record", f"{out}.repro", "--trace", f"{out}.trace")
        if ran.returncode != REFUSED:
            self.assertIn("@secret:", self.server.read(f"{out}.repro"))
        return ran.returncode

    def plant_in_fields(self):
        """Each field gets a run of its own, or only a refusal if it takes no free text. The other
        verbs get all fields that go together."""
        together, stored = BASE, []
        for path in text_fields():
            names = [step[0] for step in path]
            secret = self.exported(".".join(names))
            texts = (form % secret for form in FORMS)
            accepted = (one for one in texts if self.run_with_field(BASE, path, one) != REFUSED)
            text = next(accepted, "")
            if not text:
                continue
            stored.append(".".join(names))
            if not ALONE & set(names) and self.run_with_field(together, path, text) == FOUND:
                together = with_field(together, path, text)
        self.assertLessEqual({"description", "role.name", "role.file.text",
                              "options.kit.http.header", "options.service.container.hostname"},
                             set(stored))
        self.server.write("fields.json", json.dumps(together))
        self.use_scenario("json", "fields.json")

    def plant_in_arguments(self):
        self.server.write("app.textproto",
                          'protocol: "servers" command: "true" role { name: "app" }')
        self.use_scenario("text", "app.textproto",
                          "--command", f"sh app.sh {self.exported('--command')}",
                          "--set", f"description={self.exported('--set')}")

    def plant_in_compose(self):
        """No name or shape gives these away."""
        values = {name: self.secret(f"Compose's {name}") for name in (
            "HOST", "FOLDER", "WORDS", "OWN", "INHERITED", "ABOUT")}
        values["WORDS"] = f"""--one "{{a}} {values['WORDS']}" --two"""
        self.server.write(".env", "".join(f"{name}='{values[name]}'\n" for name in values))
        self.server.write("app.env", f"OF_FILE={self.secret('env_file')}")
        self.server.write("compose.yaml", """
            services:
              app:
                command: sh app.sh ${WORDS}
                hostname: ${HOST}
                tmpfs: /run/${FOLDER}
                environment: [INHERITED, "MINE=${OWN}"]
                env_file: app.env
            x-seedbed: {description: "${ABOUT}", faults: {dose: []}}
            """)
        self.use_scenario("compose", "compose.yaml")

    def plant_in_exec(self):
        self.server.write("input", self.exported("--stdin"))
        # It passes the command's own output on, as it is.
        self.server.seedbed(FOUND, *EXEC, "--seeds", "1", "--record", "out/exec.repro", "--stdin",
                            "input", "--", "sh", "app.sh", self.exported("exec"))
        self.use_reproducer("out/exec.repro", "exec")

    def plant_in_maelstrom(self):
        self.write(None, "maelstrom", "test", "-w", "echo", "--node-count", "1", "--html",
                   "out/maelstrom.html", "--bin", "/bin/sh", "app.sh", self.exported("maelstrom"))
        self.assertTrue(list((self.server.folder / "store").rglob("n0.log")))
        (self.server.folder / "store").rename(self.out / "store")

    def plant_in_suite(self):
        self.add_cargo_project({"TENANT": self.secret("Cargo's [env]")})
        self.use_reproducer(self.hunt_in_suite("cargo", "test", "--lib", "--offline"), "suite")

    def test_no_verb_writes_a_secret_of_any_source_or_field(self):
        self.tool("zstd")
        for plant in (self.plant_in_arguments, self.plant_in_compose, self.plant_in_exec,
                      self.plant_in_maelstrom, self.plant_in_suite, self.plant_in_fields):
            with self.subTest(plant.__name__):
                plant()
        self.assertEqual(self.leaks(), [])


@slow
class Sources(GateCase):
    def test_the_env_file_of_node_stays_out_and_a_build_reads_it_again(self):
        self.tool("node")
        self.server.write(".env", f"DB_PASSWORD={self.secret('a password')}\n"
                                  f"DATABASE_URL=postgres://app:{self.secret('a URL')}@db/shop\n")
        self.server.write("a.test.js", 'require("node:test")("fails", () => { throw Error(); });')
        if self.server.run(None, "node", "--env-file=.env", "-e", "").returncode != 0:
            self.skipTest("this Node.js has no --env-file")
        file = self.hunt_in_suite("node", "--env-file=.env", "--test")
        self.assertIn("DB_PASSWORD=@secret:DB_PASSWORD@", file.read_text())
        self.assertEqual(self.leaks(), [])
        self.assertIn("DATABASE_URL, DB_PASSWORD",
                      self.server.seedbed(REFUSED, "replay", file).text)
        self.server.seedbed(FOUND, "exec", "--replay", file)

    def test_a_bundle_lacks_the_variables_of_cargo_or_is_refused(self):
        self.tool("zstd")
        password = self.secret("a password")
        self.add_cargo_project({"DB_PASSWORD": password, "MODE": "quick"})
        file = self.hunt_in_suite("cargo", "test", "--lib", "--offline")
        self.assertNotIn("quick", file.read_text().split("scenario {")[1])
        self.server.variables |= {"DB_PASSWORD": password, "MODE": "quick"}
        packed = self.server.json(PASS, "pack", file)
        self.assertEqual(packed["held_secrets"], [])
        self.assertIn("DB_PASSWORD", packed["needed_variables"])
        self.assertEqual(self.leaks(), [])
        self.server.write(f"data/{password}", "")
        self.assertIn("names of files (DB_PASSWORD)",
                      self.server.seedbed(REFUSED, "pack", file, "--include", "data").text)

    def test_a_bundle_lacks_the_password_hashes_of_the_host(self):
        self.tool("zstd")
        self.server.write("shadow", f"root:{self.secret('a hash')}:1::::::\n")
        (self.server.folder / "shadow").chmod(0o640)
        self.server.prefix = in_namespace('mount --bind shadow /etc/shadow && exec "$@"')
        self.server.seedbed(FOUND, *EXEC, "--seeds", "1", "--record", "out/a.repro", "--",
                            "sh", "-c", "cat /etc/shadow >/dev/null 2>&1; exit 3")
        self.assertTrue(self.server.json(PASS, "pack", "out/a.repro")["same_failure"])
        self.assertEqual(self.leaks(), [])
        self.server.seedbed(FOUND, "replay", "out/a.bundle")
        self.server.seedbed(PASS, "pack", "out/a.repro", "--allow", "/etc/shadow")
        self.assertEqual(self.leaks(), [("a hash", "a.bundle")])

    def test_a_header_of_declared_http_becomes_a_reference(self):
        self.server.write(".env", f"HEADER=X-Tenant: {self.secret('a header')}")
        self.server.write("app.sh", "exit 3")
        self.server.write("compose.yaml", """
            services: {api: {command: sh app.sh, expose: [8000]}}
            x-seedbed:
              http: {service: "api:8000", model: set, write: "POST /{value}", read: GET /,
                     idempotent: true, header: ["X-Id: ${TENANT}", "${HEADER}"]}
            """)
        self.server.variables["TENANT"] = self.secret("a tenant")
        hunt = self.server.seedbed(FOUND, "hunt", "compose.yaml", "--seeds", "1", "--record", "out",
                                   "--pages", "--store", "out/hunt.sqlite")
        self.assertNotIn("warning", hunt.text)
        (file,) = self.out.glob("*.repro")
        self.assertIn("X-Id: @secret:TENANT@", file.read_text())
        self.assertEqual(self.leaks(), [])
        self.assertEqual(self.server.reproduction(FOUND, file)["outcome"], "same_run")

    def test_the_credentials_of_example_requests_stay_out_and_a_replay_reads_them_again(self):
        self.server.write("app.py", REFUSING_SERVER)
        self.server.write("compose.yaml", """
            services: {api: {command: python3 app.py, expose: [8000]}}
            x-seedbed: {requests: [a.http, b.har], never_logged: refused}
            """)
        self.server.write("http-client.private.env.json",
                          json.dumps({"dev": {"tenant": self.secret("a private variable")}}))
        self.server.write("a.http", "\n".join([
            f"POST /{{{{tenant}}}}?api_key={self.secret('a query')}",
            f"Authorization: Basic ann {self.secret('Basic')}",
            f"Cookie: id={self.secret('a cookie')}", "",
            json.dumps({"password": self.secret("a body")})]))
        self.server.write("b.har", json.dumps({"log": {"entries": [{
            "request": {"method": "POST", "url": "http://api:8000/login"},
            "response": {"status": 200, "content": {
                "text": json.dumps({"token": self.secret("a reply")})}}}]}}))
        self.server.seedbed(FOUND, "run", "compose.yaml", "--seed", "1", "--record", "out/a.repro",
                            "--trace", "out/a.trace", "--html", "out/a.html")
        self.assertIn("@secret:REQUESTS_PASSWORD@", self.server.read("out/a.repro"))
        self.assertEqual(self.leaks(), [])
        self.assertEqual(self.server.reproduction(FOUND, "out/a.repro")["outcome"], "same_run")
        self.server.seedbed(FOUND, "regress", "out/a.repro")

    def test_exec_stores_no_header_with_credentials(self):
        ran = self.server.seedbed(FOUND, *EXEC, "--seeds", "1", "--record", "a.repro", "--",
                                  "false", "-H", "Authorization: Bearer Other1a",
                                  "-H", "Accept: text/plain", "-H", "X-Api-Key: Other2b")
        self.assertEqual(len(re.findall("from the variable ARG_", ran.text)), 2)
        self.assertNotIn("Other", self.server.read("a.repro"))
        self.assertIn("text/plain", self.server.read("a.repro"))

    def test_seedbed_gets_the_real_values_that_it_needs(self):
        script = self.secret("a path")
        self.server.write(script, 'test "$(hostname)" = alpha && exit 42')
        self.server.write(".env", f"SCRIPT={script}\nSHELL_NAME=dash\nHOST=alpha\nAGAIN=on-failure")
        self.server.write("compose.yaml", """
            services:
              app: {command: "${SHELL_NAME} ${SCRIPT}", hostname: "${HOST}"}
              other: {command: sleep 100, restart: "${AGAIN}"}
            x-seedbed: {faults: {dose: []}}
            """)
        ran = self.server.seedbed(FOUND, "run", "compose.yaml", "--record", "out/a.repro",
                                  "--trace", "out/a.trace")
        self.assertIn("status 42", ran.text)
        for stored in "@secret:SHELL_NAME@ @secret:SCRIPT@", '"@secret:HOST@"', '"on-failure"':
            self.assertIn(stored, self.server.read("out/a.repro"))
        self.assertEqual(self.leaks(), [])
        self.assertEqual(self.server.reproduction(FOUND, "out/a.repro")["outcome"], "same_run")
        self.server.seedbed(FOUND, "check", "out/a.trace")

    def test_quotes_and_braces_of_a_private_value_reach_the_program(self):
        value = f"a'b {{{self.secret('a value')}}}"
        self.server.write("expected", value)
        self.server.write("app.sh", '[ "$1" = "$(cat expected)" ] && exit 42; sleep 100')
        self.server.write("app.json", json.dumps(BASE))
        self.server.write("compose.yaml", """
            services: {app: {command: sleep 100}}
            x-seedbed: {faults: {dose: []}, clients: {one: "sh app.sh '${A_VALUE}'"}}
            """)
        record = ["--seed", "1", "--record", "out/a.repro"]
        for name, words in [("A_VALUE", ["run", "compose.yaml", *record]),
                            ("A_SECRET", ["run", "app.json", f"--command=sh app.sh {value}",
                                          *record]),
                            ("A_SECRET", [*EXEC, "--seeds", "1", *record[2:], "--", "sh", "app.sh",
                                          value])]:
            self.server.seedbed(FOUND, *words, **{name: value})
            self.assertEqual(self.leaks(), [])
            replay = self.server.seedbed(FOUND, "replay", "out/a.repro", **{name: value})
            self.assertIn("status 42", replay.text)
            (self.out / "a.repro").unlink()

    @quick
    def test_a_trace_keeps_a_verdict_that_depends_on_a_secret(self):
        password = self.exported("a password")
        self.server.write("app.sh", 'echo "logged in with $1"; sleep 100')
        self.server.write("app.json", json.dumps(BASE | {
            "command": f"sh app.sh {password}",
            "options": {"never_logged": [{"pattern": f"with {password}"}]}}))
        ran = self.server.json(FOUND, "run", "app.json", "--trace", "out/a.trace")
        self.assertEqual(self.leaks(), [])
        self.assertTrue(self.server.json(FOUND, "replay", "out/a.trace")["same"])
        self.server.variables = {"PATH": "/usr/bin:/bin"}
        self.assertEqual(self.server.json(FOUND, "check", "out/a.trace")["verdict"], ran["verdict"])
        self.assertIn("real value of", self.server.seedbed(REFUSED, "replay", "out/a.trace").text)
