"""What `regress` says of reproducers that another revision has recorded, and their renewal."""

import re
import shutil

from harness import FOUND, INCONCLUSIVE, PASS, ROOT, SeedbedTest, slow

RELEASED = ROOT / "tests/released"
SLEEPER = 'protocol: "servers" role { name: "a" command: "sleep 9" } faults { end_ms: 10 }\n'
COUNTER_FIX = ("counter.c", "counter = seen + 1;", "__sync_fetch_and_add(&counter, 1);")
NOTE_FIX = ("server.py", "flush=True)", "flush=True); os.sync()")
VISITS_FIX = ("visits.py", "ThreadingHTTPServer", "HTTPServer")
DIRECTORY_FIX = ("SYNCS_DIRECTORY = False", "SYNCS_DIRECTORY = True")
BUILD_COUNTER = "cc -g -pthread -o counter counter.c"
# A reproducer, the edit that fixes its program, and the command that builds that.
FIXES = [
    ("files-3b3874d2/command.repro",
     ("ids.py", "{next(counter)}", "{__import__('os').urandom(8).hex()}"), ""),
    ("files-bda2e7a5/kv.repro", ("server.py", "if sync:", "if True:"), ""),
    ("files-9763bd3c/exec/counter.repro", COUNTER_FIX, BUILD_COUNTER),
    ("files-9763bd3c/stalls/tally.repro",
     ("tally.py", "thread.start()", "thread.start(); thread.join()"), ""),
    ("files-9763bd3c/compose/notes.repro", NOTE_FIX, ""),
    ("files-9763bd3c/store/store.repro", ("adapter.py", *DIRECTORY_FIX), ""),
    ("files-1b806b82/exec/counter.repro", COUNTER_FIX, BUILD_COUNTER),
    ("files-1b806b82/kit/register.repro", ("server.py", *DIRECTORY_FIX), ""),
    ("files-1b806b82/compose/notes.repro", NOTE_FIX, ""),
    ("files-097c50d8/exec/counter.repro", COUNTER_FIX, BUILD_COUNTER),
    ("files-097c50d8/http/notes.repro",
     ("notes.py", "    notes.append", "    os.sync(); notes.append"), ""),
    ("files-e5757960/requests/visits.repro", VISITS_FIX, ""),
    ("files-e5757960/function/move.repro",
     ("move.c", "take(purse[from]);\n    give(purse[!from]);",
      "give(purse[!from]);\n    take(purse[from]);"), "cc -g -o move move.c"),
]


class ReleasedTest(SeedbedTest):
    def take(self, folder):
        self.folder = self.temporary_folder()
        shutil.copytree(RELEASED / folder, self.folder, dirs_exist_ok=True)

    def regress(self, code, file, *options):
        """Returns the JSON of the reproducer."""
        (row,) = self.seedbed(code, "regress --json --nearby 2", file, *options)["files"]
        return row

    def digest(self, scenario="compose.yaml", **variables):
        (self.folder / "new.repro").unlink(missing_ok=True)
        self.start("run --seed 1 --record new.repro", scenario, **variables)
        return re.search(r'\n  written: "0x\w+"', self.read("new.repro"))[0]


