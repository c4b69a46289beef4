// Programs that link one protocol or none, which tools/seedbed builds instead of the full one.
#include <gtest/gtest.h>

#include <string>

#include "tests/pattern/pattern.h"
#include "tests/places/places.h"
#include "tests/shell/shell.h"

namespace seedbed {
namespace {

class PartialProgram : public ::testing::Test {
 protected:
  std::string output_of(const std::string& name, const std::string& words) const {
    const Ran ran = shell.run(program(name) + " " + words);
    EXPECT_EQ(ran.code, 0) << name << " " << words;
    EXPECT_EQ(ran.err, "") << name << " " << words;
    return ran.out;
  }

  Shell shell;
};

// A new protocol, or a changed summary, belongs into protocols/list.txt.
TEST_F(PartialProgram, ListsWhatTheFullOneDoes) {
  for (const char* words : {"list protocols", "list scenarios", "list scenarios bank",
                            "list faults", "list formats", "list models", "list levels", "help"}) {
    const std::string full = output_of("seedbed", words);
    EXPECT_EQ(output_of("seedbed_without_protocols", words), full) << words;
    EXPECT_EQ(output_of("seedbed_without_protocols_lean", words), full) << words;
    EXPECT_EQ(output_of("seedbed_with_isolation", words), full) << words;
  }
}

TEST_F(PartialProgram, HasTheWholeHelpAndCompletionWithoutTheOptionalParts) {
  for (const char* words :
       {"help run", "help hunt", "help check", "help replay", "help serve", "help compose",
        "help exec", "help learn", "learn grade --help", "completion bash",
        "completion --words run --r", "completion --words check --format j"}) {
    EXPECT_EQ(output_of("seedbed_without_protocols_lean", words), output_of("seedbed", words))
        << words;
  }
}

TEST_F(PartialProgram, RecordsTheSameRunWithoutTheOptionalParts) {
  output_of("seedbed_with_raft_lean", "run raft/partitions --seed 1 --twice --trace lean.trace");
  output_of("seedbed", "replay lean.trace");
}

TEST_F(PartialProgram, SaysHowToGetTheOptionalPartsBeforeItPrints) {
  shell.write("history.edn", "{:process 0, :type :invoke, :f :read, :value nil}");
  for (const char* words :
       {" run raft/calm --real", " serve raft/calm", " check history.edn", " list syscalls",
        " analyze access history.edn", " compose compose.yaml", " exec -- true", " learn",
        " replay any.trace --debug-at failure", " hunt raft/calm --seeds 1 --coverage"}) {
    const Ran ran = shell.run(program("seedbed_with_raft_lean") + words);
    EXPECT_EQ(ran.code, 4) << words;
    EXPECT_EQ(ran.out, "") << words;
    EXPECT_EQ(ran.err,
              "seedbed: error: this command needs parts that a lean build leaves out: use "
              "tools/seedbed\n")
        << words;
  }
}

TEST_F(PartialProgram, LeavesOutTheNumbersThatItDoesNotKnow) {
  std::string full = output_of("seedbed", "list");
  const Regex unknown("(\n  (versions|checks|mutants|probes|workloads) +)[0-9]+");
  const Regex spaces(" +");
  full = spaces.replace(unknown.replace(full, "$1"), " ");
  EXPECT_EQ(spaces.replace(output_of("seedbed_with_isolation", "list"), " "), full);
}

// Checks of other protocols have the word "isolation" in them.
TEST_F(PartialProgram, ListsTheSameOfItsOwnProtocol) {
  for (const std::string what : {"checks", "mutants", "options", "probes"}) {
    const std::string words = "list " + what + " isolation --json";
    EXPECT_EQ(output_of("seedbed_with_isolation", words), output_of("seedbed", words)) << words;
  }
}

TEST_F(PartialProgram, SaysHowToGetTheSystemsThatItLacks) {
  for (const char* words : {" run raft/calm", " list mutants raft", " choose --transactions",
                            " learn grade --exercise ride-sharing"}) {
    const Ran ran = shell.run(program("seedbed_for_programs") + words);
    EXPECT_EQ(ran.code, 4) << words;
    EXPECT_EQ(ran.out, "") << words;
    EXPECT_NE(ran.err.find("without SEEDBED_SYSTEMS"), std::string::npos) << ran.err;
  }
}

TEST_F(PartialProgram, WarnsOfAScenarioOfAnUnknownProtocol) {
  shell.write("mine/typo.textproto", "protocol: 'rfat'");
  const Ran ran =
      shell.run(program("seedbed_without_protocols") + " list scenarios --scenarios mine");
  EXPECT_EQ(ran.out, "");
  EXPECT_NE(ran.err.find("rfat"), std::string::npos) << ran.err;
}

}  // namespace
}  // namespace seedbed
