#include "sim/guest/data/file_system_type.h"

#include <cctype>
#include <string>

namespace seedbed::guest {

std::optional<FileSystemType> file_system_named(std::string_view name) {
  std::string lower;
  for (const unsigned char letter : name) lower += static_cast<char>(std::tolower(letter));
  if (lower.empty()) return FileSystemType::kUnnamed;
  if (lower == "ext4") return FileSystemType::kExt4;
  if (lower == "xfs") return FileSystemType::kXfs;
  if (lower == "posix") return FileSystemType::kPosix;
  return std::nullopt;
}

}  // namespace seedbed::guest
