// Bundles as the verbs use them. One is in use at a time. The functions throw ConfigError.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "sim/explore/reproducer/reproducer.h"

namespace seedbed {

// Blocks. From now on, programs come from the bundle at `path`. Returns its reproducer's text.
std::string enter_bundle(const std::string& path);

// Implements --overlay, for the bundle of `reproducer`. A folder lies over the project. A file
// replaces the one whose path ends most like its own.
void put_on_top(const Reproducer& reproducer, const std::string& path);

// Sentences about the files that runs have sought in the bundle in vain.
std::vector<std::string> gaps_of_bundle();

// For gdb: a temporary folder with links to the bundle's files, by their own names. Empty if no
// bundle is in use.
std::filesystem::path folder_for_debugger();

}  // namespace seedbed
