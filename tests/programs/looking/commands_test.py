"""No command succeeds without having done its job, and none blames the host on the user."""

import resource

from harness import (
    FOUND,
    INCONCLUSIVE,
    NOTHING_MATCHED,
    PASS,
    PYTHON,
    SeedbedTest,
    require,
    slow,
)

UNIT_TESTS = """
    import unittest
    class Tests(unittest.TestCase):
        def test_other(self): pass
        def test_bug(self): self.fail()
    if __name__ == "__main__": unittest.main()
    """
THREAD = """
    import threading
    def test_job():
        thread = threading.Thread(target=lambda: {}["job"])
        thread.start()
        thread.join()
    """


def soft_limit_of_time():
    resource.setrlimit(resource.RLIMIT_CPU, (1, resource.getrlimit(resource.RLIMIT_CPU)[1]))


def hard_limit_of_time():
    resource.setrlimit(resource.RLIMIT_CPU, (1, 1))


class Commands(SeedbedTest):
    needs_supervisor = False

    def test_regress_without_reproducers_does_not_replay_those_of_seedbed(self):
        self.assertIn("no .repro file", self.start("regress", code=NOTHING_MATCHED).text)

    def test_compare_fails_at_an_unexpected_verdict_unless_it_measures_verdicts(self):
        command = "compare raft/crashes --mutant raft.b10-vote-before-sync --seeds 2"
        self.assertIn("does not expect in 2 of 2 runs", self.start(command, code=FOUND).text)
        self.start(command, "--sweep", "servers=3,5", code=FOUND)
        self.start(command, "--measure", "verdict:violation", code=PASS)


@slow
class Limits(SeedbedTest):
    def test_a_limit_of_processor_time_is_inconclusive_and_is_not_stored(self):
        hunt = "hunt raft/crashes --seeds 100000 --workers 1 --fail-fast --store s.sqlite"
        for limit in soft_limit_of_time, hard_limit_of_time:
            self.assertIn("ulimit -t", self.start(hunt, code=INCONCLUSIVE, preexec_fn=limit).text)
        self.assertNotIn("raft/crashes", self.start("list findings --store s.sqlite").text)
        ended = self.start("compare raft/crashes --seeds 100000", code=INCONCLUSIVE,
                           preexec_fn=soft_limit_of_time)
        self.assertIn("ulimit -t", ended.text)

    def test_so_is_one_that_a_program_reaches(self):
        ended = self.start(f"exec --seeds 1 -- {PYTHON} -c '7 ** 10 ** 8'", code=INCONCLUSIVE,
                           preexec_fn=soft_limit_of_time)
        self.assertIn("ulimit -t", ended.text)


@slow
class Exec(SeedbedTest):
    def test_unittest_must_run_a_test(self):
        self.write("test_a.py", UNIT_TESTS)
        for command in "-m unittest test_a", "test_a.py":
            hunt = f"exec --seeds 1 -- {PYTHON} {command} -k"
            self.assertIn("no test ran", self.start(hunt, "absent", code=INCONCLUSIVE).text)
            self.start(hunt, "other", code=PASS)

    def test_a_skipped_test_of_unittest_does_not_stay_fixed(self):
        self.write("test_a.py", UNIT_TESTS)
        self.start(f"exec --seeds 1 --record kept/a.repro -- {PYTHON} -m unittest", code=FOUND)
        self.edit("test_a.py", "self.fail()", "self.skipTest('later')")
        self.assertIn("no longer runs the test test_bug",
                      self.one_line(INCONCLUSIVE, "regress kept --nearby 1"))
        self.edit("test_a.py", "self.skipTest('later')", "pass")
        self.assertIn("stays fixed", self.one_line(PASS, "regress kept --nearby 1"))

    def test_an_exception_that_ends_a_thread_fails_a_script(self):
        self.write("test_a.py", THREAD, "test_job()\n")
        for seeds in "", "--seeds 1":
            ended = self.start(f"exec {seeds} -- {PYTHON} test_a.py", code=FOUND)
            self.assertIn("lost a thread to an exception", ended.text)

    def test_it_also_fails_a_test_of_a_suite(self):
        require("pytest")
        self.write("test_a.py", THREAD)
        ended = self.start("exec --suite --seeds 1 --no-shrink -- pytest", code=FOUND)
        self.assertIn("KeyError", ended.text)

    def test_an_exception_that_a_thread_catches_and_logs_fails_nothing(self):
        self.write("a.py", """
            import threading, traceback
            def work():
                try:
                    {}["job"]
                except KeyError:
                    print("Exception in thread worker:", traceback.format_exc(), sep="\\n")
            threading.Thread(target=work).start()
            """)
        self.start(f"exec -- {PYTHON} a.py", code=PASS)

    def test_a_module_that_is_not_installed_is_inconclusive(self):
        ended = self.start(f"exec --seeds 1 -- {PYTHON} -m absent_module", code=INCONCLUSIVE)
        self.assertIn("needs a module that is not installed", ended.text)

    def test_a_suite_whose_later_step_fails_does_not_pass(self):
        require("node", "npm")
        self.write("a.test.js", 'require("node:test")("a", () => {});')
        self.write("package.json",
                   '{"scripts": {"test": "node --test a.test.js && node check.js"}}')
        self.write("check.js", "process.exit(1)")
        ended = self.start("exec --suite --seeds 1 -- npm test", code=INCONCLUSIVE)
        self.assertIn("failed in a step that follows the tests", ended.text)
