// Rewrites a Compose file so that each key has one form, in which merge() follows the
// specification, and each path of the host is absolute.
//
//   environment, depends_on, networks    mappings, by name
//   volumes, secrets, configs            mappings of the long syntax, by target
//   build                                a mapping with a context
//   env_file                             a list of mappings with a path
#pragma once

#include <filesystem>
#include <string>

#include "sim/programs/compose/tree.h"

namespace seedbed::compose_file {

struct PathBase {
  // The absolute and normal form of a path in a file.
  std::filesystem::path resolve(const std::string& path) const;

  std::filesystem::path folder;  // absolute
  std::filesystem::path home;    // for ~
};

// Throws ConfigError.
void expand_short_syntax(Tree& document, const PathBase& base);

}  // namespace seedbed::compose_file
