"""Tests of the runners whose plugins report to `exec --suite`."""

import shutil
import subprocess
import sys
import unittest

from harness import SEEDBED, full, slow
from suite_test import SuiteCase


@full
@unittest.skipUnless(shutil.which("pytest"), "needs pytest")
class PytestSuite(SuiteCase):
    def setUp(self):
        super().setUp()
        self.variables["PYTEST_DISABLE_PLUGIN_AUTOLOAD"] = "1"

    @slow
    def test_the_arguments_and_the_configuration_keep_their_meaning(self):
        self.write("pytest.ini", "[pytest]\naddopts = test_a.py test_absent.py\n")
        self.write("test_absent.py", "import pytest\npytest.importorskip('absent_module')\n")
        self.write("test_a.py", """import datetime, os, pytest
@pytest.mark.parametrize('x', ['a b', 'a::[{b}]* #1', 'other', str(datetime.date.today())])
def test_x(x): assert x != 'a b'
def test_skip(): pytest.skip()
@pytest.mark.xfail(run=False)
def test_never(): pass
def test_exits(): os._exit(0)
""")
        self.assertEqual(
            self.statuses("--no-shrink", "env", "PYTHONPATH=.", "pytest", "-k", "not other",
                          code=1),
            {"test_x[a b]": "always_fails", "test_x[a::[{b}]* #1]": "passed",
             "test_x[2024-05-14]": "passed", "test_skip": "skipped", "test_never": "skipped",
             "(all tests)": "skipped", "test_exits": "inconclusive"})

    def test_the_tests_of_a_seed_share_one_start_but_not_their_effects(self):
        self.variables.pop("PYTHONHASHSEED", None)
        self.write("test_a.py", """import os, pytest, random
seen = []
@pytest.mark.parametrize('x', [random.random() for _ in range(2)])
def test_x(x):
    seen.append(x)
    os.mkdir('own')
    assert seen == [x]
def test_order(): assert list({'a', 'b'}) == ['a', 'b']
""")
        done = self.exec("--suite", "--seeds", "6", "--no-shrink", "pytest", code=1)
        self.assertRegex(done.stdout, r"(?s)test_order.* 18 seeds: 1 flaky, 1 disturbed")
        self.assertNotIn("starts anew", done.stderr)

    def test_a_snapshot_changes_no_result(self):
        self.write("test_a.py", """import threading, time
def test_time():
    begin = time.monotonic_ns()
    thread = threading.Thread()
    thread.start()
    thread.join()
    raise type(f"Took{time.monotonic_ns() - begin}", (Exception,), {})
def test_fine(): pass
""")
        shared, alone = (
            self.suite("--seeds", "4", "--no-shrink", "--twice", twice, "pytest", code=1)
            for twice in ("0", "1000"))
        self.assertEqual(*([one["identity"] for one in tests["test_time"]["failures"]]
                           for tests in (shared, alone)))
        self.assertIn("starts anew", self.exec("--suite", "--seeds", "1", "--no-shrink",
                                               "--shared-path", "a", "pytest", code=1).stderr)

    @slow
    def test_a_name_with_an_equals_sign_is_no_assignment(self):
        self.write("test_a.py", "import pytest\n@pytest.mark.parametrize('x', ['a=1', 'b'])\n"
                                "def test_x(x): pass\n")
        self.assertEqual(self.statuses("pytest", "test_a.py::test_x[a=1]", "-q", code=0),
                         {"test_x[a=1]": "passed"})

    def test_a_failure_replays_alone_and_a_skip_is_no_fix(self):
        self.write("test_a.py", "import random\ndef test_coin(): assert random.random() < 0.5\n"
                                "def test_fine(): pass\n")
        coin = self.suite("--seeds", "6", "--record", "found", "pytest", code=1)["test_coin"]
        self.assertEqual(coin["kind"], "no_stall")
        self.assertIn("the same run", self.call("sh", "-c", coin["repeat_shrunk"], code=1).stderr)
        self.call("sh", "-c", coin["repeat_seed"], code=1)
        self.write("test_a.py", "import pytest\ndef test_coin(): pytest.skip()\n")
        self.assertIn("skipped the test", self.call(SEEDBED, "regress", "found", code=2).stdout)

    @slow
    def test_a_hook_of_the_project_may_skip_a_failure_but_not_retry_it_away(self):
        self.write("conftest.py", """import pytest
@pytest.hookimpl(hookwrapper=True, tryfirst=True)
def pytest_runtest_makereport(item, call):
    report = (yield).get_result()
    if report.failed and item.name == 'test_offline':
        report.outcome, report.longrepr = 'skipped', ('a', 1, 'no network')
    elif report.failed:  # as pytest-retry does
        report.outcome = 'passed'
""")
        self.write("test_a.py", "def test_offline(): assert 0\ndef test_retried(): assert 0\n")
        self.assertEqual(self.statuses("--no-shrink", "pytest", code=1),
                         {"test_offline": "skipped", "test_retried": "always_fails"})

    def test_an_error_of_the_collection_is_shown(self):
        self.write("test_a.py", "import absent_module\n")
        self.assertIn("absent_module", self.exec("--suite", "pytest", code=4).stderr)


