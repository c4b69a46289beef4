#include "sim/programs/records/distance.h"

#include <algorithm>
#include <bit>
#include <cstdlib>
#include <limits>

namespace seedbed::programs {

std::optional<long double> number_in(const Json& value) {
  if (value.is_number_unsigned()) return static_cast<long double>(value.get<uint64_t>());
  if (value.is_number_integer()) return static_cast<long double>(value.get<int64_t>());
  if (value.is_number_float()) return value.get<double>();
  if (value.is_binary()) return std::strtold(to_line(value).c_str(), nullptr);
  return std::nullopt;
}

// The bits of an IEEE 754 number, without the sign, have the order of its magnitude.
uint64_t distance_of(long double gap) {
  constexpr long double kLargest = std::numeric_limits<double>::max();
  constexpr uint64_t kZero = uint64_t{1} << 63;
  const auto bits =
      std::bit_cast<uint64_t>(static_cast<double>(std::clamp(gap, -kLargest, kLargest)));
  const uint64_t magnitude = bits & ~kZero;
  return gap < 0 ? kZero - magnitude : kZero + magnitude;
}

}  // namespace seedbed::programs
