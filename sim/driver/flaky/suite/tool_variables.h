// The variables that a build tool gives to a test. See docs/reference/secrets.md.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "sim/programs/runners/command_words.h"

namespace seedbed {

// `env` with those of `variables` that differ from Seedbed's; empty if none does.
runners::CommandWords launcher_for(const std::vector<std::string>& variables);

// Tells the gate which variables of the launchers are private.
void note_private_variables(const std::vector<runners::TestBinary>& binaries,
                            const std::filesystem::path& project);

}  // namespace seedbed
