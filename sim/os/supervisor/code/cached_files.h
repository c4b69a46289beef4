// Files in a folder of the user's cache. A failure only means that nothing is kept.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <string>

namespace seedbed::guest::code {

struct CacheLimits {
  size_t files = 0;
  uint64_t bytes = 0;  // of all of them
};

// Empty if there is no such file, or if it exceeds the limit.
std::string read_cached_file(const std::filesystem::path& path, const CacheLimits& limits);

// Readers see the old file or the new one. Then removes the oldest files beyond the `limits`.
void store_cached_file(const std::filesystem::path& path, const std::string& content,
                       const CacheLimits& limits);

}  // namespace seedbed::guest::code
