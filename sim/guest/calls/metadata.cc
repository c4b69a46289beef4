// The attributes of files. Of a file of the host, a program sees only what follows from its path
// and content, and the time of the last change, by which runtimes validate their caches.
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <array>
#include <utility>

#include "sim/guest/calls/disk_work.h"
#include "sim/guest/calls/paths.h"
#include "sim/guest/calls/table.h"
#include "sim/guest/data/data_directory.h"

namespace seedbed::guest {
namespace {

using FileStatus = struct stat;

// `content` is where the host has the bytes of a regular file.
FileStatus status_of(const Location& location, const std::string& content) {
  FileStatus real{};
  const Inode* const inode = location.inode.get();
  const CachedFile* const on_disk = inode == nullptr ? nullptr : inode->cached.get();
  if (on_disk != nullptr) {
    real.st_size = static_cast<off_t>(on_disk->content.size());
  } else if (!location.is_virtual && !S_ISDIR(location.mode)) {
    stat(content.c_str(), &real);
  }
  FileStatus status{};
  status.st_dev = on_disk == nullptr ? 1 : 2;
  status.st_ino = inode == nullptr ? inode_number_of(location.path) : inode->number;
  status.st_mode = inode == nullptr ? location.mode : inode->mode;
  status.st_nlink = inode == nullptr ? 1 : inode->links;
  status.st_uid = status.st_gid = kUserId;
  status.st_rdev = S_ISCHR(location.mode) ? real.st_rdev : 0;
  status.st_size = S_ISDIR(location.mode)   ? off_t{kPageBytes}
                   : S_ISLNK(location.mode) ? std::ssize(location.target)
                                            : real.st_size;
  status.st_blksize = kPageBytes;
  status.st_blocks = (status.st_size + 511) / 512;
  status.st_mtim = to_timespec(inode == nullptr ? kWallTimeAtStart : inode->modified);
  if (inode == nullptr && S_ISREG(location.mode) && real.st_nlink > 0)
    status.st_mtim = real.st_mtim;
  status.st_atim = status.st_ctim = status.st_mtim;
  return status;
}

FileStatus status_of_descriptor(const Call& call, int descriptor) {
  const Description& description = *call.description(descriptor);
  if (const Location* location = description.location()) {
    return status_of(*location,
                     description.is_host_file()
                         ? fmt::format("/proc/{}/fd/{}", call.process.host_id, descriptor)
                         : location->host_path());
  }
  FileStatus status =
      status_of({.path = fmt::format("pipe:[{}]", descriptor), .is_virtual = true}, "");
  status.st_mode = description.type() | 0600;
  return status;
}

bool names_descriptor(const Call& call, uint64_t flags) {
  return (flags & AT_EMPTY_PATH) != 0 && (call[1] == 0 || call.read<char>(call[1]) == '\0');
}

// Of the file that the first two arguments name.
FileStatus status_at(const Call& call, uint64_t flags) {
  if (names_descriptor(call, flags)) return status_of_descriptor(call, call.integer(0));
  const Follow follow = follow_unless_flagged(flags);
  const Location location = locate_existing(call, call.integer(0), call[1], follow);
  if (location.descriptor && follow == Follow::kYes)
    return status_of_descriptor(call, *location.descriptor);
  return status_of(location, location.host_path());
}

Outcome sys_newfstatat(const Call& call) {
  call.write(call[2], status_at(call, call[3]));
  return 0;
}

Outcome sys_statx(const Call& call) {
  const FileStatus status = status_at(call, call[2]);
  struct statx wide {};
  wide.stx_mask = STATX_BASIC_STATS;
  wide.stx_blksize = status.st_blksize;
  wide.stx_nlink = status.st_nlink;
  wide.stx_uid = wide.stx_gid = kUserId;
  wide.stx_mode = status.st_mode;
  wide.stx_ino = status.st_ino;
  wide.stx_size = status.st_size;
  wide.stx_blocks = status.st_blocks;
  wide.stx_mtime = {status.st_mtim.tv_sec, static_cast<uint32_t>(status.st_mtim.tv_nsec)};
  wide.stx_atime = wide.stx_ctime = wide.stx_mtime;
  wide.stx_rdev_major = major(status.st_rdev);
  wide.stx_rdev_minor = minor(status.st_rdev);
  wide.stx_dev_minor = status.st_dev;
  call.write(call[4], wide);
  return 0;
}

// A program may write to whatever it finds, because its changes are private.
Outcome sys_faccessat2(const Call& call) {
  const Location file =
      locate_existing(call, call.integer(0), call[1], follow_unless_flagged(call[3]));
  const int wanted = call.integer(2);
  if (file.is_virtual) return (wanted & W_OK) != 0 ? -EACCES : 0;
  if (file.inode != nullptr) return (wanted & X_OK) != 0 && (file.mode & 0111) == 0 ? -EACCES : 0;
  if (S_ISLNK(file.mode)) return 0;
  return host_result(
      access(file.path.c_str(), writes_through(call, file) ? wanted : wanted & ~W_OK));
}

Outcome sys_readlinkat(const Call& call) {
  const Location link = locate_existing(call, call.integer(0), call[1], Follow::kNo);
  if (!S_ISLNK(link.mode) || call.integer(3) <= 0) return -EINVAL;
  const std::string target = link.target.substr(0, call.integer(3));
  call.write_bytes(call[2], target);
  return std::ssize(target);
}

// The file whose attributes a call changes; a null path names the descriptor. A regular file of the
// host becomes private. The attributes of its directories stay as they are.
Location file_to_change(const Call& call, Follow follow) {
  if (call[1] == 0) {
    const Location* const location = call.description(call.integer(0))->location();
    return location == nullptr ? Location() : *location;
  }
  Location file = locate_existing(call, call.integer(0), call[1], follow);
  if (!writes_through(call, file) && S_ISREG(file.mode) && !moves_to_disk(call, file))
    call.kernel.options.files->make_private(file);
  return file;
}

Outcome sys_fchmodat(const Call& call) {
  const Location file = file_to_change(call, Follow::kYes);
  const mode_t permissions = call[2] & 0777;
  if (writes_through(call, file)) return host_result(chmod(file.path.c_str(), permissions));
  if (file.inode != nullptr) file.inode->mode = (file.mode & S_IFMT) | permissions;
  return 0;
}

Outcome sys_utimensat(const Call& call) {
  const Location file = file_to_change(call, follow_unless_flagged(call[3]));
  const timespec modified =
      call[2] == 0 ? timespec{0, UTIME_NOW} : call.read<std::array<timespec, 2>>(call[2])[1];
  if (file.inode == nullptr || modified.tv_nsec == UTIME_OMIT) return 0;
  file.inode->modified = modified.tv_nsec == UTIME_NOW
                             ? call.kernel.now(ClockKind::kWall)
                             : duration_of(modified.tv_sec, modified.tv_nsec);
  return 0;
}

// `is_data`: the file system is that of the data directory.
Outcome describe_file_system(const Call& call, bool is_data) {
  struct statfs system {};
  system.f_type = 0xef53;  // ext4
  system.f_bsize = system.f_frsize = kPageBytes;
  system.f_blocks = system.f_bfree = system.f_bavail = system.f_files = system.f_ffree = 1 << 24;
  system.f_namelen = 255;
  if (is_data) {
    const Storage::Space space = call.kernel.options.data->storage().space();
    system.f_blocks = space.total_bytes / kPageBytes;
    system.f_bfree = system.f_bavail = space.free_bytes / kPageBytes;
  }
  call.write(call[1], system);
  return 0;
}

Outcome sys_statfs(const Call& call) {
  const bool is_data = call.kernel.options.data != nullptr &&
                       is_on_disk(call, locate_existing(call, AT_FDCWD, call[0], Follow::kYes));
  return describe_file_system(call, is_data);
}

Outcome sys_fstatfs(const Call& call) {
  return describe_file_system(call, inode_on_disk(call, call.integer(0)) != nullptr);
}

Outcome sys_umask(const Call& call) { return std::exchange(call.process.umask, call[0] & 0777); }

}  // namespace

Family metadata_calls() {
  constexpr int kHere = AT_FDCWD;
  constexpr int kLink = AT_SYMLINK_NOFOLLOW;
  Family family{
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
      {"fchmodat", sys_fchmodat},
      {"chmod", [](const Call& c) { return sys_fchmodat(c.with(kHere, c[0], c[1])); }},
      {"fchmod", [](const Call& c) { return sys_fchmodat(c.with(c[0], 0, c[1])); }},
      {"utimensat", sys_utimensat},
      {"statfs", sys_statfs},
      {"fstatfs", sys_fstatfs},
      {"umask", sys_umask}};
  // There is one user, who owns all files.
  for (const char* name : {"chown", "lchown", "fchown", "fchownat"})
    family.push_back({name, ignore_call});
  for (const char* name : {"getxattr", "lgetxattr", "fgetxattr", "setxattr", "lsetxattr",
                           "fsetxattr", "listxattr", "llistxattr", "flistxattr"})
    family.push_back({name, refuse_call});
  return family;
}

}  // namespace seedbed::guest
