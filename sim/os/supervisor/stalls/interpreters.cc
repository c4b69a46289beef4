#include "sim/os/supervisor/stalls/interpreters.h"

#include <algorithm>

#include "sim/os/supervisor/code/binary.h"
#include "sim/os/supervisor/code/runtime_files.h"
#include "sim/os/supervisor/trace/code_mappings.h"

namespace seedbed::guest {
namespace {

// The entries of all versions of a function of the C library.
std::vector<Watchpoint> entries_in_c_library(const Thread& thread, std::string_view function) {
  std::vector<Watchpoint> entries;
  for (const CodeMapping& mapping : code_mappings_of(thread.tracee.id())) {
    if (mapping.path.empty()) continue;
    code::with_binary(mapping.path, [&](const code::Binary& binary) {
      const std::string_view name = binary.file.soname();
      if (!name.starts_with("libc.") && !name.starts_with("libpthread.")) return;
      for (const code::Symbol& symbol : binary.file.function_symbols()) {
        if (symbol.name != function || entries.size() == arch::kDebugRegisters) continue;
        if (const std::optional<uint64_t> offset = binary.file.offset_of_code(symbol))
          entries.push_back({mapping.begin + *offset - mapping.offset});
      }
    });
  }
  return entries;
}

}  // namespace

bool runs_interpreter(const Thread& thread) {
  return uses_runtime(thread.tracee.id(),
                      [](const KnownRuntime& runtime) { return runtime.is_interpreter; });
}

bool is_housekeeping(std::string_view call) {
  constexpr std::string_view kPrefixes[] = {
      "futex",  "epoll_",          "nanosleep", "sched_",    "clock_get", "rt_sig",
      "tgkill", "getpid",          "gettid",    "getsock",   "setsock",   "getpeer",
      "rseq",   "set_robust_list", "prctl",     "getrusage", "exit",      "sigaltstack"};
  return std::ranges::any_of(kPrefixes, [&](auto prefix) { return call.starts_with(prefix); });
}

std::vector<Watchpoint> watchpoints_of_gil(const Thread& thread, bool has_dropped) {
  return entries_in_c_library(thread, has_dropped ? "pthread_mutex_lock" : "pthread_cond_signal");
}

void StallRegisters::watch(Thread& thread, const std::vector<Watchpoint>& points) {
  std::vector<Address> addresses;
  addresses.reserve(points.size());
  for (const Watchpoint& point : points) addresses.push_back(point.address);
  if (!has_registers_ || !thread.spin_watch.sites.empty() ||
      addresses == thread.spin_watch.addresses)
    return;
  thread.spin_watch.addresses = std::move(addresses);
  if (arch::set_watchpoints(thread.tracee.id(), points)) return;
  arch::set_watchpoints(thread.tracee.id(), {});
  thread.spin_watch.addresses.clear();
  has_registers_ = false;
  kernel_.port->report(
      Limitation::kBreakpoints,
      "this machine has no debug registers, so Python and Java stall only at system calls");
}

}  // namespace seedbed::guest
