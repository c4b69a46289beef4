#include "tools/cli/program/place.h"

#include <cstdlib>
#include <string_view>
#include <system_error>

namespace seedbed {

namespace fs = std::filesystem;

namespace {

// Resolves the folder `name` relative to the executable's folder. Empty if it does not exist.
fs::path beside_the_program(std::string_view name) {
  std::error_code error;
  const fs::path program = fs::read_symlink("/proc/self/exe", error);
  const fs::path folder = fs::canonical(program.parent_path() / name, error);
  return !error && fs::is_directory(folder, error) ? folder : fs::path();
}

// The value of a variable if that is an absolute path. The folder need not exist.
fs::path folder_in(const char* variable) {
  const char* value = std::getenv(variable);
  const fs::path folder = value == nullptr ? "" : value;
  return folder.is_absolute() ? folder : fs::path();
}

}  // namespace

// The build puts a link of this name beside the program (CMakeLists.txt).
fs::path scenarios_of_the_clone() { return beside_the_program("seedbed-scenarios"); }

fs::path installed_scenarios() {
  if (!scenarios_of_the_clone().empty()) return {};
  return beside_the_program("../share/seedbed/scenarios");
}

fs::path installed_store() {
  if (installed_scenarios().empty()) return {};
  fs::path state = folder_in("XDG_STATE_HOME");
  if (state.empty()) {
    const fs::path home = folder_in("HOME");
    if (std::error_code ignored; !fs::is_directory(home, ignored)) return {};
    state = home / ".local/state";
  }
  return state / "seedbed/hunt.sqlite";
}

}  // namespace seedbed
