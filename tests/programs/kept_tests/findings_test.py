"""Findings and gaps are data, so the words that a program prints decide nothing."""

import json
import re
import sqlite3

from harness import FOUND, INCOMPLETE, PASS, REFUSED, ROOT, SeedbedTest, full, slow

# The code that words how a run of programs has ended.
WORDING = (
    "sim/run/stored/stored_sentence.cc sim/os/process/child.cc sim/os/process/memory_limit.cc "
    "sim/os/process/usage_clock.cc sim/os/supervisor/deadlock.h "
    "sim/os/supervisor/resource_limits.cc "
    "sim/programs/checks/assertions.cc sim/programs/checks/program_runs.cc "
    "sim/programs/checks/users_checks.cc sim/programs/disk/loss_log.cc sim/programs/node/*.cc "
    "sim/run/gaps/gaps.cc sim/run/verdict.cc sim/explore/campaign/missing.cc "
    "sim/driver/test/failures.cc"
)
# A report quotes five lines of 240 bytes.
QUOTED_LINES, LINE_BYTES = 5, 230

# It cannot restart: after a kill, it prints the file `words` and exits.
SERVER = """
    if [ -e /data/started ]; then
      while IFS= read -r line; do echo "$line" >&2; done <words
      exit 1
    fi
    : >/data/started
    exec sleep 3600
    """
SCENARIO = """
    protocol: "servers"
    role { name: "server" command: "sh server.sh" }
    options { check_health: true }
    faults { end_ms: 2000 dose { fault: "kill" odds_percent: 100 duration_ms: 100 } }
    limits { settle_ms: 3000 }
    """


def own_phrases():
    """The parts of Seedbed's messages between their placeholders."""
    phrases = set()
    for pattern in WORDING.split():
        for file in ROOT.glob(pattern):
            for literal in re.findall(r'"((?:[^"\\\n]|\\.)*)"', file.read_text()):
                parts = re.split(r"\{[^}]*\}|\\.", literal)
                phrases |= {part for part in parts if re.search(r"\w+ \w*", part)}
    return sorted(phrases)


def outputs_with(phrases):
    lines = [""]
    for phrase in phrases:
        if len(lines[-1]) + len(phrase) > LINE_BYTES:
            lines.append("")
        lines[-1] += phrase
    lines = [line.strip() + ")" for line in lines]
    return ["\n".join(lines[at : at + QUOTED_LINES]) for at in range(0, len(lines), QUOTED_LINES)]


def without_words(text):
    return re.sub(r"[A-Za-z0-9]", "x", text)


class Case(SeedbedTest):
    def setUp(self):
        super().setUp()
        self.write("server.sh", SERVER)
        self.write("s.textproto", SCENARIO)
        self.write("words", "recovery hung for 5 s\n")

    def result_of(self, code, verb, *words):
        return self.seedbed(code, verb, "--json", *words)

    def assert_fields(self, found, **fields):
        self.assertEqual({name: found.get(name) for name in fields}, fields)


