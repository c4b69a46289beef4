// The help groups verbs and options, and its examples fit the program that prints them.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "sim/core/strings.h"
#include "tests/places/places.h"
#include "tests/shell/shell.h"

namespace seedbed {
namespace {

// A heading of the help, and the first word of each entry below it.
struct HelpSection {
  std::string heading;
  std::vector<std::string> names;
};

// The sections between the usage line and the examples or exit codes.
std::vector<HelpSection> sections_of_help(const std::string& help) {
  std::vector<HelpSection> sections;
  for (const std::string& line : split_words(help.substr(help.find("Usage:")), "\n")) {
    if (line == "Examples:" || line == "Exit codes:") break;
    const size_t indent = line.find_first_not_of(' ');
    if (indent == 0 && line.ends_with(':')) sections.push_back({.heading = line});
    if (indent == 2 && !sections.empty())
      sections.back().names.push_back(split_words(line, " ").front());
  }
  return sections;
}

class Help : public ::testing::Test {
 protected:
  std::string output(const std::string& words, const std::string& name = "seedbed") const {
    const Ran ran = shell.run("COLUMNS=80 " + program(name) + " " + words);
    EXPECT_EQ(ran.code, 0) << words << ": " << ran.err;
    return ran.out;
  }
  std::vector<std::string> verbs(const std::string& name = "seedbed") const {
    return split_words(output("completion --words ''", name), "\n");
  }

  Shell shell;
};

TEST_F(Help, ListsEveryVerbUnderATaskWithTheFirstStepsOnTop) {
  for (const char* name : {"seedbed", "seedbed_without_protocols_lean", "dice_program"}) {
    SCOPED_TRACE(name);
    std::vector<std::string> headings;
    std::vector<std::string> listed;
    for (const HelpSection& section : sections_of_help(output("--help", name))) {
      if (section.heading == "Options:") continue;
      headings.push_back(section.heading);
      listed.insert(listed.end(), section.names.begin(), section.names.end());
      EXPECT_LE(section.names.size(), 7u) << section.heading;
    }
    const std::vector<std::string> tasks{
        "First steps:",      "Find bugs:",       "Reproduce a failure:",
        "Understand a run:", "Compare systems:", "Other commands:"};
    EXPECT_EQ(headings, tasks);
    EXPECT_EQ(listed, verbs(name));
  }
}

TEST_F(Help, HasNoLongListOfOptions) {
  std::vector<std::string> commands = verbs();
  for (const HelpSection& section : sections_of_help(output("help learn"))) {
    if (section.heading == "Options:") continue;
    for (const std::string& name : section.names) commands.push_back("learn " + name);
  }
  for (const std::string& command : commands) {
    const std::vector<HelpSection> sections = sections_of_help(output("help " + command));
    EXPECT_FALSE(sections.empty()) << command;
    for (const HelpSection& section : sections) {
      const bool is_ungrouped = std::ranges::count(section.names, "-h,--help") > 0;
      EXPECT_FALSE(section.names.empty()) << command << ", " << section.heading;
      EXPECT_LE(section.names.size(), is_ungrouped ? 6u : 10u)
          << command << ", " << section.heading;
    }
  }
}

TEST_F(Help, UsesOnlyExistingOptionsInExamples) {
  std::string examples;
  std::vector<std::string> commands = verbs();
  commands.emplace_back();  // the program's own help
  for (const std::string& command : commands) {
    const std::string help = output("help " + command);
    ASSERT_NE(help.find("Examples:"), std::string::npos) << command;
    examples += help.substr(help.find("Examples:"));
  }
  for (const std::string& verb : verbs()) {
    if (verb == "learn" || verb == "maelstrom") continue;  // their subcommands have the options
    const auto options = split_words(output("completion --words " + verb + " --"), "\n");
    for (const std::string& line : split_words(examples, "\n")) {
      if (!line.starts_with("  seedbed " + verb + " ")) continue;
      for (const std::string& word : split_words(line.substr(0, line.find(" -- ")), " ")) {
        EXPECT_TRUE(!word.starts_with("--") || std::ranges::count(options, word) == 1) << line;
      }
    }
  }
}

TEST_F(Help, ShowsComposeExamplesOnlyInAProgramThatCanRunThem) {
  for (const char* words : {"", "help", "help run", "help hunt", "help test"}) {
    EXPECT_NE(output(words).find("compose.yaml"), std::string::npos) << words;
    EXPECT_EQ(output(words, "dice_program").find("compose.yaml"), std::string::npos) << words;
  }
}

TEST_F(Help, CallsAUsersProgramByItsName) {
  for (const char* words : {"", "help", "help run", "help completion"})
    EXPECT_EQ(output(words, "dice_program").find("seedbed "), std::string::npos) << words;
  EXPECT_NE(output("help export", "dice_program").find("dice export history.bincode --to seedbed "),
            std::string::npos);
}

TEST(DetailsFlag, LengthensTheSummaryOfARun) {
  const Shell shell;
  ASSERT_EQ(shell.run("seedbed run kv/faults --seed 7 --trace a.trace --record a.repro").code, 0);
  for (const std::string words :
       {"run kv/faults --seed 7", "replay a.trace", "replay a.repro", "check a.trace"}) {
    const Ran brief = shell.run("seedbed " + words);
    const Ran detailed = shell.run("seedbed " + words + " --details");
    EXPECT_EQ(detailed.code, 0) << words;
    EXPECT_GT(std::ranges::count(detailed.out, '\n'), std::ranges::count(brief.out, '\n')) << words;
  }
  EXPECT_TRUE(is_one_error(shell.run("seedbed check a.trace --model kv --details").err,
                           "--details: needs a trace"));
}

}  // namespace
}  // namespace seedbed
