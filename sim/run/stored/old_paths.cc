#include "sim/run/stored/old_paths.h"

#include "sim/run/roles/exec_scenario.h"

namespace seedbed {

std::string file_in_name_of(const Scenario& recorded) {
  return recorded.name.ends_with(".textproto") ? recorded.name : "";
}

std::string take_absolute_directory(Scenario& recorded) {
  if (!is_of_exec(recorded) || !recorded.data.directory().starts_with('/')) return "";
  std::string directory = recorded.data.directory();
  recorded.data.clear_directory();
  return directory;
}

}  // namespace seedbed
