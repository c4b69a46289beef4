// Finds the files that system calls name. These functions throw CallError.
#pragma once

#include <string>

#include "sim/os/supervisor/call.h"

namespace seedbed::guest {

// Resolves the string at `path`, relative to the descriptor `directory` or to AT_FDCWD. Its last
// component may be absent.
Location locate(const Call& call, int directory, Address path, Follow follow);
// The same for a path that the supervisor has read.
Location locate_text(const Call& call, int directory, std::string text, Follow follow);
// The same, but fails with ENOENT if nothing has that name.
Location locate_existing(const Call& call, int directory, Address path, Follow follow);
// The file that the first two arguments name, with AT_EMPTY_PATH and AT_SYMLINK_NOFOLLOW in
// `flags`.
// If they lead to a description without a file, only Location::description is set.
Location locate_with_flags(const Call& call, int flags);

// A name that a call adds or removes. A symbolic link in the last component is never followed.
struct DirectoryEntry {
  bool is_ordinary() const { return !name.empty() && name != "." && name != ".."; }

  Location file;     // may be absent
  std::string name;  // the last component as it was written; empty for the root
  bool has_final_slash = false;
};
DirectoryEntry locate_entry(const Call& call, int directory, Address path);

// True if the kernel, given `path` by this process, finds the file at `location`.
bool kernel_finds(const Call& call, const std::string& path, const Location& location);

}  // namespace seedbed::guest
