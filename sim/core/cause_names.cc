// The names of causes, as JSON and stored files have them.
#include <algorithm>
#include <array>

#include "sim/core/limits.h"

namespace seedbed {
namespace {

constexpr auto kCauseNames = std::to_array<std::string_view>(
    {"check",      "assertion",      "unreachable",  "logged",     "exit",
     "panic",      "hang",           "memory",       "flood",      "deadlock",
     "time_limit", "late_setup",     "silence",      "bad_output", "own_timers",
     "starved",    "host_exhausted", "refused_call", "stand_in",   "error"});
static_assert(kCauseNames.size() == static_cast<size_t>(Cause::kError) + 1);

}  // namespace

std::string_view to_string(Cause cause) { return kCauseNames.at(static_cast<size_t>(cause)); }

Cause cause_named(std::string_view name) {
  const auto position = std::ranges::find(kCauseNames, name) - kCauseNames.begin();
  return position == std::ssize(kCauseNames) ? Cause::kCheck : static_cast<Cause>(position);
}

}  // namespace seedbed
