// Listing directories, and changing the names in them.
#include "sim/guest/calls/directories.h"

#include <dirent.h>
#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <cstdio>
#include <cstring>
#include <utility>

#include "sim/core/hash.h"
#include "sim/guest/calls/disk_work.h"
#include "sim/guest/calls/paths.h"
#include "sim/guest/calls/table.h"
#include "sim/guest/data/data_directory.h"

namespace seedbed::guest {
namespace {

class Directory final : public Description {
 public:
  explicit Directory(Location location) : location_(std::move(location)) {}

  // Returns the next records of getdents64(2) that fit into `max_bytes`.
  std::string next_records(const FileTree& files, size_t max_bytes) {
    if (position_ == 0) {
      location_.path = files.current_path(location_);
      entries_ = {{".", S_IFDIR}, {"..", S_IFDIR}};
      for (const auto& entry : files.list(location_)) entries_.emplace_back(entry);
    }
    std::string records;
    for (; position_ < entries_.size(); ++position_) {
      const auto& [name, type] = entries_[position_];
      const size_t size = (offsetof(dirent64, d_name) + name.size() + 8) / 8 * 8;
      if (records.size() + size > max_bytes && records.empty()) throw CallError{EINVAL};
      if (records.size() + size > max_bytes) break;
      dirent64 record;
      std::memset(&record, 0, sizeof(record));
      record.d_ino = inode_number_of(location_.path + "/" + name);
      record.d_off = static_cast<off64_t>(position_ + 1);
      record.d_reclen = size;
      record.d_type = IFTODT(type);
      name.copy(record.d_name, sizeof(record.d_name) - 1);
      records.append(reinterpret_cast<const char*>(&record), size);
    }
    return records;
  }

  int64_t read(Thread&, size_t, std::string&) override { return -EISDIR; }
  int64_t seek(int64_t offset, int whence) override {
    if (offset < 0) return -EINVAL;
    if (whence == SEEK_SET) position_ = offset;
    return static_cast<int64_t>(position_);
  }
  uint32_t events(const Thread& /*poller*/) const override { return POLLIN | POLLOUT; }
  const Location* location() const override { return &location_; }

