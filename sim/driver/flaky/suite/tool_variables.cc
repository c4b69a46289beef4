#include "sim/driver/flaky/suite/tool_variables.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>

#include "sim/core/strings.h"
#include "sim/explore/reproducer/replay/variables.h"
#include "sim/os/process/host/project.h"
#include "sim/os/secrets/secret_rules.h"
#include "sim/os/secrets/secrets.h"
#include "sim/os/secrets/short_secrets.h"
#include "sim/programs/runners/json.h"

namespace seedbed {
namespace {

// With these, a build tool describes itself or the package. Those that hold a path or a small
// number need no entry. See "Environment Variables" in the manuals of Cargo and nextest, and
// scripts(7) of npm.
constexpr std::string_view kVariablesOfTools =
    " PATH EDITOR CARGO_PKG_VERSION_PRE CARGO_PKG_AUTHORS CARGO_PKG_DESCRIPTION CARGO_PKG_HOMEPAGE"
    " CARGO_PKG_REPOSITORY CARGO_PKG_LICENSE CARGO_PKG_LICENSE_FILE CARGO_PKG_README"
    " CARGO_PKG_RUST_VERSION CARGO_BIN_NAME CARGO_TARGET_X86_64_UNKNOWN_LINUX_GNU_RUNNER"
    " CARGO_TARGET_X86_64_UNKNOWN_LINUX_MUSL_RUNNER RUSTUP_TOOLCHAIN RUSTUP_TOOLCHAIN_SOURCE"
    " NEXTEST_RUN_ID NEXTEST_PROFILE NEXTEST_VERSION NEXTEST_REQUIRED_VERSION"
    " NEXTEST_RECOMMENDED_VERSION NEXTEST_EXECUTION_MODE NEXTEST_BINARY_ID NEXTEST_TEST_PHASE"
    " NEXTEST_LD_LIBRARY_PATH MAVEN_CMD_LINE_ARGS npm_command npm_lifecycle_event"
    " npm_lifecycle_script npm_package_name npm_package_version ";

// The texts of the package.json whose script has made the call, a line each.
std::string texts_of_package(const runners::TestBinary& binary) {
  runners::CommandWords variables = binary.launcher;
  std::ifstream file(runners::take_option(variables, "npm_package_json")
                         .value_or(binary.directory / "package.json"));
  std::string texts;
  for (const auto& value :
       runners::Json::parse(file, nullptr, /*allow_exceptions=*/false).flatten()) {
    if (value.is_string()) texts += value.get<std::string>() + '\n';
  }
  return texts;
}

// True for what a build tool says about itself and the project, for paths, and for what the user
// has typed. Any other variable may come from an env file or from the tool's settings.
bool is_public_variable_of_tool(const std::string& name, const std::string& value,
                                const std::filesystem::path& project) {
  const auto is_path = [&](const std::string& path) {
    std::error_code ignored;
    // A temporary path, such as Go's GOCOVERDIR, may be gone.
    return lies_in(path, project.native()) ||
           lies_in(path, std::filesystem::temp_directory_path(ignored).native()) ||
           (path.starts_with('/') && std::filesystem::exists(path, ignored));
  };
  if (!secret_parts(name, value).empty()) return false;
  return kVariablesOfTools.find(" " + name + " ") != std::string::npos ||
         is_harmless_variable(name) || is_switch_or_small_number(value) ||
         std::ranges::all_of(split_words(value, ":"), is_path) ||
         is_in_public_text(name + "=" + value);
}

}  // namespace

runners::CommandWords launcher_for(const std::vector<std::string>& variables) {
  runners::CommandWords launcher{"env"};
  for (const std::string& variable : variables) {
    const std::string name = variable.substr(0, variable.find('='));
    const char* const own = std::getenv(name.c_str());
    if (name == "PWD" || name == "OLDPWD" || name == "SHLVL" || name == "_") continue;
    if (own != nullptr && variable == fmt::format("{}={}", name, own)) continue;
    // A tool puts its own folder first, which would only make each printed command long. npm
    // also puts the project's programs there.
    if (own != nullptr && name == "PATH" && variable.ends_with(fmt::format(":{}", own)) &&
        variable.find("/node_modules/") == std::string::npos)
      continue;
    launcher.push_back(variable);
  }
  std::sort(launcher.begin() + 1, launcher.end());
  return launcher.size() > 1 ? launcher : runners::CommandWords();
}

void note_private_variables(const std::vector<runners::TestBinary>& binaries,
                            const std::filesystem::path& project) {
  Variables named;
  for (const runners::TestBinary& binary : binaries) {
    const std::string package = texts_of_package(binary);
    for (const std::string& word : binary.launcher) {
      const size_t equals = word.find('=');
      if (equals == std::string::npos) continue;
      const std::string name = word.substr(0, equals);
      const std::string value = word.substr(equals + 1);
      if (is_public_variable_of_tool(name, value, project) || has_word(package, value)) continue;
      resolved(name + "=" + references_to_words(remember_among(named, name, value), value));
    }
  }
}

}  // namespace seedbed
