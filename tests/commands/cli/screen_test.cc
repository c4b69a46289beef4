// What is printed fits the reader's terminal: no word and no command is broken in two.
#include <gtest/gtest.h>

#include <algorithm>
#include <sstream>

#include "tests/places/places.h"
#include "tests/shell/shell.h"

namespace seedbed {
namespace {

std::vector<std::string> lines_of(const std::string& text) {
  std::vector<std::string> lines;
  std::istringstream in(text);
  for (std::string line; std::getline(in, line);) lines.push_back(line);
  return lines;
}

// A line may be longer than the terminal is wide only if it is a single command.
void expect_fits(const std::string& text, size_t columns) {
  for (const std::string& line : lines_of(text)) {
    const std::string begin = line.substr(std::min(line.find_first_not_of(' '), line.size()));
    const bool command = begin.starts_with("seedbed ") || begin.starts_with("eval ") ||
                         begin.starts_with(program("cli_program")) ||
                         begin.starts_with(program("seedbed"));
    if (command) continue;
    EXPECT_LE(line.size(), columns) << line;
  }
}

TEST(Screen, EverythingFitsItsWidth) {
  const Shell shell;
  const std::vector<std::string> commands{"seedbed",
                                          "seedbed list",
                                          "seedbed list checks",
                                          "seedbed list faults",
                                          "seedbed list levels",
                                          "seedbed list mutants",
                                          "seedbed run kv/faults --seed 7",
                                          "seedbed run kv/faults --seed 7 --mutant kv.forgetful",
                                          "seedbed hunt kv/faults --seeds 20",
                                          "seedbed help"};
  for (const size_t columns : {80u, 120u}) {
    const std::string width = "COLUMNS=" + std::to_string(columns) + ' ';
    for (const std::string& command : commands) {
      SCOPED_TRACE(width + command);
      expect_fits(shell.run(width + command).out, columns);
    }
    std::istringstream verbs(shell.run("seedbed completion --words ''").out);
    for (std::string verb; std::getline(verbs, verb);) {
      SCOPED_TRACE(verb);
      const Ran help = shell.run(width + "seedbed help " + verb);
      EXPECT_EQ(help.code, 0);
      expect_fits(help.out, columns);
    }
  }
}

TEST(Screen, TheOverviewAndAPassFit24LinesOf80Columns) {
  const Shell shell;
  const std::string seedbed = "COLUMNS=80 " + program("seedbed");
  EXPECT_LT(lines_of(shell.run(seedbed + " list").out).size(), 24u);
  for (const std::string scenario : {"crdt/counter", "isolation/crashes", "outbox/calm"}) {
    const std::string out = shell.run(seedbed + " run " + scenario + " --seed 3").out;
    EXPECT_LE(lines_of(out).size(), 24u) << out;
    EXPECT_TRUE(out.starts_with("PASS")) << out;
  }
}

TEST(Screen, HelpExplainsACommandAsItsOptionDoes) {
  const Shell shell;
  EXPECT_EQ(shell.run("seedbed help run").out, shell.run("seedbed run --help").out);
  EXPECT_EQ(shell.run("seedbed help").out, shell.run("seedbed --help").out);
  EXPECT_TRUE(is_one_error(shell.run("seedbed help rnu").err, "(try: seedbed run --help)"));
}

TEST(Completion, KnowsWhatMayComeNext) {
  const Shell shell;
  const auto after = [&](const std::string& words) {
    return shell.run("seedbed completion --words " + words).out;
  };
  EXPECT_EQ(after("ru"), "run\n");
  EXPECT_EQ(after("run kv/f"), "kv/faults\n");
  EXPECT_EQ(after("run kv/calm --tr"), "--trace\n");
  EXPECT_EQ(after("run kv/calm --mutant kv.forg"), "kv.forgetful\n");
  EXPECT_EQ(after("run kv/calm --seed ''"), "") << "a number";
  EXPECT_EQ(after("list mut"), "mutants\n");
  EXPECT_EQ(after("list mutants ''"), "kv\n");
  EXPECT_EQ(after("nonsense ''"), "");
  for (const std::string name : {"bash", "zsh", "fish"}) {
    EXPECT_EQ(shell.run("seedbed completion " + name).code, 0);
  }
  EXPECT_EQ(shell.run("seedbed completion tcsh").code, 4);
}

TEST(Completion, WorksInBash) {
  const Shell shell;
  const Ran ran = shell.run(
      "bash -c 'eval \"$(seedbed completion bash)\"; COMP_WORDS=(seedbed run kv/f); COMP_CWORD=2; "
      "_seedbed; echo \"${COMPREPLY[@]}\"'");
  EXPECT_EQ(ran.out, "kv/faults\n") << ran.err;
}

}  // namespace
}  // namespace seedbed