 private:
  Location location_;
  std::vector<std::pair<std::string, mode_t>> entries_;
  size_t position_ = 0;
};

Outcome sys_getdents64(const Call& call) {
  auto* const directory = dynamic_cast<Directory*>(call.description(call.integer(0)).get());
  if (directory == nullptr) return -ENOTDIR;
  const std::string records =
      directory->next_records(*call.kernel.options.files, static_cast<uint32_t>(call[2]));
  call.write_bytes(call[1], records);
  call.log_file(directory->location()->path, quick_hash(records));
  return std::ssize(records);
}

Outcome enter_directory(const Call& call, const Location* location) {
  if (location == nullptr || !S_ISDIR(location->mode)) return -ENOTDIR;
  call.process.directory = call.kernel.options.files->current_path(*location);
  return 0;
}

Outcome sys_chdir(const Call& call) {
  const Location location = locate_existing(call, AT_FDCWD, call[0], Follow::kYes);
  return enter_directory(call, &location);
}

Outcome sys_fchdir(const Call& call) {
  return enter_directory(call, call.description(call.integer(0))->location());
}

Outcome sys_getcwd(const Call& call) {
  const std::string text = call.process.directory + '\0';
  if (text.size() > call[1]) return -ERANGE;
  call.write_bytes(call[0], text);
  return std::ssize(text);
}

Outcome sys_mkdirat(const Call& call) {
  Location location = locate_new(call, call.integer(0), call[1]);
  const mode_t mode = call[2] & 0777 & ~call.process.umask;
  if (moves_to_disk(call, location))
    return use_disk(call, {creation_of(call, location, S_IFDIR | mode)});
  if (writes_through(call, location)) return host_result(mkdir(location.path.c_str(), mode));
  call.kernel.options.files->create(location, S_IFDIR | mode, call.kernel.now(ClockKind::kWall));
  return 0;
}

Outcome sys_symlinkat(const Call& call) {
  Location location = locate_new(call, call.integer(1), call[2]);
  location.target = call.read_string(call[0]);
  if (location.target.empty()) return -ENOENT;
  if (moves_to_disk(call, location))
    return use_disk(call, {creation_of(call, location, S_IFLNK | 0777)});
  if (writes_through(call, location))
    return host_result(symlink(location.target.c_str(), location.path.c_str()));
  call.kernel.options.files->create(location, S_IFLNK | 0777, call.kernel.now(ClockKind::kWall));
  return 0;
}

Outcome sys_linkat(const Call& call) {
  const Follow follow = (call[4] & AT_SYMLINK_FOLLOW) != 0 ? Follow::kYes : Follow::kNo;
  Location file = locate_existing(call, call.integer(0), call[1], follow);
  Location name = locate_new(call, call.integer(2), call[3]);
  if (S_ISDIR(file.mode)) return -EPERM;
  if (moves_to_disk(call, file) != moves_to_disk(call, name)) return -EXDEV;
  if (moves_to_disk(call, file)) {
    return use_disk(
        call, {{.kind = FileOperation::Kind::kLink, .file = file.inode->cached, .to = name.path}});
  }
  if (writes_through(call, file) != writes_through(call, name)) return -EXDEV;
  if (writes_through(call, file)) return host_result(link(file.path.c_str(), name.path.c_str()));
  call.kernel.options.files->make_private(file);
  call.kernel.options.files->link(file, name);
  return 0;
}

Outcome remove_on_disk(const Call& call, const Location& name) {
  if (call.kernel.options.data->is_mount_point(name.path)) return -EBUSY;
  call.kernel.options.files->check_remove(name);
  return use_disk(
      call,
      {{.kind = FileOperation::Kind::kRemove, .file = name.inode->cached, .from = name.path}});
}

Outcome rename_on_disk(const Call& call, Location& from, Location& to) {
  const DataDirectory& data = *call.kernel.options.data;
  if (data.is_mount_point(from.path) || data.is_mount_point(to.path)) return -EBUSY;
  if (!moves_to_disk(call, from) || !moves_to_disk(call, to)) return -EXDEV;
  if (!call.kernel.options.files->check_rename(from, to)) return 0;
  const FileOperation rename{.kind = FileOperation::Kind::kRename,
                             .file = from.inode->cached,
                             .from = from.path,
                             .to = to.path};
  return use_disk(call, {rename}, [call, rename] {
    for (const auto& process : call.kernel.processes) {
      if (is_within(process->directory, rename.from))
        process->directory.replace(0, rename.from.size(), rename.to);
    }
    return 0;
  });
}

Outcome sys_unlinkat(const Call& call) {
  Location location = locate_existing(call, call.integer(0), call[1], Follow::kNo);
  const int flags = call.integer(2) & AT_REMOVEDIR;
  if (S_ISDIR(location.mode) != (flags != 0)) return flags != 0 ? -ENOTDIR : -EISDIR;
  if (moves_to_disk(call, location)) return remove_on_disk(call, location);
  if (writes_through(call, location))
    return host_result(unlinkat(AT_FDCWD, location.path.c_str(), flags));
  call.kernel.options.files->remove(location);
  return 0;
}

Outcome sys_renameat2(const Call& call) {
  const auto flags = static_cast<uint32_t>(call[4]);
  if ((flags & ~RENAME_NOREPLACE) != 0) return call.unsupported("RENAME_EXCHANGE", EINVAL);
  Location from = locate_existing(call, call.integer(0), call[1], Follow::kNo);
  Location to = locate(call, call.integer(2), call[3], Follow::kNo);
  if (flags != 0 && to.exists()) return -EEXIST;
  if (moves_to_disk(call, from) || moves_to_disk(call, to)) return rename_on_disk(call, from, to);
  if (writes_through(call, from) != writes_through(call, to)) return -EXDEV;
  if (writes_through(call, from)) {
    call.kernel.options.files->outside_data().note_rename(from, to);
    return host_result(rename(from.path.c_str(), to.path.c_str()));
  }
  call.kernel.options.files->rename(from, to);
  return 0;
}

}  // namespace

std::shared_ptr<Description> open_directory(Location directory) {
  return std::make_shared<Directory>(std::move(directory));
}

Family directory_calls() {
  constexpr int kHere = AT_FDCWD;
  return {
      {"getdents64", sys_getdents64},
      {"chdir", sys_chdir},
      {"fchdir", sys_fchdir},
      {"getcwd", sys_getcwd},
      {"mkdirat", sys_mkdirat},
      {"mkdir", [](const Call& c) { return sys_mkdirat(c.with(kHere, c[0], c[1])); }},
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
