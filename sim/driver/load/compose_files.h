// What `seedbed compose` prints of Compose files. readers.h has their reader.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "sim/driver/load/loader.h"

namespace seedbed {

// A scenario to print, which means the same as the `files`, with paths that count from the folder
// of the first. Both throw ConfigError.
Scenario equivalent_scenario(const std::vector<std::filesystem::path>& files,
                             const LoadRequest& request, const DriverContext& context);
// Its example requests, with their credentials.
std::string requests_as_http_file(const Scenario& scenario, const DriverContext& context);

}  // namespace seedbed
