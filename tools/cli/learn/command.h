// seedbed learn: carries out a parsed command line.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tools/cli/learn/verbs.h"

namespace seedbed::learn {

struct LearnArguments {
  std::optional<std::string> exercise;
  std::optional<std::string> language;
  std::optional<std::string> student;
  std::optional<std::string> folder;
  std::vector<std::string> submissions;
  std::optional<std::string> solutions;
  std::optional<std::string> key_file;
  std::optional<std::string> seeds;
  std::optional<std::string> jobs;
  std::optional<std::string> puzzle;
  std::string hints = "0";
  std::string build_limit = "2m";
  std::string time_limit = "5m";
  bool once = false;
  bool json = false;
  GradeOptions grade;
};

// Blocks. `word` is the subcommand, such as "grade". Returns the exit code.
int carry_out(const std::string& word, const LearnArguments& arguments, const Context& context);

}  // namespace seedbed::learn
