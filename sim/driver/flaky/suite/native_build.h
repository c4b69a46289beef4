// NativeBuild: the steps of a suite that run outside of the simulation. They see private files, and
// the tests get what the steps have changed.
//
//   NativeBuild build(request, {.outputs = {.tool = "npm"}, .folder = folder});
//   build.run({"npm", "test"});
//   build.built_files();   // for options.exec.built_files
#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sim/os/process/native/private_project.h"
#include "sim/os/process/native/start.h"
#include "sim/programs/runners/suite_host.h"

namespace seedbed {

// Within the suite's folder. The commands of the tests need it without naming it.
inline constexpr std::string_view kFolderOfBuild = "binary-build";

class NativeBuild {
 public:
  struct Options {
    runners::BuildOutputs outputs;
    std::vector<std::filesystem::path> shared_paths = {};  // which the user lets it change
    std::filesystem::path folder;                          // the suite's
    std::function<void(std::string_view sentence)> note;
  };

  // Names the request's command in a note. Throws ConfigError and std::system_error.
  NativeBuild(const runners::SuiteRequest& request, const Options& options);
  ~NativeBuild();
  NativeBuild(const NativeBuild&) = delete;
  NativeBuild& operator=(const NativeBuild&) = delete;

  // Blocks. The tool's progress and errors reach stderr.
  NativeResult run(const runners::CommandWords& tool);
  // It must not outlive this object.
  std::unique_ptr<runners::CallRecorder> make_recorder() const;
  // A folder as in sim/os/process/host/built_files.h; empty if the steps have changed only outputs.
  std::string built_files() const;

 private:
  class Recorder;

  void store_built_files() const;

  std::filesystem::path suite_folder_;
  std::filesystem::path folder_;  // for built_files()
  std::filesystem::path calls_;   // for the recorder
  PrivateProject project_;
};

// Writes a file of Seedbed's own for a test runner. Throws OutputError and HostExhausted.
void write_helper_file(const std::string& path, std::string_view text);

}  // namespace seedbed
