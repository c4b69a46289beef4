// The seccomp filter of supervised programs. It hands every system call to the supervisor, except
// those that cannot make two runs differ and those whose answer is a constant.
#pragma once

#include <linux/filter.h>
#include <linux/seccomp.h>

#include <cstdint>
#include <string_view>
#include <vector>

#include "sim/os/supervisor/trace/arch.h"

namespace seedbed::guest {

struct FilterRule {
  std::string_view call;
  uint32_t action;  // SECCOMP_RET_ALLOW, or SECCOMP_RET_ERRNO with an error number or 0
};
// The calls that the filter decides by their number.
std::vector<FilterRule> filter_rules();

// The kernel executes these two kinds of call. A filter `for_instruments` first stops the thread.
// So does any filter before the first kind, if host_limits_memory().
bool changes_only_memory(const SystemCall& call);
bool changes_signal_mask(const SystemCall& call);

// It also stops the calls that may need placement (placement.h).
std::vector<sock_filter> make_filter(bool for_instruments);

// Applies `filter` to the calling thread and all that it starts. Returns false, and sets errno, on
// failure. Allocates nothing.
bool install_filter(const std::vector<sock_filter>& filter);

}  // namespace seedbed::guest
