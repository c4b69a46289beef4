// Where the reproducers of the first releases say that their files are.
#pragma once

#include <string>

#include "sim/run/scenario.h"

namespace seedbed {

// Releases up to 0.3.0 stored no folder, and as the scenario's name its path as it was typed.
// Returns that path, or else an empty text.
std::string file_in_name_of(const Scenario& recorded);

// Release 0.4.0 stored the directory of `exec` as an absolute path, beside the folder that leads to
// it. Removes that path from `recorded` and returns it; empty if there is none.
std::string take_absolute_directory(Scenario& recorded);

}  // namespace seedbed
