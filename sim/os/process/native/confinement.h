// The two means by which Linux lets an unprivileged process keep its writes from the user's files:
// overlays in a mount namespace, and Landlock. Both last for the calling process and all its
// descendants, so call them in a fork. They guard against mistakes, and are no sandbox.
#pragma once

#include <filesystem>
#include <vector>

namespace seedbed {

struct Overlay {
  std::filesystem::path folder;  // canonical
  std::filesystem::path upper;   // receives the changes of `folder`; must exist
  std::filesystem::path work;    // must be empty, and on the file system of `upper`
  bool is_required = false;
};

// Enters a new mount namespace, and mounts the `overlays` there. Below them, the canonical
// `real_folders` stay the host's own. Returns the folders that have got an overlay. Throws
// std::system_error if the namespace or a required overlay is refused.
std::vector<std::filesystem::path> mount_overlays(
    const std::vector<Overlay>& overlays, const std::vector<std::filesystem::path>& real_folders);

// True if the entry `upper` of an overlay's upper folder says that a file was removed.
bool is_whiteout(const std::filesystem::path& upper);
// True if that folder hides all that the host has below its path.
bool is_opaque(const std::filesystem::path& upper);

// False if the kernel lacks Landlock, or is older than 5.19, where it would refuse most renames.
bool can_limit_writes();
// Denies all changes of files, except below `writable`, and of stderr. Absent paths are skipped.
// Throws std::system_error.
void limit_writes_to(const std::vector<std::filesystem::path>& writable);

}  // namespace seedbed
