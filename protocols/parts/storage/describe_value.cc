#include "protocols/parts/storage/describe_value.h"

#include <fmt/format.h>

#include <cstddef>

#include "sim/core/hash.h"

namespace seedbed::storage {

std::string describe_value(std::string_view bytes) {
  constexpr size_t kMaxShown = 40;
  if (bytes.size() <= kMaxShown) return fmt::format("{:?}", bytes);
  // The end is shown because appends change it.
  return fmt::format("..{:?} ({} bytes, hash {:016x})", bytes.substr(bytes.size() - kMaxShown),
                     bytes.size(), hash_bytes(bytes));
}

}  // namespace seedbed::storage
