// Reading the attributes of files and file systems.
#include <fcntl.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/statvfs.h>
#include <sys/sysmacros.h>

#include "sim/os/supervisor/call_log.h"
#include "sim/os/supervisor/calls/paths.h"
#include "sim/os/supervisor/calls/table.h"
#include "sim/os/supervisor/files/open_file.h"
#include "sim/os/supervisor/files/permissions.h"
#include "sim/os/supervisor/root/root_files.h"

namespace seedbed::guest {
namespace {

using FileStatus = struct stat;

constexpr int kStatFlags =
    AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH | AT_NO_AUTOMOUNT | AT_STATX_SYNC_TYPE;
constexpr dev_t kRootDevice = 1;
constexpr dev_t kDiskDevice = 2;
constexpr dev_t kAnonymousDevice = 3;

// Unlike a duration, the time of a file may be negative.
timespec to_file_time(Duration time) {
  const auto seconds = std::chrono::floor<std::chrono::seconds>(time);
  return {seconds.count(), (time - seconds).count()};
}

FileStatus status_of(const Call& call, const Location& file) {
  const FileSystem& system = file_system_of(file);
  const StoredFile stored = S_ISDIR(file.mode)   ? StoredFile{kPageBytes, kPageBytes}
                            : S_ISLNK(file.mode) ? StoredFile{file.target.size()}
                                                 : system.measure(call, file);
  const Attributes attributes = system.attributes(file);
  const FileOwner owner = owner_of(call, file);
  FileStatus status{};
  status.st_dev = &system == &disk_files() ? kDiskDevice : kRootDevice;
  status.st_ino = file.inode == nullptr ? inode_number_of(file.path) : file.inode->number;
  status.st_mode = file.mode;
  status.st_nlink = file.inode == nullptr ? 1 : file.inode->links;
  status.st_uid = owner.user;
  status.st_gid = owner.group;
  status.st_rdev = stored.device_number;
  status.st_size = static_cast<off_t>(stored.size);
  status.st_blksize = kPageBytes;
  status.st_blocks = static_cast<blkcnt_t>((stored.allocated_bytes + S_BLKSIZE - 1) / S_BLKSIZE);
  status.st_atim = to_file_time(attributes.accessed);
  status.st_mtim = to_file_time(attributes.modified);
  status.st_ctim = to_file_time(attributes.changed);
  return status;
}

FileStatus status_of_anonymous(const Call& call, const Description& description) {
  const Credentials& who = call.process.credentials;
  const mode_t permissions = S_ISSOCK(description.type()) ? ACCESSPERMS : S_IRUSR | S_IWUSR;
  FileStatus status = status_of(call, {.mode = description.type() | permissions,
                                       .is_virtual = true,
                                       .user = who.user.effective,
                                       .group = who.group.effective});
  status.st_dev = kAnonymousDevice;
  status.st_ino = description.id.number;
  return status;
}

// Of the file that the first two arguments name.
FileStatus status_at(const Call& call, int flags) {
  const Location file = locate_with_flags(call, flags);
  if (!file.exists()) return status_of_anonymous(call, *file.description);
  FileStatus status = status_of(call, file);
  if (CallLog* const log = call.kernel.options.log.get();
      log != nullptr && S_ISREG(file.mode) && file.inode == nullptr && !file.is_virtual)
    log->note_examined(file.name_on_host());
  // An open file in a shared path may have lost its name.
  const Descriptor* const open = call.process.descriptors.find(call.integer(0));
  if (open != nullptr && S_ISREG(open->description->type()) &&
      open->description->id.device == FileId::Device::kShared)
    status.st_size = static_cast<off_t>(open_file_of(call, call.integer(0))->size());
  return status;
}

Outcome sys_newfstatat(const Call& call) {
  call.write(call[2], status_at(call, call.flags(3, kStatFlags)));
  return 0;
}

Outcome sys_statx(const Call& call) {
  const FileStatus status = status_at(call, call.flags(2, kStatFlags));
  const auto widen = [](const timespec& time) {
    return statx_timestamp{time.tv_sec, static_cast<uint32_t>(time.tv_nsec)};
  };
  struct statx wide {};
  wide.stx_mask = STATX_BASIC_STATS;
  wide.stx_blksize = status.st_blksize;
  wide.stx_nlink = status.st_nlink;
  wide.stx_uid = status.st_uid;
  wide.stx_gid = status.st_gid;
  wide.stx_mode = status.st_mode;
  wide.stx_ino = status.st_ino;
  wide.stx_size = status.st_size;
  wide.stx_blocks = status.st_blocks;
  wide.stx_atime = widen(status.st_atim);
  wide.stx_mtime = widen(status.st_mtim);
  wide.stx_ctime = widen(status.st_ctim);
  wide.stx_rdev_major = major(status.st_rdev);
  wide.stx_rdev_minor = minor(status.st_rdev);
  wide.stx_dev_minor = status.st_dev;
  call.write(call[4], wide);
  return 0;
}

Outcome sys_faccessat2(const Call& call) {
  const int wanted = call.integer(2);
  if ((wanted & ~(R_OK | W_OK | X_OK)) != 0) return -EINVAL;
  const int flags = call.flags(3, AT_EACCESS | AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH);
  const Location file = locate_with_flags(call, flags);
  if (!file.exists()) return (wanted & X_OK) != 0 ? -EACCES : 0;
  Credentials who = call.process.credentials;
  if ((flags & AT_EACCESS) == 0) {
    who.user.effective = who.user.real;
    who.group.effective = who.group.real;
  }
  if ((wanted & W_OK) != 0) require_writable_mount(call, file);
  if (!may_access(call, who, file, wanted)) return -EACCES;
  if (&file_system_of(file) != &host_files() || S_ISLNK(file.mode) || file.packed != nullptr)
    return 0;
  // Changes are private, and a copy of a Dockerfile may have been made executable.
  const int decided = call.files().root_files() == nullptr ? W_OK : W_OK | X_OK;
  return host_result(access(file.host_path().c_str(),
                            call.files().is_shared(file.path) ? wanted : wanted & ~decided));
}

Outcome sys_readlinkat(const Call& call) {
  if (call.integer(3) <= 0) return -EINVAL;
  const Location link = locate_with_flags(call, AT_EMPTY_PATH | AT_SYMLINK_NOFOLLOW);
  if (!S_ISLNK(link.mode)) return call.read<char>(call[1]) == '\0' ? -ENOENT : -EINVAL;
  const std::string target = link.target.substr(0, call.integer(3));
  call.write_bytes(call[2], target);
  return std::ssize(target);
}

FileSystemStatus status_of_mount(const Call& call, const Location& file) {
  const RootFiles* const root = call.files().root_files();
  const auto* const mount = root == nullptr ? nullptr : root->mount_around(file.path);
  if (mount == nullptr || mount->second.kind != Mount::Kind::kTmpfs)
    return file_system_over(call, file).status(call);
  const uint64_t total = mount->second.capacity_bytes;
  if (total == 0) return {.type = TMPFS_MAGIC};
  return {TMPFS_MAGIC, total, total - std::min(total, call.files().bytes_in_tmpfs(mount->first))};
}

Outcome describe_file_system(const Call& call, const Location& file) {
  constexpr int kFlagsAreValid = 0x20;  // otherwise statvfs(3) reads /proc/mounts
  const FileSystemStatus status = status_of_mount(call, file);
  struct statfs system {};
  system.f_type = status.type;
  system.f_bsize = system.f_frsize = kPageBytes;
  system.f_blocks = status.total_bytes / kPageBytes;
  system.f_bfree = system.f_bavail = status.free_bytes / kPageBytes;
  system.f_files = system.f_ffree = 1 << 24;
  system.f_namelen = 255;
  system.f_flags = kFlagsAreValid | (call.files().is_read_only(file.path) ? ST_RDONLY : 0) |
                   (call.files().is_noexec(file.path) ? ST_NOEXEC : 0);
  call.write(call[1], system);
  return 0;
}

Outcome sys_statfs(const Call& call) {
  return describe_file_system(call, locate_existing(call, AT_FDCWD, call[0], Follow::kYes));
}

Outcome sys_fstatfs(const Call& call) {
  return describe_file_system(call, locate_with_flags(call.with(call[0]), AT_EMPTY_PATH));
}

}  // namespace

Family metadata_calls() {
  constexpr int kHere = AT_FDCWD;
  constexpr int kLink = AT_SYMLINK_NOFOLLOW;
  return {
      {"newfstatat", sys_newfstatat},
      {"stat", [](const Call& c) { return sys_newfstatat(c.with(kHere, c[0], c[1])); }},
      {"lstat", [](const Call& c) { return sys_newfstatat(c.with(kHere, c[0], c[1], kLink)); }},
      {"fstat", [](const Call& c) { return sys_newfstatat(c.with(c[0], 0, c[1], AT_EMPTY_PATH)); }},
      {"statx", sys_statx},
      {"faccessat2", sys_faccessat2},
      {"faccessat", [](const Call& c) { return sys_faccessat2(c.with(c[0], c[1], c[2])); }},
      {"access", [](const Call& c) { return sys_faccessat2(c.with(kHere, c[0], c[1])); }},
      {"readlinkat", sys_readlinkat},
      {"readlink", [](const Call& c) { return sys_readlinkat(c.with(kHere, c[0], c[1], c[2])); }},
      {"statfs", sys_statfs},
      {"fstatfs", sys_fstatfs}};
}

}  // namespace seedbed::guest
