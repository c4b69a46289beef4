#include "tools/cli/exec/command_line.h"

#include <fmt/format.h>
#include <unistd.h>

#include <fstream>

#include "sim/driver/files/shell_words.h"
#include "sim/driver/flaky/go_test_binary.h"
#include "sim/os/process/variables.h"
#include "sim/os/secrets/secret_rules.h"
#include "sim/os/secrets/secrets.h"

namespace seedbed {
namespace {

// If Cargo has started this process as a runner: the variables that it has added, each followed by
// a blank. They include those of build scripts, which may have any name.
std::string variables_from_cargo() {
  const Variables own = variables_of_process();
  if (!own.contains("CARGO_MANIFEST_DIR")) return "";
  std::ifstream file(fmt::format("/proc/{}/environ", getppid()), std::ios::binary);
  Variables of_parent;
  for (std::string text; std::getline(file, text, '\0');) apply_changes({text}, of_parent);
  std::string line;
  for (const auto& [name, value] : own) {
    const bool is_added =
        !of_parent.empty() && (!of_parent.contains(name) || of_parent[name] != value);
    const bool is_of_package =
        name.starts_with("CARGO_PKG_") || name.starts_with("CARGO_MANIFEST_");
    if ((is_added || is_of_package) && !describes_session(name) && !name.starts_with("SEEDBED_") &&
        name != "PWD" && secret_parts(name, value).empty())
      line += shell_word(fmt::format("{}={}", name, value)) + " ";
  }
  return "env " + line;
}

}  // namespace

std::string exec_command_line(const std::string& options, const std::vector<std::string>& command,
                              const std::filesystem::path& directory, const Context& context) {
  const std::string exec = fmt::format("{} exec {} --", shell_word(context.command()), options);
  std::string line = exec;
  for (const std::string& word : command) line += " " + shell_word(concealed(word));
  line = go_test_line(command, exec).value_or(variables_from_cargo() + line);
  // Test runners change the directory.
  return fmt::format("cd {} && {}", shell_word(directory.string()), line);
}

}  // namespace seedbed
