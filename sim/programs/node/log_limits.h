// How much of a node's output becomes its log.
#pragma once

#include <cstddef>
#include <string_view>

namespace seedbed::programs {

inline constexpr size_t kMaxLogLineBytes = 1000;
inline constexpr size_t kMaxLogBytes = size_t{8} << 20;  // of one incarnation
// A shorter line counts as this many, because each line is an event.
inline constexpr size_t kMinLogLineBytes = 16;
inline constexpr std::string_view kEndOfLongLog =
    "(the log exceeds 8 MiB, and the rest is left out)";

}  // namespace seedbed::programs
