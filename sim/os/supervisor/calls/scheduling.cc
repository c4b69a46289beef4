// Priorities, policies and affinities: sched(7). They are checked and stored, and have no effect.
#include <sched.h>
#include <sys/resource.h>

#include <algorithm>
#include <bit>

#include "sim/os/supervisor/calls/table.h"

namespace seedbed::guest {
namespace {

// getpriority(2) and RLIMIT_NICE express a nice value as this number minus the value.
constexpr int kNiceBase = 20;
constexpr int kMaxRealTimePriority = 99;

// The thread whose id is the first argument; 0 stands for the caller.
Thread& scheduled_thread(const Call& call) {
  if (call.integer(0) < 0) throw CallError{EINVAL};
  Thread* const thread =
      call.integer(0) == 0 ? &call.thread : call.kernel.find_thread(call.integer(0));
  if (thread == nullptr) throw CallError{ESRCH};
  return *thread;
}

SchedulingSettings& scheduling_for_change(const Call& call, Thread& thread) {
  const uint32_t user = call.process.credentials.user.effective;
  const Credentials::Ids& owner = thread.process.credentials.user;
  if (user != owner.real && user != owner.effective && !call.process.capabilities.has(CAP_SYS_NICE))
    throw CallError{EPERM};
  return thread.scheduling;
}

bool may_raise_priority(const Call& call, const rlimit& limit, int priority) {
  return static_cast<rlim_t>(priority) <= limit.rlim_cur ||
         call.process.capabilities.has(CAP_SYS_NICE);
}

// The id of `thread` that the argument `which` of getpriority(2) selects.
uint32_t priority_id(const Thread& thread, int which) {
  switch (which) {
    case PRIO_PROCESS: return thread.id;
    case PRIO_PGRP: return thread.process.group;
    case PRIO_USER: return thread.process.credentials.user.real;
    default: throw CallError{EINVAL};
  }
}

std::vector<Thread*> priority_targets(const Call& call) {
  const int which = call.integer(0);
  const uint32_t id =
      call.integer(1) == 0 ? priority_id(call.thread, which) : static_cast<uint32_t>(call[1]);
  std::vector<Thread*> targets;
  for (const auto& thread : call.kernel.threads) {
    if (priority_id(*thread, which) == id) targets.push_back(thread.get());
  }
  if (targets.empty()) throw CallError{ESRCH};
  return targets;
}

Outcome sys_getpriority(const Call& call) {
  int nice = kNiceBase;
  for (const Thread* thread : priority_targets(call))
    nice = std::min(nice, thread->scheduling.nice);
  return kNiceBase - nice;
}

Outcome sys_setpriority(const Call& call) {
  const int nice = std::clamp(call.integer(2), -kNiceBase, kNiceBase - 1);
  for (Thread* thread : priority_targets(call)) {
    SchedulingSettings& settings = scheduling_for_change(call, *thread);
    if (nice < settings.nice &&
        !may_raise_priority(call, thread->process.limits[RLIMIT_NICE], kNiceBase - nice))
      return -EACCES;
    settings.nice = nice;
  }
  return 0;
}

Outcome sys_sched_getscheduler(const Call& call) {
  const SchedulingSettings& settings = scheduled_thread(call).scheduling;
  return settings.policy | (settings.resets_on_fork ? SCHED_RESET_ON_FORK : 0);
}

Outcome sys_sched_setscheduler(const Call& call) {
  if (call[2] == 0) return -EINVAL;
  Thread& thread = scheduled_thread(call);
  const int policy = call.integer(1) & ~SCHED_RESET_ON_FORK;
  const int priority = call.read<int>(call[2]);
  const bool is_real_time = policy == SCHED_FIFO || policy == SCHED_RR;
  if (!is_real_time && policy != SCHED_OTHER && policy != SCHED_BATCH && policy != SCHED_IDLE)
    return -EINVAL;
  if (is_real_time ? priority < 1 || priority > kMaxRealTimePriority : priority != 0)
    return -EINVAL;
  SchedulingSettings& settings = scheduling_for_change(call, thread);
  if (priority > settings.priority &&
      !may_raise_priority(call, thread.process.limits[RLIMIT_RTPRIO], priority))
    return -EPERM;
  settings.policy = policy;
  settings.priority = priority;
  settings.resets_on_fork = policy != call.integer(1);
  return 0;
}

Outcome sys_sched_getparam(const Call& call) {
  if (call[1] == 0) return -EINVAL;
  call.write(call[1], scheduled_thread(call).scheduling.priority);
  return 0;
}

Outcome sys_sched_setparam(const Call& call) {
  return sys_sched_setscheduler(call.with(call[0], *sys_sched_getscheduler(call), call[1]));
}

Outcome sys_sched_rr_get_interval(const Call& call) {
  const bool takes_turns = scheduled_thread(call).scheduling.policy == SCHED_RR;
  call.write(call[1], to_timespec(std::chrono::milliseconds(takes_turns ? 100 : 0)));
  return 0;
}

Outcome sys_sched_getaffinity(const Call& call) {
  if (call[1] < sizeof(uint64_t)) return -EINVAL;
  if (call.integer(0) < 0) return -ESRCH;
  call.write(call[2], call.kernel.affinity_of(scheduled_thread(call)));
  return sizeof(uint64_t);
}

Outcome sys_sched_setaffinity(const Call& call) {
  if (call.integer(0) < 0) return -ESRCH;
  uint64_t mask = 0;
  call.thread.tracee.read(call[2], &mask, std::min<size_t>(call[1], sizeof(mask)));
  SchedulingSettings& settings = scheduling_for_change(call, scheduled_thread(call));
  if (std::countr_zero(mask) >= call.kernel.options.processors) return -EINVAL;
  settings.affinity = mask;
  return 0;
}

Outcome sys_getcpu(const Call& call) {
  call.write(call[0], std::countr_zero(call.thread.scheduling.affinity));
  call.write(call[1], 0);
  return 0;
}

}  // namespace

Family scheduling_calls() {
  return {{"getpriority", sys_getpriority},
          {"setpriority", sys_setpriority},
          {"sched_getscheduler", sys_sched_getscheduler},
          {"sched_setscheduler", sys_sched_setscheduler},
          {"sched_getparam", sys_sched_getparam},
          {"sched_setparam", sys_sched_setparam},
          {"sched_rr_get_interval", sys_sched_rr_get_interval},
          {"sched_getaffinity", sys_sched_getaffinity},
          {"sched_setaffinity", sys_sched_setaffinity},
          {"getcpu", sys_getcpu}};
}

}  // namespace seedbed::guest