class NewDefaults(ReleasedTest):
    """Today's defaults protect the job's first start, so a power cut no longer loses its file."""

    def setUp(self):
        super().setUp()
        self.take("files-097c50d8/containers")

    def add_digest(self):
        self.edit("job.repro", "origin {", "origin {" + self.digest())

    def test_a_bug_that_a_default_hides_does_not_stay_fixed(self):
        output = self.one_line(INCONCLUSIVE, "regress job.repro --nearby 2")
        self.assertIn("still fails with the recorded one", output)
        self.assertIn("regress --renew job.repro", output)
        self.assertNotIn("stays fixed", output)

    def test_a_test_with_such_a_reproducer_is_inconclusive(self):
        self.write("kept/job.repro", self.read("job.repro"))
        output = self.one_line(INCONCLUSIVE, "test compose.yaml --seeds 1 --reproducers kept")
        self.assertIn("regress --renew", output)

    def test_with_a_digest_that_bug_is_back_and_is_never_renewed(self):
        self.add_digest()
        before = self.read("job.repro")
        row = self.regress(FOUND, "job.repro", "--renew")
        self.assertRegex(row["what"], "^is back: .*greeting")
        self.assertEqual((row["scenario_changed"], row["renewed"]), (False, False))
        self.assertEqual(self.read("job.repro"), before)

    def test_with_a_digest_a_fix_in_the_scenario_stays_fixed(self):
        self.add_digest()
        self.edit("compose.yaml", "/out/greeting'", "/out/greeting && sync'")
        self.assertEqual(self.regress(PASS, "job.repro")["what"], "stays fixed")

    def test_without_a_digest_that_fix_needs_one_renewal(self):
        self.edit("compose.yaml", "/out/greeting'", "/out/greeting && sync'")
        self.assertTrue(self.regress(INCONCLUSIVE, "job.repro")["needs_renewal"])
        self.assertRegex("\n".join(self.regress(PASS, "job.repro", "--renew")["renewal"]),
                         r"took the present scenario\n.*role\[0\].command: .* && sync")
        self.assertEqual(self.regress(PASS, "job.repro")["what"], "stays fixed")
        self.edit("compose.yaml", " && sync'", "'")
        self.edit("compose.yaml", "options: {", "options: {data: {durable_first_start: false}, ")
        self.assertRegex(self.regress(FOUND, "job.repro")["what"], "^is back")

    def test_a_replay_names_the_revision_first(self):
        self.edit("job.repro", "0x8f3665418122b485", "0x1")
        causes = self.json_of("replay job.repro")["reproduction"]["causes"]
        self.assertIn("revision 097c50d8f4bb", causes[0])


class Digests(ReleasedTest):
    def test_that_of_a_compose_file_follows_only_what_the_user_wrote(self):
        def write_project(comment=""):
            self.write("compose.yaml", comment, """
                services: {app: {build: ., command: 'sleep ${PAUSE:-9}', volumes: ['./in:/in']}}
                x-seedbed: {faults: {end_ms: 10}}""")
            self.write("Dockerfile", "FROM debian\n")
            self.write("in/file", "")

        write_project()
        first = self.digest()
        self.folder = self.temporary_folder()
        write_project("# In another clone.\n")
        self.assertEqual(self.digest(), first)
        self.edit("compose.yaml", "build: ., ", "")
        self.edit("compose.yaml", "/in']", "/in'], build: .")
        self.assertEqual(self.digest(), first)
        self.assertNotEqual(self.digest(PAUSE="8"), first)
        self.write("Dockerfile", "FROM debian\nENV MODE=safe\n")
        self.assertNotEqual(self.digest(), first)

    def test_that_of_a_text_file_has_its_options_and_its_zeros(self):
        digests = []
        for more in "", "# A comment.", "options { check_health: true }", "swarm: false":
            self.write("a.textproto", SLEEPER, more)
            digests.append(self.digest("a.textproto"))
        self.assertEqual(digests[0], digests[1])
        self.assertEqual(len(set(digests)), 3)

    def test_retired_rules_get_one_warning_and_change_no_run(self):
        self.write("now.textproto", SLEEPER)
        self.write("then.textproto", SLEEPER, "options { supervision { rules: FIRST } }")
        hashes = set()
        for words, warnings in [("now.textproto", 0), ("then.textproto", 1),
                                ("now.textproto --set options.supervision.rules=THIRD", 1)]:
            hashes.add(self.json_of(f"run {words} --seed 1 --record a.repro")["trace_hash"])
            self.assertEqual(self.log.count("no longer has an effect"), warnings, self.log)
            self.assertNotIn(" rules: ", self.read("a.repro"))
        self.assertEqual(len(hashes), 1)


