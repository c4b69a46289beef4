// What a program learns about its machine and its limits. The answers are the same on every host.
#include <sys/resource.h>
#include <sys/sysinfo.h>
#include <sys/utsname.h>

#include "sim/os/supervisor/calls/processes.h"

namespace seedbed::guest {
namespace {

Outcome sys_uname(const Call& call) {
  utsname host{};
  uname(&host);
  utsname names{.sysname = "Linux", .release = "6.1.0", .version = "#1 SMP"};
  call.kernel.options.shown_name().copy(names.nodename, sizeof(names.nodename) - 1);
  std::string_view(host.machine).copy(names.machine, sizeof(names.machine) - 1);
  call.write(call[0], names);
  return 0;
}

Outcome sys_sysinfo(const Call& call) {
  struct sysinfo info {};
  info.uptime = to_timespec(call.kernel.now()).tv_sec;
  info.totalram = kMachineMemoryBytes;
  info.freeram = kMachineMemoryBytes / 2;
  info.procs = static_cast<uint16_t>(call.kernel.threads.size());
  info.mem_unit = 1;
  call.write(call[0], info);
  return 0;
}

// A scenario cannot configure limits as an administrator would. So any user may raise a hard limit,
// unless a program has lowered it below its default.
void require_valid_limit(const Call& call, const Process& process, int resource, rlimit wanted) {
  if (wanted.rlim_cur > wanted.rlim_max) throw CallError{EINVAL};
  if (resource == RLIMIT_NOFILE && wanted.rlim_max > kMaxOpenFiles) throw CallError{EPERM};
  const rlim_t hard = process.limits[resource].rlim_max;
  if (wanted.rlim_max > hard && hard < default_resource_limits()[resource].rlim_max &&
      !call.process.capabilities.has(CAP_SYS_RESOURCE))
    throw CallError{EPERM};
}

Outcome sys_prlimit64(const Call& call) {
  Process& process = named_process(call, call.integer(0));
  const Credentials::Ids& owner = process.credentials.user;
  const uint32_t user = call.process.credentials.user.real;
  const bool owns = user == owner.real && user == owner.effective && user == owner.saved;
  if (&process != &call.process && !owns && !call.process.capabilities.has(CAP_SYS_RESOURCE))
    return -EPERM;
  const int resource = call.integer(1);
  if (resource < 0 || resource >= RLIM_NLIMITS) return -EINVAL;
  const rlimit old = process.limits[resource];
  if (call[2] != 0) {
    const auto wanted = call.read<rlimit>(call[2]);
    require_valid_limit(call, process, resource, wanted);
    process.limits[resource] = wanted;
  }
  call.write(call[3], old);
  return 0;
}

// No program may reconfigure the machine. The refusal is reported if Linux would not refuse.
template <int kCapability>
Outcome deny_privileged_call(const Call& call) {
  return call.process.capabilities.has(kCapability) ? call.unsupported("", EPERM) : -EPERM;
}

// Programs must be prepared for a kernel without Landlock, so this answer needs no report.
Outcome sys_landlock_create_ruleset(const Call& /*call*/) { return -ENOSYS; }

}  // namespace

Family machine_calls() {
  return {{"uname", sys_uname},
          {"sysinfo", sys_sysinfo},
          {"landlock_create_ruleset", sys_landlock_create_ruleset},
          {"prlimit64", sys_prlimit64},
          {"getrlimit", [](const Call& c) { return sys_prlimit64(c.with(0, c[0], 0, c[1])); }},
          {"setrlimit", [](const Call& c) { return sys_prlimit64(c.with(0, c[0], c[1])); }},
          {"clock_settime", deny_privileged_call<CAP_SYS_TIME>},
          {"settimeofday", deny_privileged_call<CAP_SYS_TIME>},
          {"sethostname", deny_privileged_call<CAP_SYS_ADMIN>},
          {"setdomainname", deny_privileged_call<CAP_SYS_ADMIN>},
          {"mount", deny_privileged_call<CAP_SYS_ADMIN>},
          {"umount2", deny_privileged_call<CAP_SYS_ADMIN>},
          {"chroot", deny_privileged_call<CAP_SYS_CHROOT>}};
}

}  // namespace seedbed::guest
