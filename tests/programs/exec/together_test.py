"""Tests of suites whose tests disturb or need each other."""

import json
import os
import shutil
import subprocess
import unittest

from harness import SEEDBED, full, quick, slow
from suite_test import SuiteCase

NAMES = """package shop
import "testing"
var names = map[string]bool{}
func TestStartsEmpty(t *testing.T) { if len(names) != 0 { t.Fatal("a name is left over") } }
func TestOne(t *testing.T) {}
func TestAddsName(t *testing.T) { names["ada"] = true }
func TestTwo(t *testing.T) {}
"""
PORT = """package port
import ("net"; "testing"; "time")
func TestOther(t *testing.T) {}
func TestListens(t *testing.T) {
    listener, err := net.Listen("tcp", "127.0.0.1:8080")
    if err != nil { t.Fatal(err) }
    time.Sleep(time.Second)
    listener.Close()
}
"""


class TogetherCase(SuiteCase):
    def partners(self, test):
        self.assertEqual(test["status"], "disturbed")
        return [other["name"] for other in test["with"]]

    def failing_sets(self, tests):
        return [{name, *self.partners(test)} for name, test in tests.items() if test["failures"]]

    def expect_plain_hunts(self, command, with_test, without_test):
        self.exec("--seeds", "1", *command, *with_test)
        self.assertIn("no test ran",
                      self.exec("--seeds", "1", *command, *without_test, code=2).stderr)

    def needs(self, test):
        return [other["name"] for other in test["needs"]]


@full
@unittest.skipUnless(shutil.which("go"), "needs Go")
class GoTogether(TogetherCase):
    GO = ("go", "test", "-vet=off")

    def setUp(self):
        super().setUp()
        self.variables.pop("GOMAXPROCS", None)
        self.write("go.mod", "module shop\ngo 1.19\n")

    def test_a_shuffle_shows_the_test_that_leaves_something_behind(self):
        self.write("shop_test.go", NAMES)
        done = self.exec("--suite", "--seeds", "20", "--record", "kept", *self.GO, "-shuffle=on",
                         code=1)
        self.assertIn("TestStartsEmpty: fails together with TestAddsName, which", done.stdout)
        self.assertEqual([file.suffix for file in (self.folder / "kept").iterdir()], [".repro"])
        repeat = done.stdout.split("repeat: ")[1].splitlines()[0]
        self.assertIn("the same run", self.call("sh", "-c", repeat, code=1).stderr)
        self.write("shop_test.go", NAMES.replace("= true", '= true; delete(names, "ada")'))
        self.call("sh", "-c", repeat)
        self.assertIn("stays fixed", self.call(SEEDBED, "regress", "kept", "--nearby", "2").stdout)
        self.write("shop_test.go", NAMES.replace("TestAddsName", "TestAdds"))
        self.assertIn("no longer has the test TestAddsName",
                      self.call(SEEDBED, "regress", "kept", code=4).stdout)

    def test_other_orders_are_tried_only_on_request(self):
        self.write("shop_test.go", NAMES)
        self.suite("--seeds", "5", *self.GO, code=0)
        tests = self.suite("--seeds", "5", "--shuffle", *self.GO, code=1)
        self.assertEqual(self.partners(tests["TestStartsEmpty"]), ["TestAddsName"])

    def test_parallel_tests_race_with_each_other(self):
        self.write("shop_test.go", """package shop
import ("sync/atomic"; "testing"; "time")
var unit atomic.Value
func measure(t *testing.T, wanted string) {
    t.Parallel()
    for i := 0; i < 20; i++ {
        time.Sleep(time.Millisecond)
        if unit.Store(wanted); unit.Load() != wanted { t.Fatal("another unit") }
    }
}
func TestMetres(t *testing.T) { measure(t, "m") }
func TestFeet(t *testing.T) { measure(t, "ft") }
func TestOther(t *testing.T) { t.Parallel() }""")
        tests = self.suite("--seeds", "20", "--shuffle", "--shrink-time", "9m", "--set",
                           "options.supervision.stall_at=sync", *self.GO, code=1)
        self.assertEqual(self.failing_sets(tests)[0], {"TestMetres", "TestFeet"})

    def test_a_test_that_needs_another_fails_only_if_the_order_varies(self):
        self.write("shop_test.go", NAMES + """
func TestFinds(t *testing.T) { if !names["ada"] { t.Fail() } }""")
        words = ("--seeds", "20", *self.GO, "-run", "Adds|Finds|One")
        for flags, status, code in (([], "passed", 0), (["-shuffle=on"], "flaky", 1)):
            test = self.suite(*words, *flags, code=code)["TestFinds"]
            self.assertEqual((test["status"], self.needs(test)), (status, ["TestAddsName"]))

    def test_packages_meet_in_a_port_unless_they_run_one_after_another(self):
        for package in ("a", "b"):
            (self.folder / package).mkdir()
            self.write(f"{package}/port_test.go", PORT)
        words = ("--seeds", "1", "--record", "kept", *self.GO)
        self.exec("--suite", *words, "-p", "1", "./...")
        self.assertRegex(self.exec("--suite", *words, "./...", code=1).stdout,
                         "TestListens: fails together with .*TestListens")
        self.assertIn("is back", self.call(SEEDBED, "regress", "kept", code=1).stdout)
        self.write("b/port_test.go", PORT.replace(":8080", ":0"))
        self.assertIn("stays fixed", self.call(SEEDBED, "regress", "kept", "--nearby", "2").stdout)

    def test_a_crash_that_names_no_test_is_shrunk_too(self):
        self.write("shop_test.go", NAMES.replace('"testing"', '("os"; "testing")') + """
func TestExits(t *testing.T) { if names["ada"] { os.Exit(3) } }""")
        tests = self.suite("--seeds", "1", *self.GO, code=1)
        self.assertEqual(self.failing_sets(tests), [{"TestExits", "TestAddsName"}])


