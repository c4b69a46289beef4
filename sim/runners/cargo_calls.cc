#include "sim/runners/cargo_calls.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cstdio>
#include <memory>

#include "sim/core/check.h"
#include "sim/runners/suite_host.h"

namespace seedbed::runners {

// A variable replaces the user's runner, which --config would try to merge with this one.
CargoCalls record_cargo_calls(const SuiteRequest& request, const CommandWords& command,
                              CargoCalls::Binaries binaries) {
  const std::unique_ptr<CallRecorder> recorder = request.host->make_recorder();
  // Cargo splits the value at blanks, which this path of the script cannot have.
  const std::filesystem::path script = recorder->script();
  const std::unique_ptr<FILE, int (*)(FILE*)> folder(std::fopen(script.parent_path().c_str(), "re"),
                                                     std::fclose);
  if (folder == nullptr) throw ConfigError(script.parent_path().string() + " cannot be opened");
  CommandWords variables;
  for (const char* library : {"GNU", "MUSL"}) {
    variables.push_back(
        fmt::format("CARGO_TARGET_X86_64_UNKNOWN_LINUX_{}_RUNNER=sh /proc/{}/fd/{}/{}{}", library,
                    getpid(), fileno(folder.get()), script.filename().string(),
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
