// Python's unittest. Seedbed only watches it, to learn which tests a plain command of `exec` runs.
// For a suite, pytest runs the same tests.
#include <algorithm>
#include <filesystem>
#include <fstream>

#include "sim/programs/runners/command_words.h"
#include "sim/programs/runners/plugins.h"
#include "sim/programs/runners/runner_table.h"

namespace seedbed::runners {
namespace {

// The interpreter's own options come before this word, which is "-m" or a script.
CommandWords::const_iterator main_word_of_python(const CommandWords& words) {
  auto word = words.begin() + 1;
  for (; word != words.end() && word->starts_with('-') && *word != "-m"; ++word) {
    if (*word == "-c") return words.end();
    if ((*word == "-W" || *word == "-X") && word + 1 != words.end()) ++word;
  }
  return word;
}

bool is_unittest(const SuiteRequest& request) {
  const CommandWords& words = request.command;
  const auto word = main_word_of_python(words);
  if (!std::filesystem::path(words.front()).filename().native().starts_with("python") ||
      word == words.end())
    return false;
  if (*word == "-m") return word + 1 != words.end() && word[1] == "unittest";
  std::ifstream script(request.directory / *word);
  for (std::string line; std::getline(script, line);) {
    if (line.find("unittest.main(") != std::string::npos) return true;
  }
  return false;
}

SuiteTest watch_unittest(const SuiteRequest& request) {
  CommandWords words = request.command;
  words.insert(main_word_of_python(words), path_of_plugin("seedbed_unittest.py"));
  return {.command = joined_words({request.launcher, words}),
          .directory = request.directory,
          .runner = "unittest"};
}

}  // namespace

TestRunner unittest_runner() {
  return {.name = "unittest",
          .commands = "",
          .recognises = is_unittest,
          .list = nullptr,
          .watch = watch_unittest,
          .read_results = read_plugin_results,
          .has_plugin = true,
          .prints_ids = true};
}

}  // namespace seedbed::runners
