#include "sim/os/process/native/write_guard.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include <array>
#include <climits>
#include <cstddef>
#include <filesystem>
#include <optional>
#include <utility>
#include <vector>

#include "sim/os/process/forked.h"

namespace seedbed {
namespace {

// The headers of the oldest system that builds a release lack these.
constexpr uint32_t kNotifyListener = 0x7fc00000;
constexpr uint32_t kWithNewListener = 1 << 3;
constexpr uint32_t kContinueCall = 1;
struct HeldCall {
  uint64_t id = 0;
  uint32_t thread = 0;
  uint32_t flags = 0;
  seccomp_data call{};
};
struct AnswerToCall {
  uint64_t id = 0;
  int64_t value = 0;
  int32_t error = 0;
  uint32_t flags = 0;
};
constexpr uint64_t kReceiveCall = _IOWR('!', 0, HeldCall);
constexpr uint64_t kSendAnswer = _IOWR('!', 1, AnswerToCall);

struct ChangingCall {
  uint32_t number = 0;
  int path = -1;   // the position of that argument, if some paths are harmless
  int flags = -1;  // of open(2), if some flags are harmless
};

#ifdef __x86_64__
constexpr uint32_t kIoUringSetup = 425;
constexpr uint32_t kOpenat2 = 437;
constexpr uint32_t kFirstNewCall = 452;  // fchmodat2; any later one may change a file too
constexpr auto kChangingCalls = std::to_array<ChangingCall>(
    {{SYS_open, 0, 1},  {SYS_openat, 1, 2}, {SYS_creat, 0},  {SYS_mkdir, 0},    {SYS_mkdirat, 1},
     {SYS_unlink, 0},   {SYS_unlinkat, 1},  {kOpenat2},      {SYS_rmdir},       {SYS_rename},
     {SYS_renameat},    {SYS_renameat2},    {SYS_link},      {SYS_linkat},      {SYS_symlink},
     {SYS_symlinkat},   {SYS_mknod},        {SYS_mknodat},   {SYS_truncate},    {SYS_chmod},
     {SYS_fchmod},      {SYS_fchmodat},     {SYS_chown},     {SYS_fchown},      {SYS_lchown},
     {SYS_fchownat},    {SYS_utime},        {SYS_utimes},    {SYS_futimesat},   {SYS_utimensat},
     {SYS_setxattr},    {SYS_lsetxattr},    {SYS_fsetxattr}, {SYS_removexattr}, {SYS_lremovexattr},
     {SYS_fremovexattr}});

std::vector<sock_filter> make_write_filter() {
  const auto load = [](size_t offset) -> sock_filter {
    return BPF_STMT(BPF_LD | BPF_W | BPF_ABS, static_cast<uint32_t>(offset));
  };
  const auto decide = [](uint32_t action) -> sock_filter {
    return BPF_STMT(BPF_RET | BPF_K, action);
  };
  const auto skip_unless = [](uint16_t test, uint32_t value, uint8_t count) -> sock_filter {
    return BPF_JUMP(static_cast<uint16_t>(BPF_JMP | test | BPF_K), value, 0, count);
  };
  std::vector<sock_filter> filter{load(offsetof(seccomp_data, arch)),
                                  BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, AUDIT_ARCH_X86_64, 1, 0),
                                  decide(kNotifyListener), load(offsetof(seccomp_data, nr)),
                                  skip_unless(BPF_JGE, kFirstNewCall, 1), decide(kNotifyListener),
                                  // Its requests would bypass the filter. Runtimes do without it.
                                  skip_unless(BPF_JEQ, kIoUringSetup, 1),
                                  decide(SECCOMP_RET_ERRNO | ENOSYS)};
  for (const ChangingCall& call : kChangingCalls) {
    if (call.flags < 0) {
      filter.insert(filter.end(), {skip_unless(BPF_JEQ, call.number, 1), decide(kNotifyListener)});
      continue;
    }
    filter.insert(filter.end(), {skip_unless(BPF_JEQ, call.number, 4),
                                 load(offsetof(seccomp_data, args) + sizeof(uint64_t) * call.flags),
                                 skip_unless(BPF_JSET, O_WRONLY | O_RDWR | O_CREAT | O_TRUNC, 1),
                                 decide(kNotifyListener), decide(SECCOMP_RET_ALLOW)});
  }
  filter.push_back(decide(SECCOMP_RET_ALLOW));
  return filter;
}
#else
constexpr std::array<ChangingCall, 0> kChangingCalls{};
std::vector<sock_filter> make_write_filter() { return {}; }  // which the kernel refuses
#endif

const std::vector<sock_filter>& write_filter() {
  static const std::vector<sock_filter> kFilter = make_write_filter();
  return kFilter;
}

// The absolute path that the call names. Nothing if it has none that matters, or on an error.
std::optional<std::string> path_in_call(const HeldCall& held) {
  for (const ChangingCall& call : kChangingCalls) {
    if (static_cast<int>(call.number) != held.call.nr || call.path < 0) continue;
    std::string path(PATH_MAX, '\0');
    const iovec ours{path.data(), path.size() - 1};
    // NOLINTNEXTLINE(performance-no-int-to-ptr)
    const iovec theirs{reinterpret_cast<void*>(held.call.args[call.path]), path.size() - 1};
    if (process_vm_readv(static_cast<pid_t>(held.thread), &ours, 1, &theirs, 1, 0) <= 0) break;
    const int folder = call.path == 0 ? AT_FDCWD : static_cast<int>(held.call.args[0]);
    std::error_code ignored;
    const std::filesystem::path start = std::filesystem::read_symlink(
        folder == AT_FDCWD ? fmt::format("/proc/{}/cwd", held.thread)
                           : fmt::format("/proc/{}/fd/{}", held.thread, folder),
        ignored);
    return (start / path.substr(0, path.find('\0'))).lexically_normal();
  }
  return std::nullopt;
}

bool is_harmless_target(const std::string& path) {
  for (const char* const harmless :
       {"/dev/null", "/dev/zero", "/dev/tty", "/dev/stdout", "/dev/stderr", "/dev/urandom",
        "/dev/fd/1", "/dev/fd/2", "/proc/self/coredump_filter"}) {
    if (path == harmless) return true;
  }
  return false;
}

}  // namespace

