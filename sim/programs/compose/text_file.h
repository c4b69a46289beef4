// Reads the files of a Compose project.
#pragma once

#include <filesystem>
#include <string>

#include "sim/programs/compose/tree.h"

namespace seedbed::compose_file {

// The text as UTF-8 with LF, however it was saved. Throws ConfigError at `named_at` if the file
// cannot be read, or has more than 1 MiB.
std::string read_text_file(const std::filesystem::path& path, const Place& named_at,
                           Budget& budget);

// How messages call the file: relative to the working directory.
std::string shown_path(const std::filesystem::path& path);

}  // namespace seedbed::compose_file
