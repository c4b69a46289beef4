// getrandom(2).
#include <algorithm>

#include "sim/os/supervisor/calls/table.h"

namespace seedbed::guest {
namespace {

constexpr size_t kMaxRandomBytes = 32 << 20;  // in one call, as in Linux

Outcome sys_getrandom(const Call& call) {
  constexpr uint32_t kKnownFlags = 7;  // none of them matters once the entropy pool is ready
  call.flags(2, kKnownFlags);
  const std::string bytes = call.kernel.random_bytes(std::min<size_t>(call[1], kMaxRandomBytes));
  call.write_bytes(call[0], bytes);
  return std::ssize(bytes);
}

}  // namespace

Family entropy_calls() { return {{"getrandom", sys_getrandom}}; }

}  // namespace seedbed::guest
