// What a program learns about its machine. The answers are the same on every host.
#include <fmt/format.h>
#include <sys/prctl.h>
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

Outcome sys_getcpu(const Call& call) {
  call.write(call[0], 0);
  call.write(call[1], 0);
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
    case PR_SET_PDEATHSIG:
      if (call[1] >= NSIG) return -EINVAL;
      call.process.parent_death_signal = call.integer(1);
      return 0;
    case PR_GET_PDEATHSIG: call.write(call[1], call.process.parent_death_signal); return 0;
    case PR_SET_KEEPCAPS: call.process.capabilities.outlast_root = call[1] != 0; return 0;
    case PR_GET_KEEPCAPS: return call.process.capabilities.outlast_root ? 1 : 0;
    case PR_GET_DUMPABLE: return 1;
    case PR_GET_NO_NEW_PRIVS:
    case PR_GET_SECUREBITS: return 0;
    case PR_SET_DUMPABLE:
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

}  // namespace

Family machine_calls() {
  return {
      {"uname", sys_uname}, {"sysinfo", sys_sysinfo}, {"getcpu", sys_getcpu}, {"prctl", sys_prctl}};
}

}  // namespace seedbed::guest