@full
@unittest.skipUnless(shutil.which("pytest"), "needs pytest")
class PytestTogether(TogetherCase):
    def setUp(self):
        super().setUp()
        self.variables["PYTEST_DISABLE_PLUGIN_AUTOLOAD"] = "1"

    def test_one_suite_has_a_victim_and_a_test_that_builds_on_another(self):
        self.write("test_a.py", """import os, pytest
basket = []
def test_add(): basket.append("pear")
@pytest.mark.parametrize("mode", ["loud"])
def test_mode(mode): os.environ["MODE"] = mode
def test_remove(): assert basket.pop() == "pear"
def test_default(): assert "MODE" not in os.environ
""")
        words = ("--seeds", "1", "--record", "kept", "pytest")
        tests = self.suite(*words, code=1)
        self.assertEqual(self.partners(tests["test_default"]), ["test_mode[loud]"])
        self.assertEqual((tests["test_remove"]["status"], self.needs(tests["test_remove"])),
                         ("passed", ["test_add"]))
        self.assertIn("is back", self.call(SEEDBED, "regress", "kept", code=1).stdout)

    def test_a_finalizer_that_raises_fails_its_test(self):
        self.write("pytest.ini", "[pytest]\nfilterwarnings = error\n")
        self.write("test_a.py", """class Session:
    def __init__(self): self.owner = self
    def __del__(self): raise RuntimeError("never closed")
def test_opens(): Session()
""")
        version = self.call("pytest", "--version").stdout.split()[1]
        if tuple(map(int, version.split(".")[:2])) < (8, 4):
            self.skipTest("needs pytest 8.4")
        self.assertEqual(self.statuses("--no-shrink", "pytest", code=1),
                         {"test_opens": "always_fails"})


