// How a system call uses the disk under the data directory (data/data_directory.h).
//
//   return use_disk(call, {{.kind = kRemove, .file = name.inode->cached, .from = name.path}});
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "sim/guest/calls/call.h"
#include "sim/guest/data/storage.h"

namespace seedbed::guest {

// Blocks the thread until the disk has performed `operations`. The call fails at the first that
// fails. Otherwise `finish` gives its result, which is 0 without one.
//
// If another call is using the disk, the thread waits, and then its handler runs again from the
// start. So a handler must change nothing before it calls this.
Outcome use_disk(const Call& call, std::vector<FileOperation> operations,
                 std::function<int64_t()> finish = nullptr);

}  // namespace seedbed::guest
