// What `seedbed compose` prints of Compose files. readers.h has their reader.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "sim/driver/load/loader.h"

namespace seedbed {

// A scenario in the text format that means the same as the `files`, with paths that count from the
// folder of the first. It has references in place of private values. Throws ConfigError.
std::string equivalent_scenario(const std::vector<std::filesystem::path>& files,
                                const LoadRequest& request, const DriverContext& context);

}  // namespace seedbed
