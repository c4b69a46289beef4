// Keeps secrets out of a bundle. See docs/reference/secrets.md.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "sim/image/census.h"
#include "sim/run/scenario.h"

namespace seedbed {

// What the user wants in a bundle beyond the rules.
struct PackChoices {
  std::vector<std::string> included;  // further files and folders
  std::vector<std::string> allowed;   // secret files and variables
};

struct PackedVariables {
  Variables values;                    // of those that the programs and checkers may need
  std::set<std::string> made_up;       // the names of the secrets that were replaced
  std::set<std::string> real_secrets;  // and of those that the user has allowed
};
PackedVariables variables_to_pack(const Scenario& scenario, const PackChoices& choices);

// Marks the host's files of password hashes as absent, unless `choices` name them. Perl reads them
// whenever it looks up a user as root, so a refusal would hinder many harmless bundles.
void leave_out_password_hashes(container::Census& census, const PackChoices& choices);

// Returns the files that are neither the project's, nor installed. Throws ConfigError if the bundle
// would hold a key, an env file or a dot file of a home folder that `choices` do not name.
std::vector<std::string> screen_files(const container::Census& census, const std::string& project,
                                      const PackChoices& choices);

// Blocks. Searches all of the finished bundle at `path`, and returns the places that hold secrets:
// "PATH (NAME)", the path of a key, or "the variable NAME".
std::vector<std::string> secrets_in_bundle(const std::string& path,
                                           const PackedVariables& variables);

}  // namespace seedbed
