// Finds and reads the files of a Compose project, and makes one tree of them: `.env`, the override
// file, COMPOSE_FILE, `include` and `extends`.
#pragma once

#include <filesystem>
#include <vector>

#include "sim/programs/compose/interpolation.h"

namespace seedbed::compose_file {

struct MergedFiles {
  Tree tree;                     // in the form of long_syntax.h
  std::filesystem::path folder;  // of the project; absolute
  Variables variables;           // of the environment and of `.env`
};

// A single file brings along the others of COMPOSE_FILE, if that lists it, or else its override
// file. `files` is not empty. Throws ConfigError.
MergedFiles merge_files(const std::vector<std::filesystem::path>& files,
                        const Variables& environment, Reading& reading);

}  // namespace seedbed::compose_file
