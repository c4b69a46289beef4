// Where several errors apply to a call, the checks have the order of Linux.
#include "sim/os/supervisor/calls/names.h"

#include <cstdio>

#include "sim/os/supervisor/calls/paths.h"
#include "sim/os/supervisor/calls/table.h"
#include "sim/os/supervisor/files/inotify.h"
#include "sim/os/supervisor/files/permissions.h"
#include "sim/os/supervisor/root/root_files.h"

namespace seedbed::guest {
namespace {

// The name of `file` has come or gone: updates times, and tells the watches of its directory.
void note_change_of_name(const Call& call, const Location& file, const FileEvent& event) {
  const Duration now = call.kernel.now(ClockKind::kWall);
  Location directory = call.files().parent_of(file);
  if (!call.files().is_shared(file.path)) file_system_for_change(call, directory);
  if (directory.inode != nullptr)
    directory.inode->attributes.modified = directory.inode->attributes.changed = now;
  if (file.inode != nullptr) file.inode->attributes.changed = now;
  notify_directory(call.files(), file, event);
}

Location locate_new(const Call& call, int directory, Address path, mode_t type) {
  DirectoryEntry entry = locate_entry(call, directory, path);
  if (entry.file.exists()) throw CallError{EEXIST};
  if (entry.has_final_slash && !S_ISDIR(type)) throw CallError{ENOENT};
  return std::move(entry.file);
}

Outcome sys_mkdirat(const Call& call) {
  return create_file(call, locate_new(call, call.integer(0), call[1], S_IFDIR),
                     S_IFDIR | (call[2] & (ACCESSPERMS | S_ISVTX)));
}

Outcome sys_symlinkat(const Call& call) {
  const std::string target = call.read_string(call[0]);
  if (target.empty()) return -ENOENT;
  Location link = locate_new(call, call.integer(1), call[2], S_IFLNK);
  link.target = target;
  return create_file(call, link, S_IFLNK | ACCESSPERMS);
}

Outcome sys_mknodat(const Call& call) {
  const mode_t type = (call[2] & S_IFMT) == 0 ? S_IFREG : call[2] & S_IFMT;
  const bool is_device = S_ISCHR(type) || S_ISBLK(type);
  if (is_device && call.process.credentials.is_root()) return call.unsupported("a device", EPERM);
  if (is_device || S_ISDIR(type)) return -EPERM;
  if (!S_ISREG(type) && !S_ISFIFO(type) && !S_ISSOCK(type)) return -EINVAL;
  return create_file(call, locate_new(call, call.integer(0), call[1], type),
                     type | (call[2] & ALLPERMS));
}

// The target of the innermost mount around `location`; empty if there is none.
std::string mount_point_of(const Call& call, const Location& location) {
  const RootFiles* const root = call.files().root_files();
  if (root == nullptr) return "";
  const auto* const mount = root->mount_around(location.path);
  return mount == nullptr ? "" : mount->first;
}

bool is_mount_point(const Call& call, const Location& location) {
  return call.files().disk_folders().contains(location.path) ||
         mount_point_of(call, location) == location.path;
}

bool are_in_one_mount(const Call& call, const Location& one, const Location& other) {
  return &file_system_over(call, one) == &file_system_over(call, other) &&
         mount_point_of(call, one) == mount_point_of(call, other);
}

Outcome sys_linkat(const Call& call) {
  const int flags = call.flags(4, AT_SYMLINK_FOLLOW | AT_EMPTY_PATH);
  Location file = locate_with_flags(
      call, (flags & AT_SYMLINK_FOLLOW) != 0 ? flags : flags | AT_SYMLINK_NOFOLLOW);
  Location name = locate_new(call, call.integer(2), call[3], S_IFREG);
  if (!file.exists() || !are_in_one_mount(call, file, name)) return -EXDEV;
  require_change_of_name(call, name);
  if (S_ISDIR(file.mode)) return -EPERM;
  if (file.is_unlinked() && !file.inode->is_linkable) return -ENOENT;
  file_system_for_change(call, name);
  const FileSystem& system = file_system_for_change(call, file);
  return system.link(call, file, name, [=] {
    if (file.inode != nullptr) file.inode->is_linkable = false;
    notify_file(call.files(), file, IN_ATTRIB);
    note_change_of_name(call, {name.path, file.mode, file.inode}, {IN_CREATE});
    return 0;
  });
}

// For a name that a call removes, or replaces.
void require_removable(const Call& call, const Location& file, bool expects_directory) {
  require_change_of_name(call, file);
  if (S_ISDIR(file.mode) != expects_directory)
    throw CallError{expects_directory ? ENOTDIR : EISDIR};
  if (is_mount_point(call, file)) throw CallError{EBUSY};
}

bool has_entries(const Call& call, const Location& file) {
  return S_ISDIR(file.mode) && !call.files().list(file).empty();
}

Outcome sys_unlinkat(const Call& call) {
  const bool is_rmdir = call.flags(2, AT_REMOVEDIR) != 0;
  DirectoryEntry entry = locate_entry(call, call.integer(0), call[1]);
  Location& file = entry.file;
  if (!entry.is_ordinary() && !is_rmdir) return -EISDIR;
  if (!entry.is_ordinary())
    return entry.name == "." ? -EINVAL : entry.name.empty() ? -EBUSY : -ENOTEMPTY;
  if (!file.exists()) return -ENOENT;
  if (entry.has_final_slash && !is_rmdir) return S_ISDIR(file.mode) ? -EISDIR : -ENOTDIR;
  require_removable(call, file, is_rmdir);
  if (has_entries(call, file)) return -ENOTEMPTY;
  const FileSystem& system = file_system_for_change(call, file, Copy::kWithoutContent);
  return system.remove(call, file, [=] {
    if (!is_rmdir) notify_file(call.files(), file, IN_ATTRIB);
    notify_if_deleted(call.files(), file);
    note_change_of_name(call, file, {IN_DELETE});
    return 0;
  });
}

void note_rename(const Call& call, const Location& from, const Location& to) {
  for (const auto& process : call.kernel.processes) {
    if (is_within(process->directory, from.path))
      process->directory.replace(0, from.path.size(), to.path);
  }
  const auto cookie = static_cast<uint32_t>(++call.kernel.renames);
  note_change_of_name(call, from, {IN_MOVED_FROM, cookie});
  note_change_of_name(call, {to.path, from.mode}, {IN_MOVED_TO, cookie});
  if (to.exists()) notify_file(call.files(), to, IN_ATTRIB);
  notify_file(call.files(), from, IN_MOVE_SELF);
  notify_if_deleted(call.files(), to);
}

Outcome rename_file(const Call& call, Location from, Location to) {
  const bool is_directory = S_ISDIR(from.mode);
  if (to.exists() && from.id() == to.id()) return 0;
  if (is_within(to.path, from.path)) return -EINVAL;
  if (is_within(from.path, to.path)) return -ENOTEMPTY;
  require_change_of_name(call, from);
  require_change_of_name(call, to);
  if (to.exists()) require_removable(call, to, is_directory);
  if (is_directory && directory_of(from.path) != directory_of(to.path))
    require_access(call, from, W_OK);
  if (has_entries(call, to)) return -ENOTEMPTY;
  // As in overlayfs. Programs such as mv(1) then copy the directory.
  if (is_directory && from.shows_host() && &file_system_over(call, from) != &host_files())
    return call.unsupported("a directory of the host", EXDEV);
  const FileSystem& system = file_system_for_change(call, from);
  file_system_for_change(call, to, Copy::kWithoutContent);
  return system.rename(call, from, to, [=] {
    note_rename(call, from, to);
    return 0;
  });
}

Outcome sys_renameat2(const Call& call) {
  if ((call[4] & RENAME_EXCHANGE) != 0) return call.unsupported("RENAME_EXCHANGE", EINVAL);
  const bool may_replace = call.flags(4, RENAME_NOREPLACE) == 0;
  const DirectoryEntry from = locate_entry(call, call.integer(0), call[1]);
  const DirectoryEntry to = locate_entry(call, call.integer(2), call[3]);
  if (!from.is_ordinary()) return -EBUSY;
  if (!to.is_ordinary()) return may_replace ? -EBUSY : -EEXIST;
  if (is_mount_point(call, from.file) || is_mount_point(call, to.file)) return -EBUSY;
  if (!are_in_one_mount(call, from.file, to.file)) return -EXDEV;
  if (!from.file.exists()) return -ENOENT;
  if (to.file.exists() && !may_replace) return -EEXIST;
  if ((from.has_final_slash || to.has_final_slash) && !S_ISDIR(from.file.mode)) return -ENOTDIR;
  return rename_file(call, from.file, to.file);
}

}  // namespace

Outcome create_file(const Call& call, Location absent, mode_t mode,
                    const std::function<int64_t(const Location& created)>& finish) {
  require_change_of_name(call, absent);
  const FileSystem& system = file_system_for_change(call, absent);
  return system.create(call, absent, new_file_in(call, call.files().parent_of(absent), mode), [=] {
    const Location created = call.files().resolve(absent.path, Follow::kNo, {});
    note_change_of_name(call, created, {IN_CREATE});
    return finish ? finish(created) : 0;
  });
}

Family name_calls() {
  constexpr int kHere = AT_FDCWD;
  return {
      {"mkdirat", sys_mkdirat},
      {"mkdir", [](const Call& c) { return sys_mkdirat(c.with(kHere, c[0], c[1])); }},
      {"mknodat", sys_mknodat},
      {"mknod", [](const Call& c) { return sys_mknodat(c.with(kHere, c[0], c[1])); }},
      {"symlinkat", sys_symlinkat},
      {"symlink", [](const Call& c) { return sys_symlinkat(c.with(c[0], kHere, c[1])); }},
      {"linkat", sys_linkat},
      {"link", [](const Call& c) { return sys_linkat(c.with(kHere, c[0], kHere, c[1])); }},
      {"unlinkat", sys_unlinkat},
      {"unlink", [](const Call& c) { return sys_unlinkat(c.with(kHere, c[0])); }},
      {"rmdir", [](const Call& c) { return sys_unlinkat(c.with(kHere, c[0], AT_REMOVEDIR)); }},
      {"renameat2", sys_renameat2},
      {"renameat", [](const Call& c) { return sys_renameat2(c.with(c[0], c[1], c[2], c[3])); }},
      {"rename", [](const Call& c) { return sys_renameat2(c.with(kHere, c[0], kHere, c[1])); }}};
}

}  // namespace seedbed::guest