@slow
@unittest.skipUnless(shutil.which("ctest"), "needs CTest")
class CTestSuite(TogetherCase):
    def define(self, text):
        self.write("CTestTestfile.cmake", text)

    def test_properties_and_fixtures_keep_their_meaning(self):
        self.define("""add_test("a (b) <&>" true)
            add_test(fails false)
            add_test(must_fail false)
            add_test(skips sh -c "exit 77")
            add_test(off false)
            add_test(make touch made)
            add_test(use test -f made)
            add_test(left_out false)
            set_tests_properties(must_fail PROPERTIES WILL_FAIL TRUE)
            set_tests_properties(skips PROPERTIES SKIP_RETURN_CODE 77)
            set_tests_properties(off PROPERTIES DISABLED TRUE)
            set_tests_properties(make PROPERTIES FIXTURES_SETUP file)
            set_tests_properties(use PROPERTIES FIXTURES_REQUIRED file)""")
        self.assertEqual(self.statuses("--no-shrink", "ctest", "-E", "left_out", code=1), {
            "a (b) <&>": "passed", "fails": "always_fails", "must_fail": "passed",
            "skips": "skipped", "off": "skipped", "make": "passed", "use": "passed"})
        self.assertFalse((self.folder / "made").exists())

    @quick
    def test_tests_meet_in_files(self):
        self.define("""add_test(write touch file)
            add_test(other true)
            add_test(read cat file)
            add_test(clean test ! -f file)""")
        tests = self.suite("--seeds", "1", "ctest", code=1)
        self.assertEqual(self.partners(tests["clean"]), ["write"])
        self.assertEqual(self.needs(tests["read"]), ["write"])

    def test_each_shard_finds_what_its_tests_need(self):
        self.define("add_test(a touch file)\nadd_test(b cat file)")
        tests = self.suite("--seeds", "1", "--shard", "2/2", "ctest", code=0)
        self.assertEqual({name: self.needs(test) for name, test in tests.items()}, {"b": ["a"]})

    def test_a_hunt_without_any_test_is_no_pass(self):
        self.define("add_test(a true)")
        self.expect_plain_hunts(["ctest", "-R"], ["a"], ["b"])


@full
@unittest.skipUnless(os.path.exists("/usr/include/gtest/gtest.h"), "needs GoogleTest")
class GoogleTestTogether(TogetherCase):
    def test_a_shuffle_and_an_empty_filter(self):
        self.write("a.cc", """#include <gtest/gtest.h>
            static int level;
            TEST(A, Reads) { EXPECT_EQ(level, 0); }
            TEST(A, Other) {}
            TEST(B, Sets) { level = 1; }""")
        self.call("c++", "a.cc", "-lgtest_main", "-lgtest", "-pthread")
        tests = self.suite("--seeds", "20", "./a.out", "--gtest_shuffle", code=1)
        self.assertEqual(self.partners(tests["A.Reads"]), ["B.Sets"])
        self.exec("--seeds", "2", "./a.out", "--gtest_filter=A.Typo", code=2)
        self.exec("./a.out", "--gtest_filter=A.Typo")

    def test_tests_that_cannot_be_judged_together_do_not_pass(self):
        self.write("a.cc", """#include <gtest/gtest.h>
            static volatile bool spins;
            TEST(A, Sets) { spins = true; }
            TEST(A, Spins) { while (spins) {} }""")
        self.call("c++", "a.cc", "-lgtest_main", "-lgtest", "-pthread")
        words = ("--suite", "--seeds", "1", "--run-timeout", "5s", "--junit", "r.xml")
        done = self.exec(*words, "./a.out", code=2)
        self.assertRegex(done.stdout, "could not be judged together: .* --alone")
        self.assertIn('errors="1"', (self.folder / "r.xml").read_text())
        self.exec(*words, "--alone", "./a.out")