// A kernel that can let a call go on objects only to the id of this answer.
bool WriteGuard::is_available() {
  static const bool kIsAvailable = [] {
    const auto probe = [] {
      const WriteGuard guard("");
      AnswerToCall answer{.flags = kContinueCall};
      const bool works =
          guard.install() && ioctl(guard.descriptor(), kSendAnswer, &answer) < 0 && errno == ENOENT;
      return std::string(works ? "yes" : "no");
    };
    return result_in_fork(probe) == "yes";
  }();
  return kIsAvailable;
}

// The descriptor only reserves its number until install().
WriteGuard::WriteGuard(std::string own_file)
    : own_file_(std::move(own_file)), listener_(open("/", O_PATH | O_CLOEXEC), "open") {
  write_filter();
}

bool WriteGuard::install() const noexcept {
  const sock_fprog program{static_cast<uint16_t>(write_filter().size()),
                           const_cast<sock_filter*>(write_filter().data())};
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) return false;
  const auto listener =
      static_cast<int>(syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, kWithNewListener, &program));
  return listener >= 0 && dup3(listener, listener_.get(), O_CLOEXEC) >= 0 && close(listener) == 0;
}

bool WriteGuard::holds_change() const {
  HeldCall held;
  if (ioctl(listener_.get(), kReceiveCall, &held) != 0)
    return false;  // a signal has ended the call
  const std::optional<std::string> path = path_in_call(held);
  AnswerToCall answer{.id = held.id};
  if (path && (*path == own_file_ || is_harmless_target(*path))) {
    answer.flags = kContinueCall;
  } else if (path && path->starts_with("/tmp/hsperfdata_")) {
    answer.error = -EACCES;  // the JVM then keeps its counters in memory
  } else {
    return true;
  }
  ioctl(listener_.get(), kSendAnswer, &answer);
  return false;
}

}  // namespace seedbed
