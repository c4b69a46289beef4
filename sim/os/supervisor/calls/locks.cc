#include "sim/os/supervisor/calls/locks.h"

#include <sys/file.h>

#include "sim/os/supervisor/calls/table.h"
#include "sim/os/supervisor/files/open_file.h"

namespace seedbed::guest {
namespace {

std::shared_ptr<HeldLocks>& own_locks(const Call& call, Description& file,
                                      const LockRequest& request) {
  if (request.kind == LockRequest::Kind::kWholeFile) return file.whole_file_lock;
  return request.lock.process < 0 ? file.record_locks
                                  : call.process.descriptors.record_locks(request.file);
}

bool waits_for_caller(const Call& call, int holder) {
  constexpr int kMaxChain = 10;  // as in Linux
  for (int i = 0; i < kMaxChain && holder != call.process.id; ++i) {
    const Process* const process = call.kernel.find_process(holder);
    if (process == nullptr || process->descriptors.awaited_lock_holder.expired()) return false;
    holder = *process->descriptors.awaited_lock_holder.lock();
  }
  return holder == call.process.id;
}

Outcome take_lock(const Call& call, const LockRequest& request, bool waits) {
  const std::shared_ptr<Description> file = call.description(call.integer(0));
  // Another node wakes nobody here when it releases a lock, so a wait for one polls.
  const auto next_poll = [=]() -> std::optional<Deadline> {
    if (request.file.device != FileId::Device::kShared) return std::nullopt;
    return call.kernel.after(std::chrono::milliseconds(1));
  };
  const auto attempt = [=, holder = std::make_shared<int>()]() -> Outcome {
    LockTable& table = call.files().locks_of(request.file);
    std::shared_ptr<HeldLocks>& own = own_locks(call, *file, request);
    const std::optional<FileLock> conflict = table.conflict(request, own.get());
    if (!conflict) {
      table.apply(request, own);
      return 0;
    }
    if (waits && request.lock.process >= 0) {
      if (waits_for_caller(call, conflict->process)) return -EDEADLK;
      *holder = conflict->process;
      call.process.descriptors.awaited_lock_holder = holder;
    }
    call.thread.wait.deadline = next_poll();
    return std::nullopt;
  };
  return call.wait({.attempt = attempt,
                    .deadline = waits ? next_poll() : call.kernel.after({}),
                    .on_timeout = -EAGAIN,
                    .on_signal = Wait::OnSignal::kRestart});
}

FileLock decode_lock(const Call& call, const struct flock& raw) {
  if (raw.l_whence != SEEK_SET && raw.l_whence != SEEK_CUR && raw.l_whence != SEEK_END)
    throw CallError{EINVAL};
  FileLock lock{.type = raw.l_type};
  if (const auto file = open_file_of(call, call.integer(0)); file && raw.l_whence != SEEK_SET)
    lock.first = static_cast<int64_t>(raw.l_whence == SEEK_CUR ? file->position : file->size());
  if (raw.l_start > FileLock::kEndOfFile - lock.first) throw CallError{EOVERFLOW};
  lock.first += raw.l_start;
  if (lock.first < 0) throw CallError{EINVAL};
  if (raw.l_len > 0) {
    if (raw.l_len - 1 > FileLock::kEndOfFile - lock.first) throw CallError{EOVERFLOW};
    lock.last = lock.first + (raw.l_len - 1);
  } else if (raw.l_len < 0) {
    lock.last = lock.first - 1;
    lock.first += raw.l_len;
  }
  if (lock.first < 0 || (lock.type != F_RDLCK && lock.type != F_WRLCK && lock.type != F_UNLCK))
    throw CallError{EINVAL};
  return lock;
}

Outcome test_lock(const Call& call, Description& file, const LockRequest& request) {
  if (request.lock.type == F_UNLCK) return -EINVAL;
  const std::optional<FileLock> held =
      call.files().locks_of(request.file).conflict(request, own_locks(call, file, request).get());
  auto raw = call.read<struct flock>(call[2]);
  raw.l_type = static_cast<int16_t>(held ? held->type : F_UNLCK);
  if (held) {
    raw.l_whence = SEEK_SET;
    raw.l_start = held->first;
    raw.l_len = held->last == FileLock::kEndOfFile ? 0 : held->last - held->first + 1;
    raw.l_pid = held->process;
  }
  call.write(call[2], raw);
  return 0;
}

Outcome sys_flock(const Call& call) {
  const int operation = call.integer(1) & ~LOCK_NB;
  if (operation != LOCK_SH && operation != LOCK_EX && operation != LOCK_UN) return -EINVAL;
  Description& file = *call.description(call.integer(0));
  // flock(2): a conversion first removes the old lock, even if the new one is then refused.
  file.whole_file_lock.reset();
  if (operation == LOCK_UN) return 0;
  return take_lock(
      call, {file.id, LockRequest::Kind::kWholeFile, {operation == LOCK_SH ? F_RDLCK : F_WRLCK}},
      (call[1] & LOCK_NB) == 0);
}

}  // namespace

Outcome lock_record(const Call& call) {
  Description& file = *call.description(call.integer(0));
  const int command = call.integer(1);
  const auto raw = call.read<struct flock>(call[2]);
  LockRequest request{.file = file.id, .lock = decode_lock(call, raw)};
  if (call.files().common_disk() != nullptr) request.container = &call.files();
  if (command == F_GETLK || command == F_SETLK || command == F_SETLKW) {
    request.lock.process = call.process.id;
  } else if (raw.l_pid != 0) {
    return -EINVAL;
  }
  if (command == F_GETLK || command == F_OFD_GETLK) return test_lock(call, file, request);
  if ((raw.l_type == F_RDLCK && !file.can_read()) || (raw.l_type == F_WRLCK && !file.can_write()))
    return -EBADF;
  return take_lock(call, request, command == F_SETLKW || command == F_OFD_SETLKW);
}

Family lock_calls() { return {{"flock", sys_flock}}; }

}  // namespace seedbed::guest