@full
@unittest.skipUnless(shutil.which("npm"), "needs Node.js and npm")
class NodeTogether(TogetherCase):
    BODY = """const seen = [];
        describe("list", () => {
          it("adds", () => { seen.push(1); });
          it("has one", () => { assert.equal(seen.length, 1); });
          it("is empty", () => { assert.equal(seen.length, 0); });
          it.skip("later", () => {});
        });"""

    def expect_results(self, *command):
        tests = self.suite("--seeds", "1", "--no-shrink", *command, code=1)
        self.assertEqual(self.partners(tests["list > is empty"]), ["list > adds"])
        self.assertEqual(self.needs(tests["list > has one"]), ["list > adds"])
        self.assertEqual(tests["list > later"]["status"], "skipped")
        self.assertFalse((self.folder / "ran").exists())

    def install(self, package, header):
        script = "NODE_OPTIONS= " + package.split("@")[0]
        self.write("package.json", json.dumps({"scripts": {"test": script}}))
        words = ["npm", "install", "--ignore-scripts", package]
        if subprocess.run(words, cwd=self.folder).returncode != 0:
            self.skipTest(f"npm cannot install {package}")
        self.write("a.test.js", header + self.BODY + 'require("fs").writeFileSync("ran", "");')

    def test_node(self):
        self.write("a.test.js", """const { describe, it } = require("node:test");
            const assert = require("node:assert");""" + self.BODY)
        self.expect_results("node", "--test")
        self.exec("--seeds", "1", "node", "--test", "--test-name-pattern=typo", code=2)

    def test_a_broken_describe_fails_no_other_test(self):
        self.write("a.test.js", """const { describe, it } = require("node:test");
            describe("orders", () => { it("adds up", () => {}); });
            describe("mail", () => { throw new Error("no server"); });""")
        self.assertEqual(self.statuses("--no-shrink", "node", "--test", code=1),
                         {"orders > adds up": "passed", "mail": "always_fails"})

    @unittest.skipUnless(shutil.which("yarn"), "needs Yarn")
    def test_yarn(self):
        self.write("package.json", '{"scripts": {"test": "node --test"}}')
        self.write("a.test.js", """const { describe, it } = require("node:test");
            const assert = require("node:assert");""" + self.BODY)
        self.variables["YARN_ENABLE_IMMUTABLE_INSTALLS"] = "false"  # the default in CI
        self.call("yarn", "install")
        self.expect_results("yarn", "test")

    def test_another_runner_gets_a_true_message(self):
        self.write("package.json", '{"scripts": {"test": "false"}}')
        self.assertIn("has failed outside of the simulation",
                      self.exec("--suite", "npm", "test", code=4).stderr)

    def test_jest(self):
        self.install("jest@29.7.0", 'const assert = require("node:assert");')
        self.expect_results("npm", "test")
        self.exec("--seeds", "1", "node_modules/.bin/jest", "-t", "typo", code=2)

    def test_vitest(self):
        self.install("vitest@3.2.4", """import assert from "node:assert";
            import { describe, it } from "vitest";""")
        self.expect_results("npx", "vitest", "run")
        self.exec("--seeds", "1", "node_modules/.bin/vitest", "run", "-t", "typo", code=2)


@full
@unittest.skipUnless(shutil.which("cargo"), "needs Cargo")
class RustTogether(TogetherCase):
    def setUp(self):
        super().setUp()
        self.write("Cargo.toml", '[package]\nname = "a"\nversion = "0.1.0"\n[lib]\npath = "a.rs"')
        self.write("a.rs", """#[test] fn a_writes() { std::fs::write("file", "").unwrap() }
            #[test] fn b_other() {}
            #[test] #[ignore] fn b_later() {}
            #[test] fn c_is_clean() { assert!(std::fs::metadata("file").is_err()) }""")

    def expect_results(self, *command):
        tests = self.suite("--seeds", "1", *command, code=1)
        self.assertEqual(self.partners(tests["c_is_clean"]), ["a_writes"])
        self.assertEqual(tests["b_later"]["status"], "skipped")

    def test_cargo(self):
        self.expect_results("cargo", "test", "--", "--test-threads=1")
        self.expect_plain_hunts(["cargo", "test", "--lib"], ["b_other"], ["typo"])

    @unittest.skipUnless(shutil.which("cargo-nextest"), "needs cargo-nextest")
    def test_nextest(self):
        self.expect_results("cargo", "nextest", "run", "-j1", "--no-fail-fast", "--lib")
        self.expect_plain_hunts(["cargo", "nextest", "run", "--lib", "--no-tests=pass"],
                                ["b_other"], ["typo"])


