// How a system call uses the disk under the data directory (data/data_directory.h).
//
//   return use_disk(call, {{.kind = kRemove, .file = name.inode->cached, .from = name.path}});
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "sim/os/supervisor/call.h"
#include "sim/os/supervisor/data/storage.h"

namespace seedbed::guest {

class FileHandle;

// Blocks the thread until the disk has performed `operations`. The call fails at the first that
// fails. Otherwise `finish` gives its result, which is 0 without one.
//
// If another call is using the disk, the thread waits, and then its handler runs again from the
// start. So a handler must change nothing before it calls this. Syncs come last in `operations`,
// and hold up only the calls with the same `writer`.
Outcome use_disk(const Call& call, std::vector<FileOperation> operations,
                 std::function<int64_t()> finish = nullptr, const FileHandle* writer = nullptr);

// Brings the stores to a file's mappings into the page cache. If the disk has no space for them,
// raises the SIGBUS that Linux raises at the store, and throws CallError.
void collect_stores_for_sync(const Call& call, const Inode& inode);

}  // namespace seedbed::guest
