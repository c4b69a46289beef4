#include "sim/os/supervisor/trace/launch.h"

#include <fcntl.h>
#include <sys/personality.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <system_error>

#include "sim/core/host/shortage.h"
#include "sim/os/supervisor/trace/filter.h"
#include "sim/os/supervisor/trace/vdso.h"

namespace seedbed::guest {
namespace {

constexpr long kTraceOptions = PTRACE_O_EXITKILL | PTRACE_O_TRACESECCOMP | PTRACE_O_TRACESYSGOOD |
                               PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEEXEC;
constexpr unsigned long kQueryPersonality = 0xffffffff;

// The exit statuses of a child that cannot get ready.
enum LaunchStatus { kOrphaned = 1, kNoDirectory, kNoDescriptors, kNoFilter };

std::vector<char*> null_terminated(const std::vector<std::string>& texts) {
  std::vector<char*> pointers;
  pointers.reserve(texts.size() + 1);
  for (const std::string& text : texts) pointers.push_back(const_cast<char*>(text.c_str()));
  pointers.push_back(nullptr);
  return pointers;
}

void set_soft_limit(decltype(RLIMIT_STACK) resource, rlim_t value) {
  rlimit limit{};
  getrlimit(resource, &limit);
  limit.rlim_cur = std::min(value, limit.rlim_max);
  setrlimit(resource, &limit);
}

// Leaves only placeholders for the standard streams, and the vDSO.
bool reset_descriptors(int vdso) {
  if (dup2(vdso, kVdsoDescriptor) < 0 || fcntl(kVdsoDescriptor, F_SETFD, 0) < 0) return false;
  const int64_t close_range_call = arch::call_number("close_range");  // not in older headers
  if (syscall(close_range_call, 0, kVdsoDescriptor - 1, 0) != 0) {
    for (int descriptor = 0; descriptor < kVdsoDescriptor; ++descriptor) close(descriptor);
  }
  syscall(close_range_call, kVdsoDescriptor + 1, ~0U, 0);
  return open("/dev/null", O_RDWR) == 0 && dup(0) == 1 && dup(0) == 2;
}

// Removes what the child has inherited from the way in which Seedbed was started.
void reset_process_state() {
  setpgid(0, 0);  // signals of the terminal are for Seedbed
  for (int number = 1; number < NSIG; ++number) signal(number, SIG_DFL);
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, nullptr);
  umask(022);
  set_soft_limit(RLIMIT_CORE, 0);
  set_soft_limit(RLIMIT_STACK, 8 << 20);  // it determines where the kernel maps memory
  set_soft_limit(RLIMIT_NOFILE, 1 << 14);
  personality(ADDR_NO_RANDOMIZE);
}

[[noreturn]] void fail_launch(const char* call, int error) {
  throw std::system_error(note_host_error(error), std::generic_category(), call);
}

}  // namespace

bool seize(pid_t process) { return ptrace(PTRACE_SEIZE, process, nullptr, kTraceOptions) == 0; }

Tracee launch(const Launch& launch) {
  const std::vector<char*> arguments = null_terminated(launch.arguments);
  const std::vector<char*> environment = null_terminated(launch.environment);
  const std::vector<sock_filter> filter = make_filter(launch.has_instruments);
  std::array<int, 2> gate{};
  if (pipe2(gate.data(), O_CLOEXEC) != 0) fail_launch("pipe2", errno);
  const pid_t child = fork();
  if (child == 0) {
    close(gate[1]);
    if (char go = 0; read(gate[0], &go, 1) != 1) _exit(kOrphaned);
    reset_process_state();
    if (chdir(launch.directory.c_str()) != 0) _exit(kNoDirectory);
    if (!reset_descriptors(launch.vdso)) _exit(kNoDescriptors);
    arch::trap_time_stamp_counter(true);
    if (!install_filter(filter)) _exit(kNoFilter);
    syscall(SYS_execve, launch.executable.c_str(), arguments.data(), environment.data());
    _exit(kOrphaned);
  }
  const bool traced = child > 0 && seize(child) && write(gate[1], "", 1) == 1;
  const int error = errno;
  for (const int end : gate) close(end);
  if (child < 0) fail_launch("fork", error);
  if (!traced) {
    Tracee::reap(child);
    fail_launch("ptrace", error);
  }
  for (Tracee tracee(child);; tracee.resume()) {
    const Stop stop = tracee.wait_for_stop();
    if (stop.kind == Stop::kCall) return tracee;
    if (stop.kind != Stop::kEnded) continue;
    if (WEXITSTATUS(stop.value) == kNoDirectory) fail_launch(launch.directory.c_str(), ENOENT);
    if (WEXITSTATUS(stop.value) == kNoDescriptors) fail_launch("dup2", EMFILE);
    fail_launch("seccomp", EPERM);
  }
}

bool can_fix_addresses() {
  const int original = personality(kQueryPersonality);
  if (original < 0 || personality(original | ADDR_NO_RANDOMIZE) < 0) return false;
  personality(original);
  return true;
}

}  // namespace seedbed::guest
