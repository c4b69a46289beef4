#include "sim/os/supervisor/calls/paths.h"

#include <fcntl.h>
#include <fmt/format.h>

#include "sim/core/hash.h"
#include "sim/os/supervisor/command.h"
#include "sim/os/supervisor/files/permissions.h"
#include "sim/os/supervisor/proc/virtual_files.h"
#include "sim/os/supervisor/root/packed_host.h"

namespace seedbed::guest {
namespace {

// Tells two versions of a file of the host apart.
uint64_t version_of(const Location& location) {
  struct stat status {};
  if (!S_ISREG(location.mode) || stat(location.host_path().c_str(), &status) != 0)
    return location.mode;
  return mix(mix(status.st_mtim.tv_sec, status.st_mtim.tv_nsec), status.st_size);
}

// The directory from which a relative path is resolved.
std::string base_directory(const Call& call, int descriptor) {
  if (descriptor == AT_FDCWD) return call.process.directory;
  const Location* const base = call.descriptor(descriptor).description->location();
  if (base == nullptr || !S_ISDIR(base->mode)) throw CallError{ENOTDIR};
  if (base->is_unlinked()) throw CallError{ENOENT};
  return call.files().current(*base).path;
}

}  // namespace

Location locate(const Call& call, int directory, Address path, Follow follow) {
  return locate_text(call, directory, call.read_string(path), follow);
}

Location locate_text(const Call& call, int directory, std::string text, Follow follow) {
  if (text.empty()) throw CallError{ENOENT};
  const std::string base = text.starts_with('/') ? "" : base_directory(call, directory);
  if (!base.empty()) text = base + "/" + text;
  call.log_file(text, 0);
  call.files().note_use(text, PathUse::kLookUp);  // the walk ends at an absent folder
  // The walk begins at the root, but the way to `base` needs no permission.
  bool has_reached_base = base.empty();
  const PathWalker walker{.find_virtual =
                              [&](const std::string& path) {
                                if (call.kernel.observer != nullptr)
                                  call.kernel.observer->before_lookup(call, path);
                                call.files().note_use(path, PathUse::kLookUp);
                                return virtual_file(call, path);
                              },
                          .require_search =
                              [&](const Location& folder) {
                                has_reached_base |= folder.path == base;
                                if (has_reached_base) require_access(call, folder, X_OK);
                              }};
  Location location = call.files().resolve(text, follow, walker);
  if (call.thread.logged && location.inode == nullptr && !location.is_virtual)
    call.log_file(location.path, version_of(location));
  return location;
}

Location locate_existing(const Call& call, int directory, Address path, Follow follow) {
  Location location = locate(call, directory, path, follow);
  if (!location.exists()) throw CallError{ENOENT};
  return location;
}

Location locate_with_flags(const Call& call, int flags) {
  const int directory = call.integer(0);
  if ((flags & AT_EMPTY_PATH) == 0 || (call[1] != 0 && call.read<char>(call[1]) != '\0')) {
    if ((flags & AT_SYMLINK_NOFOLLOW) != 0)
      return locate_existing(call, directory, call[1], Follow::kNo);
    Location file = locate_existing(call, directory, call[1], Follow::kYes);
    return file.description == nullptr ? file : Location{.description = file.description};
  }
  if (directory == AT_FDCWD) return locate_text(call, AT_FDCWD, ".", Follow::kYes);
  const std::shared_ptr<Description>& description = call.descriptor(directory).description;
  const Location* const file = description->location();
  return file == nullptr ? Location{.description = description} : call.files().current(*file);
}

DirectoryEntry locate_entry(const Call& call, int directory, Address path) {
  std::string text = call.read_string(path);
  const bool has_final_slash = text.ends_with('/');
  while (text.size() > 1 && text.ends_with('/')) text.pop_back();
  return {.file = locate_text(call, directory, text, Follow::kNo),
          .name = text.substr(text.rfind('/') + 1),
          .has_final_slash = has_final_slash};
}

bool kernel_finds(const Call& call, const std::string& path, const Location& location) {
  if (call.files().root_files() != nullptr || call.files().closed() != nullptr) return false;
  if (PackedHost::active() != nullptr) {  // what the machine that packed the bundle would say
    const Command* const command = call.process.command.get();
    return !location.packed_as.empty() && !path.starts_with("/proc/") &&
           (path.starts_with('/') || call.process.directory == command->directory);
  }
  // The kernel's working directory stays the one in which the program was started.
  const std::string full =
      path.starts_with('/') ? path : fmt::format("/proc/{}/cwd/{}", call.process.host_id, path);
  struct stat found {};
  struct stat wanted {};
  return !path.starts_with("/proc/") && stat(full.c_str(), &found) == 0 &&
         stat(location.host_path().c_str(), &wanted) == 0 && found.st_dev == wanted.st_dev &&
         found.st_ino == wanted.st_ino;
}

}  // namespace seedbed::guest
