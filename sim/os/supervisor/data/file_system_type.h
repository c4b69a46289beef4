// FileSystemType: whose rules decide what a power cut can lose. docs/reference/data_directory.md
// compares them.
#pragma once

#include <optional>
#include <string_view>

namespace seedbed::guest {

enum class FileSystemType {
  kUnnamed,  // of a scenario that names none
  kExt4,
  kXfs,
  kPosix,  // the weakest that POSIX allows
};

// Ignores the letter case. The empty name gives kUnnamed.
std::optional<FileSystemType> file_system_named(std::string_view name);

}  // namespace seedbed::guest
