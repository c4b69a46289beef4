#include "sim/os/supervisor/files/lock_table.h"

#include <algorithm>

namespace seedbed::guest {

std::optional<FileLock> LockTable::conflict(const LockRequest& request,
                                            const HeldLocks* own) const {
  const FileLock& wanted = request.lock;
  if (wanted.type == F_UNLCK) return std::nullopt;
  for (auto [entry, end] = owners_.equal_range({request.file, request.kind}); entry != end;
       ++entry) {
    const std::shared_ptr<HeldLocks> owner = entry->second.lock();
    if (owner == nullptr || owner.get() == own) continue;
    for (FileLock held : owner->locks) {
      if (owner->container != request.container && held.process > 0) held.process = 0;
      const bool overlaps = held.first <= wanted.last && wanted.first <= held.last;
      if (overlaps && (held.type == F_WRLCK || wanted.type == F_WRLCK)) return held;
    }
  }
  return std::nullopt;
}

void LockTable::apply(const LockRequest& request, std::shared_ptr<HeldLocks>& own) {
  if (owners_.size() > sweep_at_) {
    std::erase_if(owners_, [](const auto& entry) { return entry.second.expired(); });
    sweep_at_ = 2 * owners_.size();
  }
  if (own == nullptr) {
    own = std::make_shared<HeldLocks>(HeldLocks{.container = request.container});
    owners_.emplace(std::pair(request.file, request.kind), own);
  }
  const FileLock& wanted = request.lock;
  std::vector<FileLock> locks;
  const auto append = [&](const FileLock& lock) {
    if (!locks.empty() && locks.back().type == lock.type && locks.back().last == lock.first - 1) {
      locks.back().last = lock.last;
    } else if (lock.type != F_UNLCK) {
      locks.push_back(lock);
    }
  };
  for (const FileLock& held : own->locks) {
    if (held.first < wanted.first)
      append({held.type, held.first, std::min(held.last, wanted.first - 1), held.process});
  }
  append(wanted);
  for (const FileLock& held : own->locks) {
    if (held.last > wanted.last)
      append({held.type, std::max(held.first, wanted.last + 1), held.last, held.process});
  }
  own->locks = std::move(locks);
  if (own->locks.empty()) own.reset();
}

}  // namespace seedbed::guest
