#include "sim/child/variables.h"

#include <unistd.h>

#include <cstdlib>
#include <filesystem>

#include "sim/core/text/strings.h"

namespace seedbed {

void apply_changes(const std::vector<std::string>& changes, Variables& variables) {
  for (const std::string& change : changes) {
    const size_t equals = change.find('=');
    const std::string name = change.substr(0, equals);
    if (equals == std::string::npos) {
      variables.erase(name);
    } else if (name.ends_with('+')) {
      std::string& list = variables[name.substr(0, name.size() - 1)];
      list += (list.empty() ? "" : ":") + change.substr(equals + 1);
    } else {
      variables[name] = change.substr(equals + 1);
    }
  }
}

std::string find_on_path(const std::string& name, const std::string& directory,
                         const std::vector<std::string>& changes) {
  if (name.find('/') != std::string::npos) return name;
  const char* path = std::getenv("PATH");
  Variables variables{{"PATH", path == nullptr ? "/usr/bin:/bin" : path}};
  apply_changes(changes, variables);
  for (const std::string& folder : split_terminated(variables["PATH"], ':')) {
    const std::filesystem::path file = std::filesystem::path(directory) / folder / name;
    std::error_code ignored;
    if (is_regular_file(file, ignored) && access(file.c_str(), X_OK) == 0) return file;
  }
  return name;
}

}  // namespace seedbed
