// The package seedbedtest, through the hunts of go/hunts_test.go.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/pattern/pattern.h"
#include "tests/places/places.h"
#include "tests/programs/libraries/user_shell.h"

namespace seedbed {
namespace {

class GoTest : public ::testing::Test {
 protected:
  void SetUp() override {
    if (const std::string why = shell_.missing_tools("go"); !why.empty()) GTEST_SKIP() << why;
    const Ran copied =
        shell_.run("cp -r '" + repository() + "/tests/programs/libraries/go' first && " +
                   "cd first && go mod edit -replace 'seedbed=" + repository() +
                   "/nodes/go/seedbed' && go test -vet=off -c -o ../hunts");
    ASSERT_EQ(copied.code, 0) << copied.out;
  }

  // Runs one test of the binary that SetUp() has built.
  Ran hunt(const std::string& test, const std::string& variables = "") const {
    return shell_.run("cd first && SEEDBED_WORKERS=1 SEEDBED_SHRINK_TIME=100ms " + variables +
                      " ../hunts -test.v -test.run '^" + test + "$'");
  }

  static void expect(const Ran& ran, int code, const std::vector<std::string>& texts) {
    EXPECT_EQ(ran.code, code) << ran.out;
    for (const std::string& text : texts) EXPECT_TRUE(mentions(ran, text));
  }

