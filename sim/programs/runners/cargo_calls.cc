#include "sim/programs/runners/cargo_calls.h"

#include <fmt/format.h>

#include <cstdio>
#include <memory>

#include "sim/core/check.h"
#include "sim/programs/runners/json.h"
#include "sim/programs/runners/suite_host.h"

namespace seedbed::runners {
namespace {

// Without an answer, as when rustup has yet to fetch the toolchain, the defaults apply.
BuildOutputs outputs_of_cargo(const SuiteRequest& request) {
  const Json metadata = parse_json(request.host->answer_to(question_for_metadata(request)).output);
  BuildOutputs outputs{.folders = {{"target", "Cargo.toml"}},
                       .tool = "cargo",
                       .workspace = text_of(metadata, "workspace_root")};
  CommandWords words = request.command;
  for (const std::string& folder :
       {text_of(metadata, "target_directory"), text_of(metadata, "build_directory"),
        variable_of(request, "CARGO_TARGET_DIR"),
        take_option(words, "--target-dir").value_or("")}) {
    if (!folder.empty()) outputs.folders.push_back({request.directory / folder});
  }
  return outputs;
}

}  // namespace

CommandWords question_for_metadata(const SuiteRequest& request) {
  const std::filesystem::path program = request.command.front();
  CommandWords question{program.filename() == "cargo" ? program.string() : "cargo", "metadata",
                        "--format-version=1", "--all-features", "--no-deps"};
  CommandWords words = request.command;
  if (const auto path = take_option(words, "--manifest-path"))
    question.push_back("--manifest-path=" + *path);
  return joined_words({request.launcher, question});
}

// A variable replaces the user's runner, which --config would try to merge with this one.
CargoCalls record_cargo_calls(const SuiteRequest& request, const CommandWords& command,
                              CargoCalls::Binaries binaries) {
  request.host->prepare_build(request, outputs_of_cargo(request));
  const std::unique_ptr<CallRecorder> recorder = request.host->make_recorder();
  // Cargo splits the value at blanks, so it inherits the script's folder as a descriptor.
  const std::filesystem::path script = recorder->script();
  const std::unique_ptr<FILE, int (*)(FILE*)> folder(std::fopen(script.parent_path().c_str(), "r"),
                                                     std::fclose);
  if (folder == nullptr) throw ConfigError(script.parent_path().string() + " cannot be opened");
  CommandWords variables;
  for (const char* library : {"GNU", "MUSL"}) {
    variables.push_back(
        fmt::format("CARGO_TARGET_X86_64_UNKNOWN_LINUX_{}_RUNNER=sh /proc/self/fd/{}/{}{}", library,
                    fileno(folder.get()), script.filename().string(),
                    binaries == CargoCalls::Binaries::kRun ? " --run" : ""));
  }
  CargoCalls calls;
  calls.output =
      request.host->build(joined_words({with_variables(request.launcher, variables), command}));
  calls.binaries = recorder->calls();
  for (TestBinary& binary : calls.binaries) {
    std::erase_if(binary.launcher, [](const std::string& word) {
      return word.find("_RUNNER=sh /proc/") != std::string::npos;
    });
    const std::string file = std::filesystem::path(binary.path).filename();
    binary.group = file.substr(0, file.rfind('-'));  // without its hash
  }
  return calls;
}

}  // namespace seedbed::runners
