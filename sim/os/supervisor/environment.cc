#include "sim/os/supervisor/environment.h"

#include <unistd.h>

#include <filesystem>
#include <string_view>

#include "sim/os/process/host/host_view.h"
#include "sim/os/process/record_file.h"
#include "sim/os/process/runtimes.h"
#include "sim/os/process/variables.h"
#include "sim/os/secrets/secrets.h"
#include "sim/os/supervisor/files/record_file.h"

namespace seedbed::guest {

std::string start_directory(const ChildCommand& command) {
  if (std::optional<std::string> found = host_view().canonical(command.directory))
    return std::move(*found);
  throw std::system_error(ENOENT, std::generic_category(), command.directory);
}

std::vector<std::string> program_environment(const std::string& directory, uint64_t random_bits,
                                             const std::vector<std::string>& changes,
                                             int processors, const std::vector<std::string>* base) {
  Variables variables = default_variables(ProgramLevel::kSupervised, processors);
  if (base != nullptr) apply_changes(*base, variables);
  for (auto& [name, value] : base == nullptr ? host_view().variables() : Variables()) {
    if (!describes_session(name)) variables[name] = std::move(value);
  }
  variables["PWD"] = directory;
  variables[kRecordFileVariable] = kRecordFile;
  variables["ANTITHESIS_OUTPUT_DIR"] = kRecordFolder;
  apply_changes(changes, variables);
  std::vector<std::string> environment;
  size_t stack_bytes = 0;
  for (const auto& [name, value] : variables) {
    stack_bytes +=
        environment.emplace_back(name + "=" + revealed(value)).size() + 1 + sizeof(char*);
  }
  constexpr size_t kBlock = 8 << 10;
  const size_t padding = kBlock - stack_bytes % kBlock + 16 * (random_bits % 256);
  environment.push_back("SEEDBED_PADDING=" + std::string(padding, '.'));
  return environment;
}

}  // namespace seedbed::guest
