// What the test runners share to read and edit commands.
#pragma once

#include <filesystem>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

#include "sim/programs/runners/test_runner.h"

namespace seedbed::runners {

CommandWords joined_words(std::initializer_list<CommandWords> parts);

// Removes each `NAME=VALUE` and `NAME VALUE` from `words`, and returns the last value.
std::optional<std::string> take_option(CommandWords& words, std::string_view name);
// Removes each word `NAME` and `NAME=VALUE`. Returns true if there was one.
bool take_flag(CommandWords& words, std::string_view name);

// The path of the file that the request runs.
std::string program_of(const SuiteRequest& request);
// True if `path` is an ELF file that contains `text`.
bool binary_contains(const std::string& path, std::string_view text);
// True if `path` is a script that contains `text`.
bool script_contains(const std::string& path, std::string_view text);
// The path of one of simulated_plugins() within a run.
std::string path_of_plugin(std::string_view name);

// The value that the request's command would find in that variable; empty if it is not set.
std::string variable_of(const SuiteRequest& request, const std::string& name);
// The `launcher` that also makes these assignments.
CommandWords with_variables(const CommandWords& launcher, const CommandWords& assignments);

// How a test binary is called.
struct TestBinary {
  std::string group;
  CommandWords launcher;
  std::string path;
  CommandWords arguments;
  std::filesystem::path directory;

  // A call with `words` in the place of the arguments. Without a name, it is one that lists tests.
  SuiteTest call(const std::string& runner, const CommandWords& words,
                 const std::string& name = "") const {
    return {group, name, joined_words({launcher, {path}, words}), directory, runner, name};
  }
  // The entry that stands for its tests if they cannot be listed.
  SuiteTest unlisted(const std::string& error) const {
    SuiteTest entry = call("", arguments, "(all tests)");
    entry.id.clear();
    entry.listing_error = error;
    return entry;
  }
};
// The binary that the request runs directly.
TestBinary binary_of(const SuiteRequest& request);

// The last lines of `text`, within a few thousand bytes.
std::string last_lines_of(std::string_view text);

}  // namespace seedbed::runners
