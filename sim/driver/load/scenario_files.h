// ScenarioFiles: where scenarios are. One is asked for by path, or by its name: the path below a
// directory of scenarios, without the suffix (`raft/partitions`).
//
//   ScenarioFiles files({"./scenarios", "/usr/share/seedbed/scenarios"});
//   ScenarioFile file = files.find("raft/partitions");
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "sim/history/formats/plain_text.h"

namespace seedbed {

inline constexpr std::string_view kScenarioSuffix = ".textproto";
inline constexpr std::string_view kJsonScenarioSuffix = ".json";

struct ScenarioFile {
  std::string name;            // "raft/partitions", or the path as it was given
  std::filesystem::path path;  // absolute
  // Whether the name alone finds the file from any current directory.
  bool found_from_everywhere = false;
};

struct ScenarioDirectory {
  std::filesystem::path path;
  bool found_from_everywhere = false;
};

class ScenarioFiles {
 public:
  // In the order in which they are searched. Those that do not exist are skipped.
  explicit ScenarioFiles(const std::vector<ScenarioDirectory>& directories);

  // A folder stands for its Compose file. Throws ConfigError, with the nearest name, if there is no
  // such file.
  ScenarioFile find(const std::string& wanted) const;

  // Every scenario that can be asked for by name, by name.
  std::vector<ScenarioFile> all() const;
  // The names below `system`. Those that suit a beginner come first.
  std::vector<std::string> of_system(const std::string& system) const;

 private:
  [[noreturn]] void unknown(const std::string& wanted) const;

  std::vector<ScenarioDirectory> directories_;
};

// True if `path` ends like the file of a scenario, or like a Compose file.
bool has_scenario_suffix(std::string_view path);
// Whether `path` ends in .json, in any letter case.
bool has_json_suffix(std::string_view path);

// The whole file. Throws ConfigError if it cannot be read.
std::string read_file(const std::filesystem::path& path);

}  // namespace seedbed
