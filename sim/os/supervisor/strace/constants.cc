#include "sim/os/supervisor/strace/constants.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/futex.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>

namespace seedbed::guest {
namespace {

struct NamedConstant {
  int value;
  const char* name;
};
using NamedConstants = std::span<const NamedConstant>;

// A flag that includes another comes first, as O_SYNC does before O_DSYNC.
#define NAMED(constant) \
  { constant, #constant }
constexpr NamedConstant kNamedErrors[] = {NAMED(EPERM),
                                          NAMED(ENOENT),
                                          NAMED(ESRCH),
                                          NAMED(EINTR),
                                          NAMED(EIO),
                                          NAMED(ENXIO),
                                          NAMED(E2BIG),
                                          NAMED(ENOEXEC),
                                          NAMED(EBADF),
                                          NAMED(ECHILD),
                                          NAMED(EAGAIN),
                                          NAMED(ENOMEM),
                                          NAMED(EACCES),
                                          NAMED(EFAULT),
                                          NAMED(EBUSY),
                                          NAMED(EEXIST),
                                          NAMED(EXDEV),
                                          NAMED(ENODEV),
                                          NAMED(ENOTDIR),
                                          NAMED(EISDIR),
                                          NAMED(EINVAL),
                                          NAMED(ENFILE),
                                          NAMED(EMFILE),
                                          NAMED(ENOTTY),
                                          NAMED(ETXTBSY),
                                          NAMED(EFBIG),
                                          NAMED(ENOSPC),
                                          NAMED(ESPIPE),
                                          NAMED(EROFS),
                                          NAMED(EMLINK),
                                          NAMED(EPIPE),
                                          NAMED(EDOM),
                                          NAMED(ERANGE),
                                          NAMED(EDEADLK),
                                          NAMED(ENAMETOOLONG),
                                          NAMED(ENOLCK),
                                          NAMED(ENOSYS),
                                          NAMED(ENOTEMPTY),
                                          NAMED(ELOOP),
                                          NAMED(ENOMSG),
                                          NAMED(EIDRM),
                                          NAMED(ENODATA),
                                          NAMED(EOVERFLOW),
                                          NAMED(ENOTSOCK),
                                          NAMED(EDESTADDRREQ),
                                          NAMED(EMSGSIZE),
                                          NAMED(EPROTOTYPE),
                                          NAMED(ENOPROTOOPT),
                                          NAMED(EPROTONOSUPPORT),
                                          NAMED(ESOCKTNOSUPPORT),
                                          NAMED(EOPNOTSUPP),
                                          NAMED(EAFNOSUPPORT),
                                          NAMED(EADDRINUSE),
                                          NAMED(EADDRNOTAVAIL),
                                          NAMED(ENETUNREACH),
                                          NAMED(ECONNABORTED),
                                          NAMED(ECONNRESET),
                                          NAMED(ENOBUFS),
                                          NAMED(EISCONN),
                                          NAMED(ENOTCONN),
                                          NAMED(ETOOMANYREFS),
                                          NAMED(ETIMEDOUT),
                                          NAMED(ECONNREFUSED),
                                          NAMED(EHOSTUNREACH),
                                          NAMED(EALREADY),
                                          NAMED(EINPROGRESS),
                                          NAMED(EDQUOT),
                                          NAMED(ECANCELED)};
constexpr NamedConstant kNamedSignals[] = {
    NAMED(SIGHUP),  NAMED(SIGINT),   NAMED(SIGQUIT), NAMED(SIGILL),  NAMED(SIGTRAP),
    NAMED(SIGABRT), NAMED(SIGBUS),   NAMED(SIGFPE),  NAMED(SIGKILL), NAMED(SIGUSR1),
    NAMED(SIGSEGV), NAMED(SIGUSR2),  NAMED(SIGPIPE), NAMED(SIGALRM), NAMED(SIGTERM),
    NAMED(SIGCHLD), NAMED(SIGCONT),  NAMED(SIGSTOP), NAMED(SIGTSTP), NAMED(SIGTTIN),
    NAMED(SIGTTOU), NAMED(SIGURG),   NAMED(SIGXCPU), NAMED(SIGXFSZ), NAMED(SIGVTALRM),
    NAMED(SIGPROF), NAMED(SIGWINCH), NAMED(SIGIO),   NAMED(SIGSYS)};
constexpr NamedConstant kNamedAccessModes[] = {NAMED(O_RDONLY), NAMED(O_WRONLY), NAMED(O_RDWR)};
constexpr NamedConstant kNamedOpenFlags[] = {
    NAMED(O_CREAT),     NAMED(O_EXCL),     NAMED(O_NOCTTY),  NAMED(O_TRUNC),   NAMED(O_APPEND),
    NAMED(O_NONBLOCK),  NAMED(O_SYNC),     NAMED(O_DSYNC),   NAMED(O_DIRECT),  NAMED(O_TMPFILE),
    NAMED(O_DIRECTORY), NAMED(O_NOFOLLOW), NAMED(O_NOATIME), NAMED(O_CLOEXEC), NAMED(O_PATH)};
constexpr NamedConstant kNamedPathFlags[] = {NAMED(AT_SYMLINK_NOFOLLOW), NAMED(AT_REMOVEDIR),
                                             NAMED(AT_SYMLINK_FOLLOW), NAMED(AT_NO_AUTOMOUNT),
                                             NAMED(AT_EMPTY_PATH)};
constexpr NamedConstant kNamedProtections[] = {NAMED(PROT_READ), NAMED(PROT_WRITE),
                                               NAMED(PROT_EXEC)};
constexpr NamedConstant kNamedMapFlags[] = {NAMED(MAP_SHARED),    NAMED(MAP_PRIVATE),
                                            NAMED(MAP_FIXED),     NAMED(MAP_DENYWRITE),
                                            NAMED(MAP_NORESERVE), NAMED(MAP_POPULATE)};
constexpr NamedConstant kNamedMessageFlags[] = {
    NAMED(MSG_OOB),     NAMED(MSG_PEEK),     NAMED(MSG_TRUNC), NAMED(MSG_DONTWAIT),
    NAMED(MSG_WAITALL), NAMED(MSG_NOSIGNAL), NAMED(MSG_MORE),  NAMED(MSG_CMSG_CLOEXEC)};
constexpr NamedConstant kNamedFamilies[] = {NAMED(AF_UNSPEC), NAMED(AF_UNIX),    NAMED(AF_INET),
                                            NAMED(AF_INET6),  NAMED(AF_NETLINK), NAMED(AF_PACKET)};
constexpr NamedConstant kNamedSocketTypes[] = {NAMED(SOCK_STREAM), NAMED(SOCK_DGRAM),
                                               NAMED(SOCK_RAW), NAMED(SOCK_SEQPACKET)};
constexpr NamedConstant kNamedSocketFlags[] = {NAMED(SOCK_NONBLOCK), NAMED(SOCK_CLOEXEC)};
constexpr NamedConstant kNamedWhences[] = {NAMED(SEEK_SET), NAMED(SEEK_CUR), NAMED(SEEK_END),
                                           NAMED(SEEK_DATA), NAMED(SEEK_HOLE)};
constexpr NamedConstant kNamedFcntlCommands[] = {
    NAMED(F_DUPFD),  NAMED(F_DUPFD_CLOEXEC), NAMED(F_GETFD),      NAMED(F_SETFD),
    NAMED(F_GETFL),  NAMED(F_SETFL),         NAMED(F_GETLK),      NAMED(F_SETLK),
    NAMED(F_SETLKW), NAMED(F_OFD_GETLK),     NAMED(F_OFD_SETLK),  NAMED(F_OFD_SETLKW),
    NAMED(F_GETOWN), NAMED(F_SETOWN),        NAMED(F_GETPIPE_SZ), NAMED(F_SETPIPE_SZ)};
constexpr NamedConstant kNamedFutexOperations[] = {
    NAMED(FUTEX_WAIT),        NAMED(FUTEX_WAKE),        NAMED(FUTEX_REQUEUE),
    NAMED(FUTEX_CMP_REQUEUE), NAMED(FUTEX_WAKE_OP),     NAMED(FUTEX_LOCK_PI),
    NAMED(FUTEX_UNLOCK_PI),   NAMED(FUTEX_WAIT_BITSET), NAMED(FUTEX_WAKE_BITSET)};
constexpr NamedConstant kNamedFutexFlags[] = {NAMED(FUTEX_PRIVATE_FLAG),
                                              NAMED(FUTEX_CLOCK_REALTIME)};
#undef NAMED

std::string shown_constant(int value, NamedConstants names) {
  for (const NamedConstant& constant : names) {
    if (constant.value == value) return constant.name;
  }
  return std::to_string(value);
}

// Appends the flags in `value` to `text`.
std::string shown_flags(int value, NamedConstants names, std::string text = "") {
  const auto add = [&](const std::string& flag) { text += (text.empty() ? "" : "|") + flag; };
  for (const NamedConstant& flag : names) {
    if ((value & flag.value) != flag.value) continue;
    add(flag.name);
    value &= ~flag.value;
  }
  if (value != 0) add(fmt::format("{:#x}", static_cast<uint32_t>(value)));
  return text.empty() ? "0" : text;
}

}  // namespace

std::string constant_text(ArgumentKind kind, int value) {
  constexpr int kBitsOfType = 0xf;
  const auto with_flags = [&](int mask, NamedConstants names, NamedConstants flags) {
    return shown_flags(value & ~mask, flags, shown_constant(value & mask, names));
  };
  switch (kind) {
    case ArgumentKind::kSignal: return shown_constant(value, kNamedSignals);
    case ArgumentKind::kFamily: return shown_constant(value, kNamedFamilies);
    case ArgumentKind::kWhence: return shown_constant(value, kNamedWhences);
    case ArgumentKind::kFcntlCommand: return shown_constant(value, kNamedFcntlCommands);
    case ArgumentKind::kDescriptorFlags: return shown_flags(value, kNamedOpenFlags);
    case ArgumentKind::kPathFlags: return shown_flags(value, kNamedPathFlags);
    case ArgumentKind::kProtection: return shown_flags(value, kNamedProtections);
    case ArgumentKind::kMapFlags: return shown_flags(value, kNamedMapFlags);
    case ArgumentKind::kMessageFlags: return shown_flags(value, kNamedMessageFlags);
    case ArgumentKind::kOpenFlags: return with_flags(O_ACCMODE, kNamedAccessModes, kNamedOpenFlags);
    case ArgumentKind::kSocketType:
      return with_flags(kBitsOfType, kNamedSocketTypes, kNamedSocketFlags);
    case ArgumentKind::kFutexOperation:
      return with_flags(FUTEX_CMD_MASK, kNamedFutexOperations, kNamedFutexFlags);
    default: return std::to_string(value);
  }
}

std::string errno_text(int error) { return shown_constant(error, kNamedErrors); }

}  // namespace seedbed::guest
