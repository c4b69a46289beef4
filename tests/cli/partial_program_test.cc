// Programs that link one protocol or none, which tools/seedbed builds instead of the full one.
#include <gtest/gtest.h>

#include <regex>
#include <string>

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

// A new protocol, or a changed summary, belongs into tools/cli/program/summaries.cc.
TEST_F(PartialProgram, ListsWhatTheFullOneDoes) {
  for (const char* words : {"list protocols", "list scenarios", "list scenarios bank",
                            "list faults", "list formats", "list models", "list levels", "help"}) {
    const std::string full = output_of("seedbed", words);
    EXPECT_EQ(output_of("seedbed_without_protocols", words), full) << words;
    EXPECT_EQ(output_of("seedbed_with_isolation", words), full) << words;
  }
}

TEST_F(PartialProgram, LeavesOutTheNumbersThatItDoesNotKnow) {
  std::string full = output_of("seedbed", "list");
  const std::regex unknown("(\n  (versions|checks|mutants|probes|workloads) +)[0-9]+");
  const std::regex spaces(" +");
  full = std::regex_replace(std::regex_replace(full, unknown, "$1"), spaces, " ");
  EXPECT_EQ(std::regex_replace(output_of("seedbed_with_isolation", "list"), spaces, " "), full);
}

// Checks of other protocols have the word "isolation" in them.
TEST_F(PartialProgram, ListsTheSameOfItsOwnProtocol) {
  for (const std::string what : {"checks", "mutants", "options", "probes"}) {
    const std::string words = "list " + what + " isolation --json";
    EXPECT_EQ(output_of("seedbed_with_isolation", words), output_of("seedbed", words)) << words;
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
