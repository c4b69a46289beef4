#include "sim/os/supervisor/calls/attributes.h"

#include <utime.h>

#include <algorithm>
#include <array>
#include <utility>

#include "sim/os/supervisor/calls/paths.h"
#include "sim/os/supervisor/calls/table.h"
#include "sim/os/supervisor/files/inotify.h"
#include "sim/os/supervisor/files/permissions.h"
#include "sim/os/supervisor/net/socket.h"

namespace seedbed::guest {
namespace {

constexpr int kPathFlags = AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH;

// A null path names the descriptor. A pipe or socket has no file, and keeps its attributes.
Location file_to_change(const Call& call, int flags) {
  if (call[1] == 0) call.description(call.integer(0));
  return locate_with_flags(call, call[1] == 0 ? AT_EMPTY_PATH : flags);
}

Outcome sys_fchmodat2(const Call& call) {
  const Location file = file_to_change(call, call.flags(3, kPathFlags));
  if (!file.exists()) {  // a descriptor of something that is no file
    const Descriptor* const open = call.process.descriptors.find(call.integer(0));
    auto* const socket =
        open == nullptr ? nullptr : dynamic_cast<net::Socket*>(open->description.get());
    if (socket != nullptr) socket->permissions = call[2] & ALLPERMS;
    return 0;
  }
  if (S_ISLNK(file.mode)) return -EOPNOTSUPP;
  if (!acts_as_owner(call, file)) return -EPERM;
  mode_t mode = (file.mode & S_IFMT) | (call[2] & ALLPERMS);
  const Credentials& who = call.process.credentials;
  if (!who.is_root() && !who.is_in_group(owner_of(call, file).group)) mode &= ~S_ISGID;
  Attributes attributes = file_system_of(file).attributes(file);
  attributes.has_host_mode = false;
  return store_attributes(call, file, mode, attributes);
}

Outcome sys_fchownat(const Call& call) {
  const Location file = file_to_change(call, call.flags(4, kPathFlags));
  if (!file.exists()) return 0;
  const FileOwner old = owner_of(call, file);
  const FileOwner wanted{call.integer(2) == -1 ? old.user : static_cast<uint32_t>(call[2]),
                         call.integer(3) == -1 ? old.group : static_cast<uint32_t>(call[3])};
  const Credentials& who = call.process.credentials;
  const bool names_nobody = call.integer(2) == -1 && call.integer(3) == -1;
  const bool owner_may = acts_as_owner(call, file) && wanted.user == old.user &&
                         (wanted.group == old.group || who.is_in_group(wanted.group));
  if (!who.is_root() && !owner_may && !names_nobody) return -EPERM;
  Attributes attributes = file_system_of(file).attributes(file);
  set_owner(call, wanted, attributes);
  return store_attributes(call, file, S_ISDIR(file.mode) ? file.mode : without_set_id(file.mode),
                          attributes);
}

// The time of the last access, and that of the last modification.
using FileTimes = std::array<timespec, 2>;
constexpr FileTimes kBothNow{{{0, UTIME_NOW}, {0, UTIME_NOW}}};

Duration new_file_time(const Call& call, const timespec& wanted, Duration old) {
  constexpr int64_t kMaxSeconds = 9'000'000'000;  // in the year 2255, so that a Duration holds it
  if (wanted.tv_nsec == UTIME_OMIT) return old;
  if (wanted.tv_nsec == UTIME_NOW) return call.kernel.now(ClockKind::kWall);
  return std::chrono::seconds(std::clamp<int64_t>(wanted.tv_sec, INT32_MIN, kMaxSeconds)) +
         duration_of(0, wanted.tv_nsec);
}

Outcome set_file_times(const Call& call, const FileTimes& times, int flags) {
  if (times[0].tv_nsec == UTIME_OMIT && times[1].tv_nsec == UTIME_OMIT) return 0;
  const Location file = file_to_change(call, flags);
  if (!file.exists()) return 0;
  Attributes attributes = file_system_of(file).attributes(file);
  attributes.accessed = new_file_time(call, times[0], attributes.accessed);
  attributes.modified = new_file_time(call, times[1], attributes.modified);
  if (!acts_as_owner(call, file)) {
    if (times[0].tv_nsec != UTIME_NOW || times[1].tv_nsec != UTIME_NOW) return -EPERM;
    require_access(call, file, W_OK);
  }
  return file.is_virtual ? 0 : store_attributes(call, file, file.mode, attributes);
}

Outcome sys_utimensat(const Call& call) {
  const FileTimes times = call[2] == 0 ? kBothNow : call.read<FileTimes>(call[2]);
  return set_file_times(call, times, call.flags(3, kPathFlags));
}

Outcome sys_futimesat(const Call& call) {
  FileTimes times = kBothNow;
  for (size_t i = 0; call[2] != 0 && i < times.size(); ++i) {
    const auto time = call.read<timeval>(call[2] + i * sizeof(timeval));
    if (time.tv_usec < 0 || time.tv_usec >= 1'000'000) return -EINVAL;
    times[i] = {time.tv_sec, time.tv_usec * 1000};
  }
  return set_file_times(call, times, 0);
}

Outcome sys_utime(const Call& call) {
  FileTimes times = kBothNow;
  if (call[1] != 0) {
    const auto seconds = call.read<utimbuf>(call[1]);
    times = {{{seconds.actime, 0}, {seconds.modtime, 0}}};
  }
  return set_file_times(call.with(AT_FDCWD, call[0]), times, 0);
}

Outcome sys_umask(const Call& call) {
  return std::exchange(call.process.umask, call[0] & ACCESSPERMS);
}

}  // namespace

int64_t store_attributes(const Call& call, Location file, mode_t mode, Attributes attributes) {
  require_writable_mount(call, file);
  attributes.changed = call.kernel.now(ClockKind::kWall);
  file_system_for_change(call, file).set_attributes(call, file, mode, attributes);
  notify_both(call.files(), file, IN_ATTRIB);
  return 0;
}

Family attribute_calls() {
  constexpr int kHere = AT_FDCWD;
  constexpr int kLink = AT_SYMLINK_NOFOLLOW;
  return {{"fchmodat2", sys_fchmodat2},
          {"fchmodat", [](const Call& c) { return sys_fchmodat2(c.with(c[0], c[1], c[2])); }},
          {"chmod", [](const Call& c) { return sys_fchmodat2(c.with(kHere, c[0], c[1])); }},
          {"fchmod", [](const Call& c) { return sys_fchmodat2(c.with(c[0], 0, c[1])); }},
          {"fchownat", sys_fchownat},
          {"chown", [](const Call& c) { return sys_fchownat(c.with(kHere, c[0], c[1], c[2])); }},
          {"lchown",
           [](const Call& c) { return sys_fchownat(c.with(kHere, c[0], c[1], c[2], kLink)); }},
          {"fchown", [](const Call& c) { return sys_fchownat(c.with(c[0], 0, c[1], c[2])); }},
          {"utimensat", sys_utimensat},
          {"futimesat", sys_futimesat},
          {"utimes", [](const Call& c) { return sys_futimesat(c.with(kHere, c[0], c[1])); }},
          {"utime", sys_utime},
          {"umask", sys_umask}};
}

}  // namespace seedbed::guest
