// The folders outside of a project in which build tools keep what they have fetched or compiled.
#pragma once

#include <filesystem>
#include <string_view>
#include <vector>

#include "sim/os/process/variables.h"

namespace seedbed {

// Where a tool with these `variables` has its cache. A folder need not exist, and may be relative.
// With an empty `tool`, they are those of all tools, since one build may start another.
std::vector<std::filesystem::path> caches_of_tool(std::string_view tool,
                                                  const Variables& variables);

}  // namespace seedbed
