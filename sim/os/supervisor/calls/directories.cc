// Listing directories, and the working directory.
#include <dirent.h>

#include <cstring>

#include "sim/core/hash.h"
#include "sim/os/supervisor/calls/paths.h"
#include "sim/os/supervisor/calls/table.h"
#include "sim/os/supervisor/files/open_file.h"
#include "sim/os/supervisor/files/permissions.h"

namespace seedbed::guest {
namespace {

// The record of getdents64(2) for the entry at the position of `directory`, which is at `path`.
std::string next_record(const FileTree& files, const OpenDirectory& directory,
                        const std::string& path) {
  const auto& [name, type] = directory.entries[directory.position];
  dirent64 record;
  std::memset(&record, 0, sizeof(record));
  record.d_ino = files.inode_number_at(name == "."    ? path
                                       : name == ".." ? directory_of(path)
                                                      : path_in(path, name));
  record.d_off = static_cast<off64_t>(directory.position + 1);
  record.d_reclen = (offsetof(dirent64, d_name) + name.size() + 8) / 8 * 8;
  record.d_type = IFTODT(type);
  name.copy(record.d_name, sizeof(record.d_name) - 1);
  return {reinterpret_cast<const char*>(&record), record.d_reclen};
}

Outcome sys_getdents64(const Call& call) {
  const auto directory =
      std::dynamic_pointer_cast<OpenDirectory>(open_file_of(call, call.integer(0)));
  if (directory == nullptr) return -ENOTDIR;
  Location location = call.files().current(*directory->location());
  if (location.is_unlinked()) return -ENOENT;
  if (directory->position == 0 || directory->entries.empty()) {
    if (location.is_virtual) location = locate_text(call, AT_FDCWD, location.path, Follow::kNo);
    call.files().note_use(location.path, PathUse::kList);
    directory->entries = {{".", S_IFDIR}, {"..", S_IFDIR}};
    for (const auto& entry : call.files().list(location)) directory->entries.emplace_back(entry);
  }
  std::string records;
  for (; directory->position < directory->entries.size(); ++directory->position) {
    const std::string record = next_record(call.files(), *directory, location.path);
    const bool fits = records.size() + record.size() <= static_cast<uint32_t>(call[2]);
    if (!fits && records.empty()) return -EINVAL;
    if (!fits) break;
    records += record;
  }
  call.write_bytes(call[1], records);
  call.log_file(location.path, quick_hash(records));
  directory->note_read(call, Start(0), records.size());
  return std::ssize(records);
}

Outcome enter_directory(const Call& call, const Location& location) {
  if (!S_ISDIR(location.mode)) return -ENOTDIR;
  require_access(call, location, X_OK);
  call.process.directory = location.path;
  return 0;
}

Outcome sys_chdir(const Call& call) {
  return enter_directory(call, locate_existing(call, AT_FDCWD, call[0], Follow::kYes));
}

Outcome sys_fchdir(const Call& call) {
  return enter_directory(call, locate_with_flags(call.with(call[0]), AT_EMPTY_PATH));
}

Outcome sys_getcwd(const Call& call) {
  const std::string& path = call.process.directory;
  const bool is_virtual = is_within(path, "/proc") || is_within(path, "/sys");
  if (!is_virtual && !call.files().resolve(path, Follow::kNo, {}).exists()) return -ENOENT;
  if (path.size() >= call[1]) return -ERANGE;
  call.write_bytes(call[0], path + '\0');
  return std::ssize(path) + 1;
}

}  // namespace

Family directory_calls() {
  return {{"getdents64", sys_getdents64},
          {"chdir", sys_chdir},
          {"fchdir", sys_fchdir},
          {"getcwd", sys_getcwd}};
}

}  // namespace seedbed::guest