@slow
class Releases(ReleasedTest):
    """tests/released has the same reproducers before the fixes."""

    def test_each_reproducer_is_green_after_a_fix_of_its_program(self):
        for reproducer, fix, build in FIXES:
            with self.subTest(reproducer):
                folder, _, name = reproducer.rpartition("/")
                self.take(folder)
                self.edit(*fix)
                if build:
                    self.call(*build.split())
                self.regress(PASS, name)

    def test_one_that_has_lost_its_failure_is_inconclusive_until_it_is_renewed(self):
        self.write("app.sh", "sleep 1; test ! -e ../trouble && exec sleep 1000")
        self.write("app/a.textproto", """protocol: "servers" faults { end_ms: 10 }
            role { name: "a" command: "sh ../app.sh" } options { check_health: true }""")
        trouble = self.write("trouble", "")
        self.seedbed(FOUND, "run app/a.textproto --seed 1 --record a.repro")
        self.write("a.repro", re.sub('revision: ".*"', 'revision: "0123"', self.read("a.repro")))
        trouble.unlink()
        self.assertRegex(self.regress(INCONCLUSIVE, "a.repro")["what"], "^has lost its failure")
        self.assertTrue(self.regress(PASS, "a.repro", "--renew")["renewed"])
        self.regress(PASS, "a.repro")
        trouble.touch()
        self.assertRegex(self.regress(FOUND, "a.repro")["what"], "^is back")


@slow
class Routes(ReleasedTest):
    def setUp(self):
        super().setUp()
        self.take("files-e5757960/requests")
        self.edit("visits.py", "    def do_POST(self):\n        visits", """\
    def do_POST(self):
        if self.path != "/v2/calls":
            return self.send_error(404)
        visits""")
        self.edit("requests.http", "POST http://api:8000/visits", "POST http://api:8000/v2/calls")

    def put_a_request_first(self):
        self.write("requests.http", "POST http://api:8000/ping\n\n###\n",
                   self.read("requests.http"))

    def test_a_renewal_takes_the_present_route_and_still_finds_a_relapse(self):
        buggy = self.read("visits.py")
        self.edit(*VISITS_FIX)
        self.assertIn("regress --renew visits.repro",
                      self.one_line(INCONCLUSIVE, "regress visits.repro"))
        self.assertIn("POST /visits is now POST /v2/calls (requests.http:1)",
                      self.regress(PASS, "visits.repro", "--renew")["renewal"])
        self.write("visits.py", buggy)
        self.assertRegex(self.regress(FOUND, "visits.repro")["what"], "^is back: .*Overlap")

    def test_a_reproducer_that_fails_with_the_present_route_is_not_renewed(self):
        before = self.read("visits.repro")
        row = self.regress(FOUND, "visits.repro", "--renew")
        self.assertRegex(row["what"], "^is back")
        self.assertEqual((row["renewed"], self.read("visits.repro")), (False, before))

    def test_a_renewal_does_not_choose_between_two_new_routes(self):
        self.edit(*VISITS_FIX)
        self.put_a_request_first()
        (sentence,) = self.regress(INCONCLUSIVE, "visits.repro", "--renew")["renewal"]
        self.assertIn("no example request clearly stands for POST /visits", sentence)

    def test_a_renewal_follows_a_route_to_another_line(self):
        for file in "visits.py", "requests.http":
            self.edit(file, "/v2/calls", "/v2/visits")
        self.put_a_request_first()
        self.assertIn("POST /visits is now POST /v2/visits (requests.http:4)",
                      self.regress(FOUND, "visits.repro", "--renew")["renewal"])

    def test_an_old_request_that_succeeds_without_an_effect_shows_no_fix(self):
        self.edit("visits.py", '"/v2/calls"', '"/visits?count=1"')
        self.edit("visits.py", "self.send_error(404)", 'self.reply(b"{}")')
        self.edit("requests.http", "/v2/calls", "/visits?count=1")
        self.assertRegex(self.regress(FOUND, "visits.repro")["what"], "^is back")


class StaleScripts(ReleasedTest):
    needs_supervisor = False

    def test_a_fixed_protocol_does_not_both_stay_fixed_and_fail(self):
        self.take("files-e5757960/builtin")
        fixed = re.sub(r"mutant: .*\n", "", self.read("vote.repro"))
        stale = 'choice { site: "network.loss" scope: "n1->n2 absent" ordinal: 99999 }'
        self.write("vote.repro", fixed.replace("\nscript {", "\nscript {\n  " + stale))
        output = self.one_line(FOUND, "regress vote.repro")
        self.assertIn("regress --renew vote.repro", output)
        self.assertNotIn("stays fixed", output)
        self.assertRegex(self.one_line(PASS, "regress --renew vote.repro"), "dropped: .*absent")
        self.assertEqual(self.regress(PASS, "vote.repro")["what"], "stays fixed")
        self.assertIn('absent: "n5"', self.read("vote.repro"))
