// Resource limits, and the settings of Linux's scheduler. The latter are only stored, because the
// seed chooses the thread that runs.
#include <sched.h>
#include <sys/resource.h>

#include <algorithm>

#include "sim/guest/calls/table.h"

namespace seedbed::guest {
namespace {

constexpr rlim_t kMaxOpenFiles = 1 << 20;  // the default of nr_open
constexpr int kMaxRealTimePriority = 99;

Outcome sys_prlimit64(const Call& call) {
  const auto resource = static_cast<uint32_t>(call[1]);
  if (resource >= RLIM_NLIMITS) return -EINVAL;
  rlimit& limit = call.named_thread(call.integer(0)).process.limits[resource];
  const rlimit wanted = call[2] == 0 ? limit : call.read<rlimit>(call[2]);
  if (wanted.rlim_cur > wanted.rlim_max) return -EINVAL;
  if (wanted.rlim_max > limit.rlim_max && !call.process.credentials.is_root()) return -EPERM;
  if (resource == RLIMIT_NOFILE && wanted.rlim_max > kMaxOpenFiles) return -EPERM;
  call.write(call[3], limit);
  limit = wanted;
  return 0;
}

SchedulerSettings& settings_of(const Call& call) {
  if (call.integer(0) < 0) throw CallError{EINVAL};
  return call.named_thread(call.integer(0)).settings;
}

int& nice_value_of(const Call& call) {
  if (call.integer(0) != PRIO_PROCESS) call.refuse("of a group or user", EINVAL);
  return call.named_thread(call.integer(1)).settings.nice;
}

// The kernel returns 20 minus the nice value.
Outcome sys_getpriority(const Call& call) { return PRIO_MAX - nice_value_of(call); }

Outcome sys_setpriority(const Call& call) {
  nice_value_of(call) = std::clamp(call.integer(2), PRIO_MIN, PRIO_MAX - 1);
  return 0;
}

uint64_t all_processors(const Call& call) {
  return ~uint64_t{0} >> (64 - call.kernel.options.processors);
}

Outcome sys_sched_getaffinity(const Call& call) {
  if (call[1] < sizeof(uint64_t)) return -EINVAL;
  call.write(call[2],
             call.named_thread(call.integer(0)).settings.processors & all_processors(call));
  return sizeof(uint64_t);
}

Outcome sys_sched_setaffinity(const Call& call) {
  SchedulerSettings& settings = call.named_thread(call.integer(0)).settings;
  uint64_t wanted = 0;
  call.thread.tracee.read(call[2], &wanted, std::min(call[1], sizeof(wanted)));
  if ((wanted & all_processors(call)) == 0) return -EINVAL;
  settings.processors = wanted;
  return 0;
}

bool is_real_time_policy(int policy) {
  if (policy == SCHED_FIFO || policy == SCHED_RR) return true;
  if (policy != SCHED_OTHER && policy != SCHED_BATCH && policy != SCHED_IDLE)
    throw CallError{EINVAL};
  return false;
}

Outcome sys_sched_setscheduler(const Call& call) {
  SchedulerSettings& settings = settings_of(call);
  const int policy = call.integer(1) & ~SCHED_RESET_ON_FORK;
  const int priority = call.read<int>(call[2]);
  if (priority < 0 || priority > kMaxRealTimePriority ||
      (priority > 0) != is_real_time_policy(policy))
    return -EINVAL;
  settings.policy = policy;
  settings.priority = priority;
  return 0;
}

Outcome sys_sched_setparam(const Call& call) {
  return sys_sched_setscheduler(call.with(call[0], settings_of(call).policy, call[1]));
}

Outcome sys_sched_getparam(const Call& call) {
  call.write(call[1], settings_of(call).priority);
  return 0;
}

Outcome sys_sched_rr_get_interval(const Call& call) {
  call.write(
      call[1],
      to_timespec(std::chrono::milliseconds(settings_of(call).policy == SCHED_RR ? 100 : 0)));
  return 0;
}

template <int kOfRealTime>
Outcome bound_of_priority(const Call& call) {
  return is_real_time_policy(call.integer(0)) ? kOfRealTime : 0;
}

}  // namespace

Family resource_calls() {
  return {{"prlimit64", sys_prlimit64},
          {"getrlimit", [](const Call& c) { return sys_prlimit64(c.with(0, c[0], 0, c[1])); }},
          {"setrlimit", [](const Call& c) { return sys_prlimit64(c.with(0, c[0], c[1])); }},
          {"getpriority", sys_getpriority},
          {"setpriority", sys_setpriority},
          {"sched_getaffinity", sys_sched_getaffinity},
          {"sched_setaffinity", sys_sched_setaffinity},
          {"sched_getscheduler", [](const Call& c) -> Outcome { return settings_of(c).policy; }},
          {"sched_setscheduler", sys_sched_setscheduler},
          {"sched_getparam", sys_sched_getparam},
          {"sched_setparam", sys_sched_setparam},
          {"sched_rr_get_interval", sys_sched_rr_get_interval},
          {"sched_get_priority_min", bound_of_priority<1>},
          {"sched_get_priority_max", bound_of_priority<kMaxRealTimePriority>}};
}

}  // namespace seedbed::guest
