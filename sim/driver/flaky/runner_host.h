// RunnerHost: runs the commands with which a test runner finds its tests.
//
//   RunnerHost host({.scenario = scenario, .folder = folder});
//   const runners::SuiteRequest request = host.request_for(command, directory);
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "sim/programs/runners/suite_host.h"
#include "sim/run/scenario.h"

namespace seedbed {

class NativeBuild;

class RunnerHost final : public runners::SuiteHost {
 public:
  struct Options {
    Scenario scenario;  // of `exec`, with the user's settings
    // Empty for a command that the user has not called a suite. Nothing of it may then run outside
    // of a simulation.
    std::filesystem::path folder = {};
    std::function<void(std::string_view)> warn = [](std::string_view /*sentence*/) {};
    std::function<void(std::string_view)> note = [](std::string_view /*sentence*/) {};
  };

  explicit RunnerHost(Options options);
  ~RunnerHost() override;
  RunnerHost(const RunnerHost&) = delete;
  RunnerHost& operator=(const RunnerHost&) = delete;

  // Splits the launcher from the user's `command`. Throws ConfigError if it cannot run.
  runners::SuiteRequest request_for(const runners::CommandWords& command,
                                    const std::filesystem::path& directory);

  // The folder with what the build has changed in the project beside its outputs; empty if there is
  // nothing. The setting shows that to a test.
  std::string built_files() const;
  std::string setting_of_built_files() const;

  runners::Answer answer_to(const runners::CommandWords& question) override;
  void prepare_build(const runners::SuiteRequest& request, runners::BuildOutputs outputs) override;
  std::string build(const runners::CommandWords& tool) override;
  runners::Listing run_listing(const runners::SuiteTest& all) override;
  std::unique_ptr<runners::CallRecorder> make_recorder() override;
  std::string keep_file(const std::string& name, std::string_view text) override;
  std::filesystem::path folder() const override { return options_.folder; }
  void warn(const std::string& sentence) override { options_.warn(sentence); }

 private:
  Options options_;
  std::map<runners::CommandWords, runners::Answer> answers_;
  std::unique_ptr<NativeBuild> build_;
};

// Blocks. The runner of that `name`, or without one the runner that recognises the command. Throws
// ConfigError.
const runners::TestRunner& test_runner_for(const runners::SuiteRequest& request,
                                           std::string_view name);

}  // namespace seedbed
