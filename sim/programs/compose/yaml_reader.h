// Reads YAML with libyaml, and expands its aliases and merge keys.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/programs/compose/tree.h"

namespace seedbed::compose_file {

// The documents in `text`, which is UTF-8. Places name the file `file`. Throws ConfigError.
std::vector<Tree> read_yaml(std::string_view text, const std::string& file, Budget& budget);

}  // namespace seedbed::compose_file
