#include "sim/os/supervisor/files/file_system.h"

#include "sim/os/supervisor/data/data_directory.h"
#include "sim/os/supervisor/root/host_entries.h"

namespace seedbed::guest {

Attributes FileSystem::attributes(const Location& file) const {
  return file.inode == nullptr ? Attributes() : file.inode->attributes;
}

void FileSystem::set_attributes(const Call& /*call*/, const Location& file, mode_t mode,
                                const Attributes& attributes) const {
  if (file.inode == nullptr) throw CallError{EPERM};
  file.inode->mode = mode;
  file.inode->attributes = attributes;
}

const FileSystem& file_system_of(const Location& file) {
  if (file.is_virtual) return proc_files();
  if (file.inode == nullptr) return host_files();
  return file.inode->cached == nullptr ? private_files() : disk_files();
}

const FileSystem& file_system_over(const Call& call, const Location& location) {
  if (location.is_virtual || location.inode != nullptr) return file_system_of(location);
  const bool is_on_disk = call.files().is_on_disk(location.path);
  if (is_on_disk && is_within(location.path, kDataDirectory)) return disk_files();
  if (call.files().is_shared(location.path)) return host_files();
  return is_on_disk ? disk_files() : private_files();
}

const FileSystem& file_system_for_change(const Call& call, Location& location, Copy copy) {
  // A directory also comes here for each change of an entry.
  if (!S_ISDIR(location.mode)) call.files().note_use(location.path, PathUse::kChange);
  const FileSystem& system = file_system_over(call, location);
  if (&system == &file_system_of(location)) return system;
  if (copy == Copy::kWhole || &system == &disk_files())
    note_use_of_content(location, call.kernel.options.log.get());
  if (&system == &disk_files()) {
    call.kernel.options.data->adopt(call.files(), location);
  } else if (location.exists()) {
    call.files().make_private(location, copy == Copy::kWhole);
  }
  return system;
}

}  // namespace seedbed::guest
