#include "sim/programs/compose/text_file.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/history/formats/plain_text.h"
#include "sim/os/process/host/file_bytes.h"

namespace seedbed::compose_file {

std::string read_text_file(const std::filesystem::path& path, const Place& named_at,
                           Budget& budget) {
  constexpr uintmax_t kMaxFileBytes = uintmax_t{1} << 20;
  constexpr size_t kMinCostOfFile = 4096;  // bounds the number of files, too
  std::error_code error;
  if (file_size(path, error) > kMaxFileBytes) {
    named_at.refuse(fmt::format("{} cannot be read: {}", shown_path(path),
                                error ? error.message() : "it is larger than 1 MiB"));
  }
  const std::optional<std::string> bytes = file_bytes(path);
  if (!bytes) named_at.refuse(fmt::format("{} cannot be opened", shown_path(path)));
  budget.spend_bytes(std::max(bytes->size(), kMinCostOfFile), named_at);
  return plain_text(*bytes, shown_path(path));
}

std::string shown_path(const std::filesystem::path& path) {
  return path.lexically_normal().lexically_proximate(std::filesystem::current_path()).string();
}

}  // namespace seedbed::compose_file
