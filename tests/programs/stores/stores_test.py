"""The kit for embedded stores: docs/guide/embedded_stores.md.

With SEEDBED_FULL=1, the correct stores get more seeds.
"""

import itertools
import random
import re
import runpy
import shutil
import unittest

from harness import IS_FULL_SUITE, ROOT, SeedbedTest, full, require, slow

SCALE = 20 if IS_FULL_SUITE else 1
DURABLE = "acknowledged commits survive"
SMALL_VALUES = ("--set", "workload.max_value_bytes=2000")


class Judge(unittest.TestCase):
    def test_it_accepts_exactly_the_states_that_some_choice_of_commits_gives(self):
        make = runpy.run_path(str(ROOT / "scenarios/servers/store/commits.py"))["Commits"]
        dice, keys, values = random.Random(1), "abc", (None, "", "x")
        for _ in range(500):
            commits, states = make(), [dict.fromkeys(keys)]
            for _ in range(dice.randrange(6)):
                changes = {key: dice.choice(values) for key in dice.choices(keys, k=3)}
                commits.begin(changes)
                if dice.random() < 0.3:
                    commits.acknowledge_last()
                    states = [state | changes for state in states]
                else:
                    states += [state | changes for state in states]
            for row in itertools.product(values, repeat=len(keys)):
                found = dict(zip(keys, row, strict=True))
                objection = commits.wrong_values(found) or commits.partial_commit(found)
                self.assertEqual(not objection, found in states)


class Case(SeedbedTest):
    def hunt(self, seeds, *words, scenario="servers/store"):
        return self.json_of("hunt", scenario, "--seeds", str(seeds), "--fail-fast",
                            "--workers", "1", "--twice", "0", "--store", "none", *words)

    def log_store(self, bug=""):
        for file in "tests/programs/stores/log_store.py", "nodes/python/store/seedbed_store.py":
            shutil.copy(ROOT / file, self.folder)
        return "--command", f"/usr/bin/python3 -S log_store.py {bug}", *SMALL_VALUES

    def expect_finding(self, words, check, message=""):
        failures = self.hunt(200, *words)["failures"]
        self.assertTrue(failures)
        self.assertRegex(failures[0]["check"], check)
        self.assertIn(message, failures[0]["message"])

    def expect_pass(self, seeds, *words, **where):
        result = self.hunt(seeds * SCALE, *words, **where)
        self.assertEqual((result["failures"], result["verdicts"]["pass"]), ([], seeds * SCALE))


@full
class PlantedBugs(Case):
    def test_the_correct_store_passes_even_with_torn_sectors(self):
        self.expect_pass(6, *self.log_store(), "--set", "options.data.torn_sectors=true")

    @slow
    def test_a_missing_sync(self):
        self.expect_finding(self.log_store("no_sync"), DURABLE)

    @slow
    def test_a_commit_of_several_records(self):
        self.expect_finding(self.log_store("splits"), "commits are atomic", "a commit has set")

    def test_a_repair_that_a_second_crash_interrupts(self):
        no_reopen = ("--set", "workload.omitted_operations=0x80")
        no_errors = ("--set", "disk.write_error_ppm=0", "--set", "disk.sync_error_ppm=0",
                     "--set", "faults.dose[disk_full].slots=0")
        self.expect_finding((*self.log_store("repairs_in_place"), *no_reopen, *no_errors), DURABLE)

    def test_a_store_that_does_not_open_again(self):
        self.expect_finding(self.log_store("refuses_torn_log"), "ProgramRuns", "does not open")

    def test_an_ignored_disk_error(self):
        self.expect_finding(self.log_store("ignores_errors"), DURABLE)

    def test_an_abort_after_a_disk_error(self):
        self.expect_finding(self.log_store("aborts"), "ProgramRuns", "panicked")

    @slow
    def test_stale_reads(self):
        only_puts_and_gets = ("--set", "workload.omitted_operations=0xee")
        self.expect_finding((*self.log_store("stale_reads"), *only_puts_and_gets), "reads return")

    @slow
    def test_a_listing_with_deleted_keys(self):
        self.expect_finding(self.log_store("lists_deleted_keys"), "lists exactly its keys")

    def test_crash_points_find_a_missing_sync(self):
        ran = self.start("hunt", "servers/store", "--crash-points", "--fail-fast",
                         "--seeds", "5", *self.log_store("no_sync"))
        self.assertIn(DURABLE, " ".join(ran.stdout.split()))


@slow
class Mistakes(Case):
    def test_the_report_names_the_mistake(self):
        for mistake, message in (("returns_text", "get() must return bytes, not str"),
                                 ("raises_for_missing_key", "returned an error: get: KeyError"),
                                 ("no_close", "lacks the method close()")):
            with self.subTest(mistake):
                self.expect_finding(self.log_store(mistake), "ProgramRuns", message)

    def test_an_empty_value_is_no_deletion(self):
        self.expect_finding(self.log_store("deletes_empty_values"), "commit|lists")

    def test_an_adapter_that_never_serves_fails(self):
        self.expect_finding(self.log_store("never_serves"), "Progress")

    def test_data_outside_the_directory_is_a_gap(self):
        self.assertIn("/tmp/log", str(self.hunt(1, *self.log_store("outside_data"))["missing"]))

    def test_an_adapter_that_is_started_by_hand_says_how_to_run_it(self):
        self.assertIn("seedbed hunt", self.call(*self.log_store()[1].split(), code=None).stderr)


@full
class Templates(Case):
    def try_template(self, language, source, build, command):
        require(build[0])
        advice = self.start("init", "--template", "store", "--lang", language)
        self.assertIn("seedbed hunt servers/store", advice.stdout, advice.stderr)
        self.call(*build)
        self.expect_finding(("--command", command, *SMALL_VALUES), DURABLE)
        file, true = self.folder / source, "True" if language == "python" else "true"
        file.write_text(re.sub(r"[Ff]alse(?=.* the bug)", true, file.read_text()))
        self.call(*build)
        self.expect_pass(3, "--command", command, *SMALL_VALUES)

    def test_python(self):
        self.try_template("python", "adapter.py", ["true"], "/usr/bin/python3 -S adapter.py")

    def test_go(self):
        self.try_template("go", "adapter.go", ["go", "build"], "./adapter")

    def test_rust(self):
        self.try_template("rust", "src/main.rs", ["cargo", "build", "--target-dir", "target"],
                          "target/debug/adapter")


@full
class Sqlite(Case):
    def test_it_passes_with_a_rollback_journal(self):
        # The host's SQLite may have the race in its write-ahead log that the benchmark hunts.
        self.expect_pass(1, "--set", "setting[journal_mode].value=DELETE",
                         scenario="servers/sqlite_everything")

    def test_it_fails_without_a_journal(self):
        result = self.hunt(50, "--set", "setting[journal_mode].value=OFF",
                           scenario="servers/sqlite_everything")
        self.assertEqual(result["verdicts"]["violation"], 1)
