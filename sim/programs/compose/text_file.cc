#include "sim/programs/compose/text_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <iterator>

#include "sim/history/formats/encoding.h"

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
  std::ifstream stream(path, std::ios::binary);
  if (!stream) named_at.refuse(fmt::format("{} cannot be opened", shown_path(path)));
  const std::string bytes{std::istreambuf_iterator<char>(stream), {}};
  budget.spend_bytes(std::max(bytes.size(), kMinCostOfFile), named_at);
  const PlainInput plain({.files = {{.bytes = bytes}}});
  std::string text(plain.input().files[0].bytes);
  if (text.find('\n') == std::string::npos) std::ranges::replace(text, '\r', '\n');
  std::erase(text, '\r');
  return text;
}

std::string shown_path(const std::filesystem::path& path) {
  return path.lexically_normal().lexically_proximate(std::filesystem::current_path()).string();
}

}  // namespace seedbed::compose_file
