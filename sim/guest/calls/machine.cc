// What a program learns about its machine and its user. The answers are the same on every host.
#include <fmt/format.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/sysinfo.h>
#include <sys/utsname.h>

#include <array>

#include "sim/guest/calls/table.h"

namespace seedbed::guest {
namespace {

constexpr size_t kThreadNameBytes = 16;

Outcome sys_uname(const Call& call) {
  utsname host{};
  uname(&host);
  utsname names{.sysname = "Linux", .release = "6.1.0", .version = "#1 SMP"};
  call.kernel.options.name.copy(names.nodename, sizeof(names.nodename) - 1);
  std::string_view(host.machine).copy(names.machine, sizeof(names.machine) - 1);
  call.write(call[0], names);
  return 0;
}

Outcome sys_sysinfo(const Call& call) {
  struct sysinfo info {};
  info.uptime = to_timespec(call.kernel.now()).tv_sec;
  info.totalram = kMachineMemoryBytes;
  info.freeram = kMachineMemoryBytes / 2;
  info.procs = 1;
  info.mem_unit = 1;
  call.write(call[0], info);
  return 0;
}

Outcome sys_sched_getaffinity(const Call& call) {
  if (call[1] < sizeof(uint64_t)) return -EINVAL;
  call.write(call[2], ~uint64_t{0} >> (64 - call.kernel.options.processors));
  return sizeof(uint64_t);
}

Outcome sys_getcpu(const Call& call) {
  call.write(call[0], 0);
  call.write(call[1], 0);
  return 0;
}

Outcome sys_getrlimit(const Call& call) {
  const int resource = call.integer(0);
  const rlim_t limit = resource == RLIMIT_STACK    ? 8 << 20
                       : resource == RLIMIT_NOFILE ? 1 << 14
                       : resource == RLIMIT_CORE   ? 0
                                                   : RLIM_INFINITY;
  call.write(call[1], rlimit{limit, limit});
  return 0;
}

Outcome sys_prctl(const Call& call) {
  switch (call.integer(0)) {
    case PR_SET_NAME:
      call.thread.name = call.read_string(call[1]).substr(0, kThreadNameBytes - 1);
      return 0;
    case PR_GET_NAME: {
      std::array<char, kThreadNameBytes> name{};
      call.thread.name.copy(name.data(), name.size() - 1);
      call.write(call[1], name);
      return 0;
    }
    case PR_GET_DUMPABLE: return 1;
    case PR_GET_NO_NEW_PRIVS:
    case PR_GET_SECUREBITS: return 0;
    case PR_SET_DUMPABLE:
    case PR_SET_PDEATHSIG:
    case PR_SET_NO_NEW_PRIVS:
    case PR_SET_THP_DISABLE:
    case PR_SET_TIMERSLACK: return 0;
    // Programs use these where the kernel has them: naming memory, and reading the auxiliary
    // vector.
    case 0x53564d41:
    case 0x41555856:
    case PR_CAP_AMBIENT:
    case PR_CAPBSET_READ: return -EINVAL;
    default: return call.unsupported(fmt::format("option {}", call.integer(0)), EINVAL);
  }
}

Outcome sys_getresuid(const Call& call) {
  for (size_t i = 0; i < 3; ++i) call.write(call[i], kUserId);
  return 0;
}

Outcome sys_capget(const Call& call) {
  call.write(call[1], std::array<uint32_t, 6>{});
  return 0;
}

Outcome sys_sched_getparam(const Call& call) {
  call.write(call[1], 0);
  return 0;
}

Outcome user_id(const Call& /*call*/) { return kUserId; }
Outcome no_groups(const Call& /*call*/) { return 0; }

}  // namespace

Family machine_calls() {
  return {
      {"uname", sys_uname},
      {"sysinfo", sys_sysinfo},
      {"sched_getaffinity", sys_sched_getaffinity},
      {"sched_getparam", sys_sched_getparam},
      {"getcpu", sys_getcpu},
      {"getrlimit", sys_getrlimit},
      {"prlimit64", [](const Call& call) { return sys_getrlimit(call.with(call[1], call[3])); }},
      {"setrlimit", ignore_call},
      // The kernel returns 20 minus the nice value.
      {"getpriority", [](const Call&) -> Outcome { return 20; }},
      {"prctl", sys_prctl},
      {"getuid", user_id},
      {"geteuid", user_id},
      {"getgid", user_id},
      {"getegid", user_id},
      {"getresuid", sys_getresuid},
      {"getresgid", sys_getresuid},
      {"getgroups", no_groups},
      {"capget", sys_capget}};
}

}  // namespace seedbed::guest
