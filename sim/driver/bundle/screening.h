// Keeps secrets out of a bundle. See docs/reference/secrets.md.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "sim/os/image/census.h"
#include "sim/run/scenario.h"

namespace seedbed {

// What the user wants in a bundle beyond the rules.
struct PackChoices {
  std::vector<std::string> included;  // further files and folders
  std::vector<std::string> allowed;   // files and variables, also secret ones
};

struct PackedVariables {
  Variables values;                    // of those that are harmless, named or made up
  std::set<std::string> made_up;       // the names of the secrets that were replaced
  std::set<std::string> real_secrets;  // and of those that the user has allowed
  std::set<std::string> left_out;      // the names of the other variables
};
PackedVariables variables_to_pack(const Scenario& scenario, const PackChoices& choices);

struct ScreenedFiles {
  std::vector<std::string> outside;   // neither the project's, nor installed
  std::vector<std::string> left_out;  // outside of the project, and not readable by other users
};

// Marks the files that are left out as absent. `own_folders` are the project and its builds. Throws
// ConfigError if the bundle would hold a key, an env file or a dot file of a home folder that
// `choices` do not name.
ScreenedFiles screen_files(container::Census& census, const std::vector<std::string>& own_folders,
                           const PackChoices& choices);

// Blocks. Searches all that the bundle would hold, and returns the places of the secrets that
// `choices` allow: "PATH (NAME)", the path of a key, or "the variable NAME". Throws ConfigError if
// there is any other.
std::vector<std::string> screen_secrets(const std::string& reproducer,
                                        const container::Census& census,
                                        const PackedVariables& variables,
                                        const PackChoices& choices);

}  // namespace seedbed
