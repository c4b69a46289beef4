// prctl(2).
#include <fmt/format.h>
#include <linux/securebits.h>
#include <sys/prctl.h>

#include <algorithm>
#include <array>

#include "sim/os/supervisor/calls/table.h"
#include "sim/os/supervisor/code/runtime_files.h"

namespace seedbed::guest {
namespace {

bool is_compiler(const Thread& thread) {
  const auto has_it = [&](const KnownRuntime& runtime) {
    return std::ranges::count(runtime.compiler_threads, thread.name) > 0;
  };
  return std::ranges::any_of(known_runtimes(), has_it) && uses_runtime(thread.tracee.id(), has_it);
}

// Programs try these options, which not every kernel has.
constexpr int kPrctlNameMemory = 0x53564d41;
constexpr int kPrctlGetAuxiliaryVector = 0x41555856;
constexpr int kPrctlSetTracer = 0x59616d61;

uint64_t capability_bit(uint64_t capability) {
  if (capability > Capabilities::kLast) throw CallError{EINVAL};
  return uint64_t{1} << capability;
}

int64_t set_process_flag(bool& flag, uint64_t value) {
  if (value > 1) return -EINVAL;
  flag = value == 1;
  return 0;
}

int64_t control_ambient_set(const Call& call) {
  Capabilities& sets = call.process.capabilities;
  const uint64_t bit = capability_bit(call[2]);
  switch (call[1]) {
    case PR_CAP_AMBIENT_IS_SET: return (sets.ambient & bit) != 0;
    case PR_CAP_AMBIENT_CLEAR_ALL: sets.ambient = 0; return 0;
    case PR_CAP_AMBIENT_LOWER: sets.ambient &= ~bit; return 0;
    case PR_CAP_AMBIENT_RAISE:
      if ((sets.permitted & sets.inheritable & bit) == 0) return -EPERM;
      sets.ambient |= bit;
      return 0;
    default: return -EINVAL;
  }
}

int64_t control_privileges(const Call& call) {
  Capabilities& sets = call.process.capabilities;
  switch (call.integer(0)) {
    case PR_GET_KEEPCAPS: return sets.are_kept;
    case PR_SET_KEEPCAPS: return set_process_flag(sets.are_kept, call[1]);
    case PR_GET_SECUREBITS: return sets.are_kept ? SECBIT_KEEP_CAPS : 0;
    case PR_SET_SECUREBITS:
      if (!sets.has(CAP_SETPCAP)) return -EPERM;
      sets.are_kept = call.flags(1, SECBIT_KEEP_CAPS, EPERM) != 0;
      return 0;
    case PR_CAP_AMBIENT: return control_ambient_set(call);
    case PR_CAPBSET_READ: return (sets.bounding & capability_bit(call[1])) != 0;
    case PR_CAPBSET_DROP:
      if (!sets.has(CAP_SETPCAP)) return -EPERM;
      sets.bounding &= ~capability_bit(call[1]);
      return 0;
    case PR_GET_NO_NEW_PRIVS: return call.process.has_no_new_privileges;
    case PR_SET_NO_NEW_PRIVS:
      return call[1] == 0 ? -EINVAL : set_process_flag(call.process.has_no_new_privileges, call[1]);
    default: return call.unsupported(fmt::format("option {}", call.integer(0)), EINVAL);
  }
}

Outcome sys_prctl(const Call& call) {
  Process& process = call.process;
  uint64_t& slack = call.thread.scheduling.timer_slack_ns;
  switch (call.integer(0)) {
    case PR_SET_NAME:
      call.thread.name = call.read_string(call[1]).substr(0, kMaxThreadNameBytes);
      call.thread.runs_first = is_compiler(call.thread);
      return 0;
    case PR_GET_NAME: {
      std::array<char, kMaxThreadNameBytes + 1> name{};
      call.thread.name.copy(name.data(), kMaxThreadNameBytes);
      call.write(call[1], name);
      return 0;
    }
    case PR_SET_PDEATHSIG:
      if (call[1] >= NSIG) return -EINVAL;
      process.parent_death_signal = call.integer(1);
      return 0;
    case PR_GET_PDEATHSIG: call.write(call[1], process.parent_death_signal); return 0;
    case PR_SET_CHILD_SUBREAPER: process.is_subreaper = call[1] != 0; return 0;
    case PR_GET_CHILD_SUBREAPER: call.write(call[1], int{process.is_subreaper}); return 0;
    case PR_SET_DUMPABLE: return set_process_flag(process.is_dumpable, call[1]);
    case PR_GET_DUMPABLE: return int{process.is_dumpable};
    case PR_SET_THP_DISABLE: process.has_no_huge_pages = call[1] != 0; return 0;
    case PR_GET_THP_DISABLE: return int{process.has_no_huge_pages};
    case PR_SET_TIMERSLACK:
      slack = call[1] == 0 ? SchedulingSettings::kDefaultTimerSlackNs : call[1];
      return 0;
    case PR_GET_TIMERSLACK: return static_cast<int64_t>(slack & INT64_MAX);
    case kPrctlNameMemory:
    case kPrctlGetAuxiliaryVector:
    case kPrctlSetTracer: return -EINVAL;
    default: return control_privileges(call);
  }
}

}  // namespace

Family prctl_calls() { return {{"prctl", sys_prctl}}; }

}  // namespace seedbed::guest
