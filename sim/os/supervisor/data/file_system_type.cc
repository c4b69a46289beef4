#include "sim/os/supervisor/data/file_system_type.h"

#include <string>

#include "sim/core/strings.h"

namespace seedbed::guest {

std::optional<FileSystemType> file_system_named(std::string_view name) {
  const std::string lower = ascii_lower(name);
  if (lower.empty()) return FileSystemType::kUnnamed;
  if (lower == "ext4") return FileSystemType::kExt4;
  if (lower == "xfs") return FileSystemType::kXfs;
  if (lower == "posix") return FileSystemType::kPosix;
  return std::nullopt;
}

}  // namespace seedbed::guest
