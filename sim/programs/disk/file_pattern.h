// Patterns of the files on a node's disk (docs/reference/data_directory.md).
//
//   matches_file("wal/**", "/data/wal/0/1.log")    // true
//   matches_file("*.log", "/data/wal/0/1.log")     // true: no slash, so in any folder
#pragma once

#include <string_view>

namespace seedbed::programs {

// `path` is absolute. A relative pattern with a slash counts from the data directory. `*` matches
// any characters but the slash, `**` any characters, and `/**/` also a single slash.
bool matches_file(std::string_view pattern, std::string_view path);

}  // namespace seedbed::programs
