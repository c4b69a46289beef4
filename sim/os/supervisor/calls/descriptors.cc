#include "sim/os/supervisor/calls/descriptors.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/fs.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <bit>
#include <utility>

#include "sim/os/supervisor/calls/locks.h"
#include "sim/os/supervisor/calls/sockets.h"
#include "sim/os/supervisor/calls/table.h"
#include "sim/os/supervisor/files/open_file.h"
#include "sim/os/supervisor/signals.h"

namespace seedbed::guest {
namespace {

constexpr size_t kMaxPipeBytes = 1 << 20;  // the default of pipe-max-size

Outcome sys_close(const Call& call) {
  return call.process.descriptors.close(call.integer(0)) ? 0 : -EBADF;
}

Outcome sys_close_range(const Call& call) {
  constexpr int kUnshare = 2;     // CLOSE_RANGE_UNSHARE, which means nothing to a single thread
  constexpr int kOnlyOnExec = 4;  // CLOSE_RANGE_CLOEXEC
  const bool is_alone = call.kernel.threads_of(call.process).size() == 1;
  const int flags = call.flags(2, kOnlyOnExec | (is_alone ? kUnshare : 0));
  const int64_t first = static_cast<uint32_t>(call[0]);
  const int64_t last = static_cast<uint32_t>(call[1]);
  if (first > last) return -EINVAL;
  const DescriptorTable open = call.process.descriptors;
  for (const auto& [number, unused] : open.entries()) {
    if (number < first || number > last) continue;
    call.descriptor(number).closes_on_exec = true;
    if ((flags & kOnlyOnExec) == 0) call.process.descriptors.close(number);
  }
  return 0;
}

bool is_within_limit(const Call& call, int number) {
  return static_cast<uint32_t>(number) < call.process.limits[RLIMIT_NOFILE].rlim_cur;
}

int duplicate_to(const Call& call, int number, bool closes_on_exec) {
  call.process.descriptors.put(number,
                               {call.descriptor(call.integer(0)).description, closes_on_exec});
  return number;
}

Outcome sys_dup(const Call& call) {
  return call.install(call.descriptor(call.integer(0)).description, 0);
}

Outcome sys_dup3(const Call& call) {
  const int flags = call.flags(2, O_CLOEXEC);
  if (call.integer(0) == call.integer(1)) return -EINVAL;
  if (!is_within_limit(call, call.integer(1))) return -EBADF;
  return duplicate_to(call, call.integer(1), flags != 0);
}

Outcome sys_dup2(const Call& call) {
  call.descriptor(call.integer(0));
  return call.integer(0) == call.integer(1) ? call.integer(0)
                                            : sys_dup3(call.with(call[0], call[1]));
}

// With O_ASYNC a description sends SIGIO, and a socket with an owner sends SIGURG.
bool can_send_signals(const Description& description) {
  return (description.flags & O_ASYNC) != 0 ||
         (description.signal_owner != 0 && description.type() == S_IFSOCK);
}

// Changes `description` with `change`, and then lets send_io_signals() look at it if it has to.
template <class Change>
void change_signals(Kernel& kernel, const std::shared_ptr<Description>& description,
                    const Change& change) {
  const bool could_send = can_send_signals(*description);
  change();
  if (could_send || !can_send_signals(*description)) return;
  kernel.signal_driven.push_back({description, description->wakeups()});
  if (auto* const socket = dynamic_cast<net::Socket*>(description.get()))
    socket->take_urgent_notice();
}

// Sets the status flags in `mask` to those in `flags`.
int64_t set_status_flags(const Call& call, int mask, int flags) {
  const std::shared_ptr<Description>& description = call.description(call.integer(0));
  const int added = flags & mask & ~description->flags;
  if ((added & O_DIRECT) != 0 && !S_ISREG(description->type()))
    return call.unsupported("O_DIRECT", EINVAL);
  if (open_file_of(call, call.integer(0)) != nullptr) mask &= ~O_ASYNC;
  change_signals(call.kernel, description,
                 [&] { description->flags = (description->flags & ~mask) | (flags & mask); });
  return 0;
}

int64_t control_pipe_size(const Call& call, Description& description) {
  if (description.as_pipe() == nullptr) return -EBADF;
  Channel& pipe = *description.as_pipe()->channel();
  // The standard streams of a command never fill up.
  const bool is_unlimited = pipe.capacity() == Channel::kUnlimited;
  if (call.integer(1) == F_GETPIPE_SZ)
    return static_cast<int64_t>(is_unlimited ? Channel::kPipeCapacity : pipe.capacity());
  if (call.integer(2) < 0) return -EINVAL;
  const size_t size = std::bit_ceil(std::max<size_t>(call.integer(2), kPageBytes));
  if (size > kMaxPipeBytes && !call.process.credentials.is_root()) return -EPERM;
  if (size < pipe.unread().size()) return -EBUSY;
  if (!is_unlimited) pipe.set_capacity(size);
  return static_cast<int64_t>(size);
}

int64_t set_signal_owner(const Call& call, int owner) {
  const std::shared_ptr<Description>& description = call.description(call.integer(0));
  change_signals(call.kernel, description, [&] { description->signal_owner = owner; });
  return 0;
}

int64_t control_signal_owner(const Call& call, int owner) {
  switch (call.integer(1)) {
    case F_GETOWN: return owner;
    case F_SETOWN: return set_signal_owner(call, call.integer(2));
    case F_GETOWN_EX:
      call.write(call[2], f_owner_ex{owner < 0 ? F_OWNER_PGRP : F_OWNER_PID, std::abs(owner)});
      return 0;
    default: break;
  }
  const auto wanted = call.read<f_owner_ex>(call[2]);
  if (wanted.type == F_OWNER_TID) return call.unsupported("F_OWNER_TID", EINVAL);
  return set_signal_owner(call, wanted.type == F_OWNER_PGRP ? -wanted.pid : wanted.pid);
}

// The commands of fcntl(2) that do not accept O_PATH.
Outcome control_description(const Call& call, Description& description) {
  constexpr int kSetWriteHint = 1036;  // F_SET_RW_HINT
  switch (const int command = call.integer(1)) {
    case F_SETFL:
      return set_status_flags(call, O_APPEND | O_NONBLOCK | O_ASYNC | O_DIRECT | O_NOATIME,
                              call.integer(2));
    case F_GETPIPE_SZ:
    case F_SETPIPE_SZ: return control_pipe_size(call, description);
    case F_GETOWN:
    case F_SETOWN:
    case F_GETOWN_EX:
    case F_SETOWN_EX: return control_signal_owner(call, description.signal_owner);
    case F_GETLK:
    case F_SETLK:
    case F_SETLKW:
    case F_OFD_GETLK:
    case F_OFD_SETLK:
    case F_OFD_SETLKW: return lock_record(call);
    case F_ADD_SEALS:
    case F_GET_SEALS: {
      const std::shared_ptr<OpenFile> file = open_file_of(call, call.integer(0));
      return file == nullptr ? -EINVAL : file->handle().control_seals(command, call.integer(2));
    }
    case F_GETLEASE: return F_UNLCK;
    case F_GETSIG:
    case kSetWriteHint: return 0;
    default: return call.unsupported(fmt::format("command {}", command), EINVAL);
  }
}

Outcome sys_fcntl(const Call& call) {
  Descriptor& descriptor = call.descriptor(call.integer(0));
  switch (call.integer(1)) {
    case F_DUPFD:
    case F_DUPFD_CLOEXEC:
      if (!is_within_limit(call, call.integer(2))) return -EINVAL;
      return duplicate_to(call, call.free_descriptor(call.integer(2)), call.integer(1) != F_DUPFD);
    case F_GETFD: return descriptor.closes_on_exec ? FD_CLOEXEC : 0;
    case F_SETFD: descriptor.closes_on_exec = (call[2] & FD_CLOEXEC) != 0; return 0;
    case F_GETFL: return descriptor.description->flags;
    default: return control_description(call, *call.description(call.integer(0)));
  }
}

Outcome sys_ioctl(const Call& call) {
  const Description& description = *call.description(call.integer(0));
  const auto command = static_cast<uint32_t>(call[1]);
  if (command == FIOCLEX || command == FIONCLEX) {
    call.descriptor(call.integer(0)).closes_on_exec = command == FIOCLEX;
    return 0;
  }
  if (command == FIONBIO || command == FIOASYNC) {
    const int flag = command == FIONBIO ? O_NONBLOCK : O_ASYNC;
    return set_status_flags(call, flag, call.read<int>(call[2]) != 0 ? flag : 0);
  }
  if (description.type() == S_IFSOCK) return control_socket(call);
  if (command != FIONREAD) return unknown_ioctl(call);
  const int64_t bytes = description.readable_bytes();
  if (bytes < 0 && !S_ISREG(description.type())) return bytes;
  call.write(call[2], static_cast<int>(bytes));
  return bytes == 0 ? call.fruitless(0) : 0;
}

void signal_owner(Kernel& kernel, const Description& source, int number) {
  siginfo_t info{};
  info.si_signo = number;
  info.si_code = SI_KERNEL;
  for (const auto& process : kernel.processes) {
    if (process->id == source.signal_owner || process->group == -source.signal_owner)
      send_signal(kernel, *process, info);
  }
}

}  // namespace

int64_t unknown_ioctl(const Call& call) {
  const auto command = static_cast<uint32_t>(call[1]);
  // No descriptor is a terminal or a block device, and files share no blocks, as in ext4.
  if (_IOC_TYPE(command) == _IOC_TYPE(TCGETS) || _IOC_TYPE(command) == _IOC_TYPE(BLKSSZGET))
    return -ENOTTY;
  if (command == FICLONE || command == FICLONERANGE) return -EOPNOTSUPP;
  return call.unsupported(fmt::format("command {:#x}", command), ENOTTY);
}

void send_io_signals(Kernel& kernel) {
  std::erase_if(kernel.signal_driven, [](const SignalDrivenIo& entry) {
    return entry.description.expired() || !can_send_signals(*entry.description.lock());
  });
  for (SignalDrivenIo& entry : kernel.signal_driven) {
    const std::shared_ptr<Description> source = entry.description.lock();
    if (source == nullptr ||
        std::exchange(entry.signalled_at, source->wakeups()) == source->wakeups())
      continue;
    auto* const socket = dynamic_cast<net::Socket*>(source.get());
    if (socket != nullptr && socket->take_urgent_notice()) signal_owner(kernel, *source, SIGURG);
    if ((source->flags & O_ASYNC) != 0) signal_owner(kernel, *source, SIGIO);
  }
}

Family descriptor_calls() {
  return {{"close", sys_close}, {"close_range", sys_close_range},
          {"dup", sys_dup},     {"dup2", sys_dup2},
          {"dup3", sys_dup3},   {"fcntl", sys_fcntl},
          {"ioctl", sys_ioctl}};
}

}  // namespace seedbed::guest
