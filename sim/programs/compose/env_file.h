// The format of `.env` and of a service's `env_file`: NAME=VALUE, with comments, quotes, escapes
// and interpolation.
#pragma once

#include <string>
#include <string_view>

#include "sim/programs/compose/interpolation.h"

namespace seedbed::compose_file {

struct EnvFile {
  std::string_view text;
  std::string name;         // for messages
  bool is_raw = false;      // values are taken as they are written
  bool is_tracked = false;  // by git
};

// Adds the variables of `file` to `variables`. A value can use those of `outer`, and then those of
// `variables`, which become its third. Throws ConfigError.
void read_env_file(const EnvFile& file, VariableScope outer, Variables& variables,
                   Reading& reading);

}  // namespace seedbed::compose_file