@full
class JavaTogether(TogetherCase):
    def expect_results(self, *command):
        self.write("ShopTest.java", """import org.junit.jupiter.api.*;
            @TestMethodOrder(MethodOrderer.MethodName.class) class ShopTest {
              static int items;
              @Test void a() { ++items; }
              @Test void b() { assert items == 1; }
              @Test void c() { assert items == 0; }
              @Test @Tag("slow") void d() { assert false; }
            }""")
        tests = self.suite("--seeds", "1", "--no-shrink", *command, code=1)
        self.assertEqual((sorted(tests), self.needs(tests["b"]), self.partners(tests["c"])),
                         (["a", "b", "c"], ["a"], ["a"]))

    def expect_meeting_in_a_port(self, annotation, *command):
        for name in "AB":
            self.write(f"{name}Test.java", f"""public class {name}Test {{
              @{annotation} public void listen{name}() throws Exception {{
                try (java.net.ServerSocket socket = new java.net.ServerSocket(8080)) {{
                  Thread.sleep(5000);
                }}
              }}
            }}""")
        tests = self.suite("--seeds", "1", "--no-shrink", *command, code=1)
        self.assertEqual(self.failing_sets(tests), [{"listenA", "listenB"}])

    def write_gradle_build(self):
        self.write("settings.gradle", "")
        self.write("build.gradle", """plugins { id 'java' }
            repositories { mavenCentral() }
            sourceSets.test.java.srcDirs = ['.']
            dependencies {
              testImplementation 'org.junit.jupiter:junit-jupiter:5.11.4'
              testRuntimeOnly 'org.junit.platform:junit-platform-launcher'
            }
            test { useJUnitPlatform { excludeTags 'slow' }; maxParallelForks = 2 }""")

    def write_pom(self, group, artifact, version):
        self.write("pom.xml", f"""<project><modelVersion>4.0.0</modelVersion>
            <groupId>a</groupId><artifactId>a</artifactId><version>1</version>
            <properties><maven.compiler.source>8</maven.compiler.source>
              <maven.compiler.target>8</maven.compiler.target></properties>
            <dependencies><dependency><groupId>{group}</groupId>
              <artifactId>{artifact}</artifactId><version>{version}</version></dependency>
            </dependencies>
            <build><testSourceDirectory>.</testSourceDirectory><plugins><plugin>
              <artifactId>maven-surefire-plugin</artifactId><version>3.5.2</version>
            </plugin></plugins></build></project>""")

    @unittest.skipUnless(shutil.which("gradle"), "needs Gradle")
    def test_gradle(self):
        self.write_gradle_build()
        self.expect_results("gradle", "test", "--tests", "Shop*")

    @unittest.skipUnless(shutil.which("gradle"), "needs Gradle")
    def test_forks_of_gradle(self):
        self.write_gradle_build()
        self.expect_meeting_in_a_port("org.junit.jupiter.api.Test", "gradle", "test",
                                      "--max-workers=2")

    @unittest.skipUnless(shutil.which("mvn"), "needs Maven")
    def test_maven(self):
        self.write_pom("org.junit.jupiter", "junit-jupiter", "5.11.4")
        self.expect_results("mvn", "-q", "test", "-DexcludedGroups=slow")
        repository = os.path.expanduser("~/.m2/repository")
        self.expect_plain_hunts(["--set", "options.supervision.stall_percent=0", "mvn", "-o",
                                 f"-Dmaven.repo.local={repository}", "surefire:test"],
                                ["-Dtest=ShopTest#a"], ["-Dgroups=typo"])

    @unittest.skipUnless(shutil.which("mvn"), "needs Maven")
    def test_threads_and_forks_of_surefire(self):
        self.write_pom("junit", "junit", "4.13.2")
        for flags in (["-Dparallel=classes", "-DthreadCount=2"], ["-DforkCount=2"]):
            self.expect_meeting_in_a_port("org.junit.Test", "mvn", "-q", "test", *flags)
        self.suite("--seeds", "1", "mvn", "-q", "test", code=0)
