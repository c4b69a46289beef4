// SuiteHost: what a test runner may do to find the tests of a command. The driver implements it.
#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sim/os/process/native/build_folder.h"
#include "sim/programs/runners/command_words.h"

namespace seedbed::runners {

// Lets a build tool say how it would call each test binary: with which arguments and variables, and
// in which directory. The tool must run `sh SCRIPT BINARY ARGUMENT...` in place of each binary.
// A plugin may instead make a folder `call-*` beside the script, with the files `variables` and
// `words`. The words are the directory, the binary and the arguments, each ending in a zero.
class CallRecorder {
 public:
  virtual ~CallRecorder() = default;

  // It has the native plugins, and a file `kept` with the path of SuiteHost::folder().
  virtual std::filesystem::path folder() const = 0;
  std::string script() const { return folder() / "record_call.sh"; }
  // The groups of the result are empty. The variables that the tool has added become private.
  virtual std::vector<TestBinary> calls() const = 0;
};

struct Listing {
  std::vector<std::string> lines;  // of stdout
  std::string report;              // empty unless the runner has written one
  std::string error;  // a phrase with the last lines that it printed; empty if it succeeded
};

struct Answer {
  std::string output;   // stdout; empty if the command has failed
  std::string printed;  // stdout and stderr
};

// What a build may leave on the host.
struct BuildOutputs {
  std::vector<BuildFolder> folders = {};
  std::string tool = {};  // whose usual caches it needs, as in sim/os/process/native/tool_caches.h
  std::vector<std::filesystem::path> caches = {};  // that the tool's settings name
  std::filesystem::path workspace = {};  // the tool's own root of the project; may be empty
};

// Each function that runs a command blocks.
class SuiteHost {
 public:
  virtual ~SuiteHost() = default;

  // Runs a command with an option such as --version in a simulation, without input. The same
  // question is asked only once.
  virtual Answer answer_to(const CommandWords& question) = 0;
  // Call it once, before make_recorder() and build().
  virtual void prepare_build(const SuiteRequest& request, BuildOutputs outputs) = 0;
  // Runs a build tool outside of the simulation and without a limit, and returns its stdout. Only
  // later simulations see what it changes beside its outputs. Throws ConfigError if the tool fails.
  virtual std::string build(const CommandWords& tool) = 0;
  // Runs the command of `all`, which has no id, in a simulation without stalls. The names of tests
  // may differ from the native ones: they can depend on the date, random numbers and the machine.
  virtual Listing run_listing(const SuiteTest& all) = 0;
  virtual std::unique_ptr<CallRecorder> make_recorder() = 0;
  // Writes a file that a test's command needs into a new folder below folder(). Returns its path.
  virtual std::string keep_file(const std::string& name, std::string_view text) = 0;
  // For the files that the commands of the tests need. Each has a folder `binary-*` there.
  virtual std::filesystem::path folder() const = 0;
  virtual void warn(const std::string& sentence) = 0;
};

// The answer of the request's command to the option --version.
std::string answer_to_version(const SuiteRequest& request);

}  // namespace seedbed::runners
