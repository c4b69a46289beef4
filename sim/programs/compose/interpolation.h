// Interpolation: $NAME, ${NAME}, ${NAME:-default}, ${NAME:?error}, ${NAME:+other}, the last three
// also without the colon, and $$ for a dollar sign.
#pragma once

#include <set>
#include <string>
#include <string_view>

#include "sim/os/process/variables.h"
#include "sim/programs/compose/secrets/private_values.h"
#include "sim/programs/compose/secrets/secret_replacements.h"
#include "sim/programs/compose/tree.h"

namespace seedbed::compose_file {

// What the files of one project share while they are read.
struct Reading {
  // The value that a variable of the shell or of an env file has in this reading.
  std::string take(const std::string& name, const std::string& value, bool has_private_origin);
  // The text that a service's environment gets for the variable.
  std::string use(const std::string& name, const std::string& value);

  Budget budget;
  Warnings warnings;
  std::set<std::string> unset_variables;  // that have a warning
  SecretReplacements secrets{Variables()};
  PrivateValues private_values{};
  bool lacks_env_file = false;
  uint64_t written = 0;  // see Project
};

// The variables that a text can use. The first that has a name counts. All must outlive
// this object.
struct VariableScope {
  // Null if the variable is not set.
  const std::string* find(const std::string& name) const;

  const Variables* first = nullptr;
  const Variables* second = nullptr;  // may be null
  const Variables* third = nullptr;   // may be null
};

// A variable that is not set is empty, with a warning. Both throw ConfigError.
std::string interpolate(std::string_view text, const Place& place, VariableScope scope,
                        Reading& reading);
// Interpolates the values of `tree`, which is a whole document, but not its keys. The gate
// (sim/os/secrets/gate.h) learns of the private values that the document uses.
void interpolate(Tree& tree, VariableScope scope, Reading& reading);

}  // namespace seedbed::compose_file