  UserShell shell_;
};

TEST_F(GoTest, AKeptReproducerFailsInAnotherCheckoutUntilTheBugIsFixed) {
  for (const char* name : {"old", "new"})
    shell_.write(std::string(name) + ".sh", R"(cat >/dev/null; echo '{"findings": []}')");
  const Ran found = hunt("TestCrashes", "CHECKER='sh ../old.sh' SEEDBED_SHRINK_TIME=1s");
  expect(found, 1, {"Linearizable", "crash", "reproducer:  testdata/seedbed/TestCrashes_it_s_"});
  EXPECT_EQ(shell_.run("grep -r -e seedbed-cli- -e seedbedtest first/testdata").out, "");

  shell_.run("mv first 'second one' && rm hunts old.sh && echo 'var more int' >>second*/*_test.go");
  const std::string test = "cd 'second one' && export CHECKER='sh ../new.sh' SEEDBED_WORKERS=1 " +
                           std::string("SEEDBED_SHRINK_TIME=100ms && ");
  RegexMatch repeat;
  ASSERT_TRUE(Regex("repeat: +(.*=(\\d+))").search(found.out, &repeat));
  const std::string binary = " ../hunts -test.v -test.run TestCrashes";
  expect(shell_.run(test + "sed -i '1s/^/\xEF\xBB\xBF/; s/$/\r/' testdata/*/*/* && " +
                    "go test -vet=off -c -o ../hunts &&" + binary),
         1, {"a kept reproducer still fails: Linearizable"});
  expect(shell_.run(test + "FIXED=1" + binary), 0, {"no longer shows its failure", "1..4"});
  expect(shell_.run(test + "FIXED=1 CHANGED=1" + binary), 0, {"no longer shows its failure"});
  expect(shell_.run(test + "CHANGED=1" + binary), 1, {"a kept reproducer still fails"});
  expect(shell_.run(test + repeat[1]), 1,
         {"seeds " + repeat[2] + ".." + repeat[2], "Linearizable"});
  expect(shell_.run(test + "for file in testdata/*/*/*; do echo 'script {' >$file; done;" + binary),
         1, {"a kept reproducer is damaged", "testdata/seedbed/"});
}

TEST_F(GoTest, ACheckerFunctionReportsItsFinding) {
  expect(hunt("TestCheckerFinds"), 1, {"only reads: c2 wrote x"});
}

TEST_F(GoTest, EachWayToFailAGoTestFailsItWithItsMessageInEachPlace) {
  const auto hunt_in = [&](const std::string& place, const std::string& how) {
    return hunt("TestFailure$/^" + place, "SEEDBED_SHRINK_TIME=1ms SEEDBED_SEED=1 HOW=" + how);
  };
  for (const char* place :
       {"turn", "parent", "goroutine", "checker", "unawaited", "running", "start"}) {
    expect(hunt_in(place, "Unchanged"), 0, {"--- PASS: TestFailure/" + std::string(place)});
    for (const char* how : {"Error", "Errorf", "Fatal", "Fatalf", "Fail", "FailNow", "Skip"})
      expect(hunt_in(place, how), 1, {"seed 1: testing.T: ", "hunts_test.go:", "a wrong balance"});
    expect(hunt_in(place, "Panic"), 1, {"panic: a wrong balance"});
  }
}

TEST_F(GoTest, RolesOfRealServersHaveVariablesFilesAndASetUp) {
  const Ran ran = hunt("TestRoleFields");
  if (mentions(ran, "need the supervisor")) GTEST_SKIP() << ran.out;
  expect(ran, 0, {"--- PASS: TestRoleFields/{braces}"});
}

TEST_F(GoTest, AFunctionIsAClientOfEtcd) {
  if (shell_.run("command -v etcd && command -v etcdctl").code != 0)
    GTEST_SKIP() << "package etcd-server or etcd-client is not installed";
  const Ran ran = hunt("TestEtcd");
  if (mentions(ran, "need the supervisor")) GTEST_SKIP() << ran.out;
  expect(ran, 0, {"--- PASS: TestEtcd"});
  expect(hunt("TestEtcd", "CACHED_READS=1 SEEDBED_SHRINK_TIME=1ms"), 1, {"Linearizable"});
}

TEST_F(GoTest, BrokenProgramsFailWithTheirName) {
  expect(hunt("TestClientPanics"), 1,
         {"ProgramRuns: c2 (user", "out of ideas", "| at hunts_test.go:"});
  expect(hunt("TestClientPrintsNonsense"), 1, {"SpeaksProtocol: c2 (user", "nonsense"});
  expect(hunt("TestCheckerPanics"), 1, {"CheckerRuns", "checker.0", "panic: no"});
  expect(hunt("TestCheckerPrintsNonsense"), 1, {"CheckerRuns", "echo nonsense"});
  EXPECT_NE(shell_.run("test -e first/testdata").code, 0) << "these need no reproducer";
  expect(hunt("TestTurnNeverEnds"), 1, {"c2 (user) never finished a turn"});
  expect(hunt("TestNondeterministic"), 1, {"nondeterminism: two runs of this seed differ"});
}

TEST_F(GoTest, AHuntThatShowsTooLittleFails) {
  expect(hunt("TestNothingJudges"), 1, {"4 of 4 runs were inconclusive", "has shown nothing"});
  expect(hunt("TestCheckerExaminesNothing"), 1, {"4 of 4 runs were inconclusive"});
  expect(hunt("TestSomeInconclusive"), 1, {"of 8 runs", "exceeds MaxInconclusivePercent"});
  expect(hunt("TestGap"), 1, {"the test has gaps", "sometimes: rare"});
  expect(hunt("TestGap", "SEEDBED_SEED=0x10"), 0, {"seeds 16..16", "the test has gaps"});
  expect(hunt("TestAllowedGap"), 0, {"the test has gaps"});
  expect(hunt("TestDefaultFaults"), 0, {"never fired"});
  const Ran quiet = shell_.run("cd first && ../hunts -test.run TestAllowedGap");
  expect(quiet, 0, {"TestAllowedGap: warning: ", "sometimes: rare"});
}

TEST_F(GoTest, AnInterruptedHuntFails) {
  shell_.write("wrapper", "#!/bin/sh\nCOMMAND_ID=$$ exec seedbed \"$@\"\n");
  shell_.run("chmod +x wrapper");
  expect(hunt("TestInterrupted", "SEEDBED_COMMAND=../wrapper"), 1,
         {"the hunt was interrupted after", "of 1000000 seeds"});
}

TEST_F(GoTest, BadInputIsNamed) {
  expect(hunt("TestUnknownFault"), 1,
         {"the scenario is invalid", "scenario.json:", R"("fault": "crush")"});
  expect(hunt("TestRoleWithoutProgram"), 1, {"role \"user\" needs either Func or Command"});
  expect(hunt("TestTwoHunts"), 1, {"only once"});
  expect(hunt("TestPasses", "SEEDBED_SEED=seven"), 1, {"SEEDBED_SEED is \"seven\": expected"});
  expect(hunt("TestPasses", "SEEDBED_EXPLORER=best"), 1, {"--explorer best: expected"});
  expect(hunt("TestPasses", "SEEDBED_SEEDS=0"), 1, {"SEEDBED_SEEDS is \"0\": expected"});
  expect(hunt("TestPasses", "PATH=/nowhere"), 1, {"there is no command seedbed", "pip install"});
  expect(hunt("TestPasses", "SEEDBED_COMMAND=true"), 1, {"ended without a result"});
}

TEST_F(GoTest, TheCacheOfResultsDoesNotHideAChangeOfSeedbed) {
  shell_.write("wrapper", "#!/bin/sh\nexec seedbed \"$@\"\n");
  const std::string test = "SEEDBED_COMMAND=$PWD/wrapper; export SEEDBED_COMMAND; cd first && " +
                           std::string("go test -vet=off -run TestPasses .");
  expect(shell_.run("chmod +x wrapper; " + test), 0, {"ok"});
  shell_.write("wrapper", "#!/bin/sh\necho changed >&2; exit 3\n");
  expect(shell_.run(test), 1, {"changed"});
}

}  // namespace
}  // namespace seedbed
