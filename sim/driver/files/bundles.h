// Bundles as the inputs of runs. The functions throw ConfigError.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "sim/run/scenario.h"

namespace seedbed {

// Blocks. The text of the reproducer in the bundle at `path`.
std::string reproducer_in_bundle(const std::string& path);

// Blocks. Gives the programs of `scenario` the files, variables and images of that bundle. Of the
// `overlays`, a folder lies over the project, and a file replaces the one whose path ends most like
// its own. Each must replace a file that the packed run has read.
void use_bundle(const std::string& path, const std::vector<std::string>& overlays,
                Scenario& scenario);

// Sentences about the files that runs of `scenario` have sought in its bundle in vain.
std::vector<std::string> gaps_of_bundle(const Scenario& scenario);

// For gdb, within a run: a temporary folder with links to its bundle's files, by their own names.
// Empty if the run has no bundle.
std::filesystem::path folder_for_debugger();

}  // namespace seedbed
