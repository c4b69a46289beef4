// What the test runners share: they run commands outside of the simulation, and edit their words.
#pragma once

#include <filesystem>
#include <initializer_list>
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

struct NativeAnswer {
  std::string output;  // stdout
  std::string error;   // a phrase with the last lines that it printed; empty if it succeeded
};
// Blocks, for at most two minutes of processor time and sleep. The command gets no input.
NativeAnswer ask_natively(const CommandWords& command, const std::filesystem::path& directory);

// How a test binary is called.
struct TestBinary {
  std::string group;
  CommandWords launcher;
  std::string path;
  CommandWords arguments;
  std::filesystem::path directory;

  CommandWords command_with(const CommandWords& words) const {
    return joined_words({launcher, {path}, words});
  }
  // The entry that stands for its tests if they cannot be listed.
  SuiteTest unlisted(const std::string& error) const {
    return {group, "(all tests)", command_with(arguments), directory, error};
  }
};
// The binary that the request runs directly.
TestBinary binary_of(const SuiteRequest& request);

// Lets a build tool say how it would call each test binary: with which arguments and variables, and
// in which directory. The tool must run `sh SCRIPT BINARY ARGUMENT...` in place of each binary.
class CallRecorder {
 public:
  // Writes the script into `folder`. Temporary binaries need a copy, which stays there too.
  CallRecorder(const std::filesystem::path& folder, bool copies_binaries);
  ~CallRecorder();
  CallRecorder(const CallRecorder&) = delete;
  CallRecorder& operator=(const CallRecorder&) = delete;

  std::string script() const { return calls_ / "record.sh"; }
  // Blocks, without a limit. The groups of the result are empty. Throws ConfigError if the tool
  // fails.
  std::vector<TestBinary> record(const CommandWords& tool) const;

 private:
  std::filesystem::path calls_;
};

// The last lines of `text`, within a few thousand bytes.
std::string last_lines_of(std::string_view text);

}  // namespace seedbed
