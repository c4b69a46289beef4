// Files that are packed with gzip (RFC 1952).
//
//   if (is_gzip(bytes)) bytes = gunzip(bytes, "history.edn.gz");
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace seedbed {

inline constexpr uint64_t kMaxUnpackedBytes = uint64_t{2} << 30;

// True if `bytes` begin as a gzip file does.
bool is_gzip(std::string_view bytes);

// Returns the content of all members of a gzip file. Throws ConfigError, which begins with `name`,
// if the file is truncated or damaged or holds more than `max_bytes`. The content takes no memory
// until the whole file is known to be sound.
std::string gunzip(std::string_view bytes, std::string_view name,
                   uint64_t max_bytes = kMaxUnpackedBytes);

// At most `max_bytes` of what `bytes` hold in the format of gzip or zlib, as far as they are sound.
std::string inflated_start(std::string_view bytes, size_t max_bytes);

}  // namespace seedbed
