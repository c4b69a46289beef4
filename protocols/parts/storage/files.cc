#include "protocols/parts/storage/files.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <limits>

namespace seedbed::storage {
namespace {

constexpr std::string_view kSegment = "wal.";

}  // namespace

FileNames::FileNames(std::string directory)
    : directory_(std::move(directory)),
      prefix_(directory_.empty() ? "" : directory_ + "/"),
      checkpoint_(prefix_ + "checkpoint"),
      new_checkpoint_(prefix_ + "checkpoint.new") {}

std::string FileNames::segment(uint64_t number) const {
  std::array<char, kSegment.size() + std::numeric_limits<uint64_t>::digits10 + 1> name{};
  char* const digits = std::copy(kSegment.begin(), kSegment.end(), name.data());
  const char* const end = std::to_chars(digits, name.data() + name.size(), number).ptr;
  std::string path = prefix_;
  path.append(name.data(), static_cast<size_t>(end - name.data()));
  return path;
}

std::optional<uint64_t> FileNames::segment_number(std::string_view path) const {
  if (!path.starts_with(prefix_)) return std::nullopt;
  path.remove_prefix(prefix_.size());
  if (!path.starts_with(kSegment)) return std::nullopt;
  path.remove_prefix(kSegment.size());
  uint64_t number = 0;
  const auto [end, error] = std::from_chars(path.data(), path.data() + path.size(), number);
  const bool whole = error == std::errc() && end == path.data() + path.size();
  if (!whole || number == 0 || path.front() == '0') return std::nullopt;
  return number;
}

}  // namespace seedbed::storage
