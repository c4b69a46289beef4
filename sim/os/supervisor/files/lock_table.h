// LockTable: the advisory locks on the files of a node, or on the shared paths of a run.
//
//   if (!table.conflict(request, held.get())) table.apply(request, held);
//
// The table only observes locks. They end when their owner drops its HeldLocks.
#pragma once

#include <fcntl.h>

#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "sim/os/supervisor/files/file_id.h"

namespace seedbed::guest {

class FileTree;

struct FileLock {
  static constexpr int64_t kEndOfFile = std::numeric_limits<int64_t>::max();

  int type = F_UNLCK;
  int64_t first = 0;
  int64_t last = kEndOfFile;  // inclusive
  int process = -1;           // -1: a description owns the lock
};

// The locks of one owner on one file, in order. They do not overlap.
struct HeldLocks {
  std::vector<FileLock> locks;
  const FileTree* container = nullptr;  // as in LockRequest
};

struct LockRequest {
  // Locks of different kinds never conflict.
  enum class Kind { kWholeFile, kRecord };

  FileId file;
  Kind kind = Kind::kRecord;
  FileLock lock;
  // Set if several containers have the file. To the others, the process of a lock has the id 0.
  const FileTree* container = nullptr;
};

class LockTable {
 public:
  // The first lock that forbids `request`. The `own` locks, which may be null, do not count.
  std::optional<FileLock> conflict(const LockRequest& request, const HeldLocks* own) const;
  // Splits, joins or removes the `own` locks, which it creates if they are null.
  void apply(const LockRequest& request, std::shared_ptr<HeldLocks>& own);

 private:
  std::multimap<std::pair<FileId, LockRequest::Kind>, std::weak_ptr<HeldLocks>> owners_;
  size_t sweep_at_ = 0;  // the size at which the owners that have ended are removed
};

}  // namespace seedbed::guest