class Fields(Case):
    EXIT = {"cause": "exit", "role": "server", "place": "", "output": "recovery hung for 5 s"}

    def test_a_server_that_logs_of_a_hang_gets_a_shrunk_reproducer(self):
        result = self.result_of(FOUND, "test", "s.textproto", "--seeds", "3")
        self.assert_fields(result, **self.EXIT)
        self.assertIn("shrunk from seed", result["report"])
        self.assert_fields(self.result_of(FOUND, "replay", result["reproducer"]), **self.EXIT)
        row = self.result_of(FOUND, "regress", result["reproducer"])["files"][0]
        self.assert_fields(row, **self.EXIT)
        self.assertTrue(row["what"].startswith("is back"), row)

    def test_a_server_that_hangs_is_not_shrunk(self):
        self.write("server.sh", "while :; do :; done")
        result = self.result_of(FOUND, "test", "s.textproto", "--seeds", "1", "--twice", "0",
                                "--set", "options.step_limit_ms=100")
        self.assert_fields(result, cause="hang", reproducer=None)

    def test_a_store_keeps_the_fields_and_an_earlier_one_gets_them_from_its_sentences(self):
        hunt = self.result_of(FOUND, "hunt", "s.textproto", "--seeds", "1", "--store", "store")
        self.assert_fields(hunt["failures"][0], **self.EXIT)
        listed = ("list", "findings", "--store", "store")
        self.assert_fields(self.result_of(PASS, *listed)[0], **self.EXIT)
        database = sqlite3.connect(self.folder / "store")
        database.executescript("DROP TABLE diagnoses")
        database.close()
        self.assert_fields(self.result_of(PASS, *listed)[0], cause="exit",
                           output=self.EXIT["output"])

    def test_an_assertion_has_its_place_whatever_its_details_say(self):
        record = {"type": "assert", "kind": "always", "name": "holds", "holds": False,
                  "place": "client.sh:1", "details": "see (at other.py:7)"}
        self.write("client.sh", f"echo '{json.dumps(record)}' >>\"$SEEDBED_RECORDS\"")
        self.write("s.textproto", """
            protocol: "servers"
            role { name: "server" command: "sleep 3600" }
            role { name: "user" client: true command: "sh client.sh" }
            """)
        result = self.result_of(FOUND, "hunt", "s.textproto", "--seeds", "1", "--store", "none",
                                "--sarif", "out.sarif")
        self.assert_fields(result["failures"][0], cause="assertion", role="user",
                           place="client.sh:1")
        self.assertIn("other.py:7", result["failures"][0]["output"])
        alert = json.loads((self.folder / "out.sarif").read_text())["runs"][0]["results"][0]
        location = alert["locations"][0]["physicalLocation"]
        self.assertIn("client.sh", location["artifactLocation"]["uri"])

    def test_a_gap_has_its_kind_and_the_words_of_the_program(self):
        error = "the fault kill is configured"
        records = [{"type": "invoke", "id": 1, "f": "write"},
                   {"type": "fail", "id": 1, "error": error},
                   {"type": "assert", "kind": "always", "name": "holds", "holds": True},
                   {"type": "invoke", "id": 2, "f": "read"}, {"type": "ok", "id": 2}]
        self.write("client.sh", "".join(f"echo '{json.dumps(one)}' >>\"$SEEDBED_RECORDS\"\n"
                                        for one in records))
        self.write("s.textproto", """
            protocol: "servers"
            role { name: "server" command: "sleep 3600" }
            role { name: "user" client: true command: "sh client.sh" }
            """)
        result = self.result_of(INCOMPLETE, "test", "s.textproto", "--seeds", "1")
        self.assert_fields(result["gap_details"][0], kind="never_ok", subject="write", output=error)
        self.assertEqual(len(result["gap_details"]), len(result["gaps"]))


@slow
class Spellings(Case):
    def test_each_verb_accepts_the_spellings_of_the_others(self):
        limits = ("--run-memory", "1g"), ("--memory-limit", "1g")
        for switches, limit in zip((("--fail-fast", "--shrink"), ("--keep-going", "--no-shrink")),
                                   limits, strict=True):
            options = ("--seeds", "3", "--workers", "1", "--shrink-time", "20s", *switches, *limit)
            runs = 1 if "--fail-fast" in switches else 3
            hunt = self.result_of(FOUND, "hunt", "s.textproto", "--store", "none", *options,
                                  "--reproducers", "kept")
            test = self.result_of(FOUND, "test", "s.textproto", *options, "--record", f"of{runs}")
            command = self.result_of(FOUND, "exec", *options, "--", "false")
            for result in hunt, test["hunt"], command:
                self.assertEqual(result["runs"] == 3, runs == 3, result)
            self.assertEqual("shrunk from" in test["report"], "--shrink" in switches)
            self.assertTrue(list((self.folder / "kept").glob("*.repro")))

    def test_a_switch_and_its_opposite_are_refused(self):
        self.seedbed(REFUSED, "hunt", "s.textproto", "--fail-fast", "--keep-going")


@full
class Phrases(Case):
    def outcome_with(self, output):
        """All that `test` says and keeps, with an x for each letter of the report."""
        self.write("words", output + "\n")
        result = self.result_of(FOUND, "test", "s.textproto", "--seeds", "1", "--workers", "1")
        self.assertEqual(result["output"], output)
        kept = self.folder / result["reproducer"]
        script = re.search(r"^script \{.*?^\}", kept.read_text(), re.S | re.M)[0]
        kept.unlink()
        return {"script": script, "verdicts": result["hunt"]["verdicts"],
                "report": without_words(result["report"]).splitlines(),
                "message": without_words(result["message"]),
                **{name: result[name] for name in ("outcome", "cause", "place", "warnings")}}

    def test_no_phrase_of_seedbed_changes_more_than_the_quoted_output(self):
        self.maxDiff = None
        phrases = own_phrases()
        for phrase in ("hung for ", "Seedbed does not support ", " MiB of memory"):
            self.assertIn(phrase, phrases)
        for output in ["(the power cut lost all)", *outputs_with(phrases)]:
            with self.subTest(output):
                neutral = self.outcome_with(without_words(output))
                self.assertEqual(self.outcome_with(output), neutral)