@full
class PytestPlugins(SuiteCase):
    def test_retries_hide_no_failure_and_coverage_causes_none(self):
        self.call(sys.executable, "-m", "venv", "venv")
        if subprocess.run([self.folder / "venv/bin/pip", "-q", "install", "pytest-cov",
                           "pytest-rerunfailures", "pytest-xdist"]).returncode != 0:
            self.skipTest("pip cannot install the plugins")
        self.write("test_a.py", """import pytest, threading, time
attempts = []
@pytest.mark.flaky(reruns=2)
def test_second_attempt():
    attempts.append(1)
    assert len(attempts) == 2
def test_fine(): pass
def test_leaves_a_thread(): threading.Thread(target=time.sleep, args=[1]).start()
""")
        self.assertEqual(
            self.statuses("--no-shrink", "venv/bin/pytest", "-n2", "--cov=test_a",
                          "--cov-fail-under=100", code=1),
            {"test_second_attempt": "always_fails", "test_fine": "passed",
             "test_leaves_a_thread": "passed"})


@full
@unittest.skipUnless(shutil.which("npm"), "needs Node.js and npm")
class NodeSuite(SuiteCase):
    @slow
    def test_each_test_of_a_script_of_npm_has_its_own_result(self):
        self.write("package.json", '{"scripts": {"test": "SIZE=2 node --test"}}')
        self.write("a.test.mjs", """import test, { describe } from "node:test";
            import assert from "node:assert";
            describe("a", () => { test("(same)", () => assert.equal(process.env.SIZE, "2")); });
            describe("b", () => { test("(same)", (t) => t.test("part", () => assert(false))); });
            test("later", (t) => t.skip());""")
        self.write("plain.test.js", "")
        tests = self.suite("--seeds", "1", "--no-shrink", "npm", "test", code=1)
        self.assertEqual({name: test["status"] for name, test in tests.items()}, {
            "a > (same)": "passed", "b > (same)": "always_fails", "later": "skipped",
            "(all tests)": "passed"})
        self.assertIn("a.test.mjs:4", tests["b > (same)"]["identity"])

    def test_timers_and_the_pool_of_threads_are_seen(self):
        self.write("a.test.js", """const test = require("node:test");
            const fail = () => { throw new Error(); };
            test("plain", () => Promise.resolve().then(fail));
            test("timer", () => new Promise((go) => setTimeout(go, 1)).then(fail));
            test("file", () => require("node:fs/promises").stat(".").then(fail));""")
        self.assertEqual(self.sequential_tests("node", "--test"), ["plain"])

    def test_the_report_names_two_writes_that_changed_places(self):
        self.write("a.test.js", """const fs = require("node:fs/promises");
            require("node:test")("saves", async () => {
              await Promise.all([fs.writeFile("state", "1"), fs.writeFile("state", "2")]);
              require("node:assert").equal(await fs.readFile("state", "utf8"), "2");
            });""")
        self.assertIn('state changed places: "2" came before "1"',
                      self.exec("--suite", "--seeds", "40", "node", "--test", code=1).stdout)


@full
@unittest.skipUnless(shutil.which("mvn"), "needs Maven")
class MavenSuite(SuiteCase):
    def project(self, library, source):
        group, artifact, version = library.split(":")
        self.write("pom.xml", f"""<project><modelVersion>4.0.0</modelVersion>
            <groupId>a</groupId><artifactId>a</artifactId><version>1</version>
            <properties><maven.compiler.source>8</maven.compiler.source>
              <maven.compiler.target>8</maven.compiler.target></properties>
            <dependencies><dependency><groupId>{group}</groupId><artifactId>{artifact}</artifactId>
              <version>{version}</version></dependency></dependencies>
            <build><testSourceDirectory>.</testSourceDirectory><plugins><plugin>
              <artifactId>maven-surefire-plugin</artifactId><version>3.5.2</version>
              <configuration><argLine>-Da=1</argLine><rerunFailingTestsCount>2</rerunFailingTestsCount>
                <jvm>${{java.home}}/bin/java</jvm>
                <systemPropertyVariables><b>2</b></systemPropertyVariables></configuration>
            </plugin></plugins></build></project>""")
        self.write("ShopTest.java", source + """
            static int attempts;
            @Test public void secondAttempt() { assert ++attempts == 2; }
            @Test public void settings() {
              assert (System.getProperty("a") + System.getProperty("b")).equals("12");
            }
            @Test public void other() {}
            }""")

    def expect_results(self, excluded):
        self.assertEqual(
            self.statuses("--no-shrink", "mvn", "-q", "test", "-Dtest=ShopTest#s*",
                          "-DexcludedGroups=" + excluded, code=1),
            {"secondAttempt": "always_fails", "settings": "passed", "skips": "skipped",
             "stops": "skipped"})

    def test_junit_5_has_the_settings_of_surefire(self):
        self.project("org.junit.jupiter:junit-jupiter:5.11.4", """import org.junit.jupiter.api.*;
            class ShopTest {
            @Test @Disabled void skips() {}
            @Test void stops() { Assumptions.assumeTrue(false); }
            @Test @Tag("slow") void slow() {}""")
        self.expect_results(excluded="slow")

    def test_junit_4_has_them_too(self):
        self.project("junit:junit:4.13.2", """import org.junit.*;
            public class ShopTest {
            @Test @Ignore public void skips() {}
            @Test public void stops() { Assume.assumeTrue(false); }
            @org.junit.experimental.categories.Category(Cloneable.class)
            @Test public void slow() {}""")
        self.expect_results(excluded="java.lang.Cloneable")

    def test_regress_builds_the_test_again(self):
        source = "public class ShopTest { @org.junit.Test public void a() { assert %s; } }"
        self.project("junit:junit:4.13.2", "")
        self.write("ShopTest.java", source % "false")
        self.statuses("--no-shrink", "--record", "found", "mvn", "test", code=1)
        self.call(SEEDBED, "regress", "found", code=1)
        self.write("ShopTest.java", source % "true")
        self.assertIn("stays fixed", self.call(SEEDBED, "regress", "found").stdout)
