// How a system call uses the disk under the data directory (data/data_directory.h).
//
//   if (moves_to_disk(call, name))
//     return use_disk(call, {{.kind = kRemove, .file = name.inode->cached, .from = name.path}});
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "sim/guest/calls/call.h"
#include "sim/guest/data/storage.h"

namespace seedbed::guest {

// True if `location`, which may be absent, lies on the disk.
bool is_on_disk(const Call& call, const Location& location);
// The same for a call that changes or syncs `location`. A file of the host in a folder of the disk
// is adopted first. A handler may call this again.
bool moves_to_disk(const Call& call, Location& location);
// The inode that `descriptor` refers to, if that is open and on the disk; otherwise null.
Inode* inode_on_disk(const Call& call, int descriptor);
// The operation that creates a file, directory or symbolic link at `absent`.
FileOperation creation_of(const Call& call, const Location& absent, mode_t mode);

// Blocks the thread until the disk has performed `operations`. The call fails at the first that
// fails. Otherwise `finish` gives its result, which is 0 without one.
//
// If another call is using the disk, the thread waits, and then its handler runs again from the
// start. So a handler must change nothing before it calls this.
Outcome use_disk(const Call& call, std::vector<FileOperation> operations,
                 std::function<int64_t()> finish = nullptr);

}  // namespace seedbed::guest
