// What the test runners share: they run commands outside of the simulation, and edit their words.
#pragma once

#include <filesystem>
#include <initializer_list>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/driver/flaky/suite/test_runner.h"

namespace seedbed {

CommandWords joined_words(std::initializer_list<CommandWords> parts);

// Removes each `NAME=VALUE` and `NAME VALUE` from `words`, and returns the last value.
std::optional<std::string> take_option(CommandWords& words, std::string_view name);

// The path of the file that the request runs.
std::string program_of(const SuiteRequest& request);
// True if `path` is an ELF file that contains `text`.
bool binary_contains(const std::string& path, std::string_view text);

// Blocks the first time, for at most two minutes of processor time and sleep. Returns what the
// request's command prints to stdout and stderr if it gets the option --version, and no input.
const std::string& answer_to_version(const SuiteRequest& request);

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
    entry.listing_error = error;
    return entry;
  }
};
// The binary that the request runs directly.
TestBinary binary_of(const SuiteRequest& request);

// Lets a build tool say how it would call each test binary: with which arguments and variables, and
// in which directory. The tool must run `sh SCRIPT BINARY ARGUMENT...` in place of each binary.
// A plugin may instead make a folder `call-*` beside the script, with the files `variables` and
// `words`. The words are the directory, the binary and the arguments, each ending in a zero.
class CallRecorder {
 public:
  // Writes the script into `folder`. Temporary binaries need a copy, which stays there too.
  CallRecorder(const std::filesystem::path& folder, bool copies_binaries);
  ~CallRecorder();
  CallRecorder(const CallRecorder&) = delete;
  CallRecorder& operator=(const CallRecorder&) = delete;

  std::string script() const { return calls_ / "record.sh"; }
  // Writes an executable file beside the script, and returns its path.
  std::string add_file(const std::string& name, std::string_view text) const;
  // Blocks, without a limit. Returns the tool's stdout. Throws ConfigError if the tool fails.
  static std::string run(const CommandWords& tool);
  // The groups of the result are empty. The variables that the tool has added become private.
  std::vector<TestBinary> calls() const;

 private:
  std::filesystem::path calls_;
};

// The last lines of `text`, within a few thousand bytes.
std::string last_lines_of(std::string_view text);

// The plugins that run or are compiled outside of the simulation, by the names of their files.
std::map<std::string, std::string> native_plugins();

}  // namespace seedbed
