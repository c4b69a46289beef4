// Opening files, and changing their size.
#include <fcntl.h>
#include <poll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

#include "sim/guest/calls/data_files.h"
#include "sim/guest/calls/directories.h"
#include "sim/guest/calls/disk_work.h"
#include "sim/guest/calls/entropy.h"
#include "sim/guest/calls/paths.h"
#include "sim/guest/calls/record_file.h"
#include "sim/guest/calls/table.h"

namespace seedbed::guest {
namespace {

constexpr int kStatusFlags = O_ACCMODE | O_APPEND | O_NONBLOCK | O_SYNC | O_PATH;

// A file that the kernel reads and writes: one of the host's, or the content of a private one.
class HostFile final : public Description {
 public:
  explicit HostFile(Location location) : location_(std::move(location)) {}
  uint32_t events(const Thread& /*poller*/) const override { return POLLIN | POLLOUT; }
  const Location* location() const override { return &location_; }
  bool is_host_file() const override { return true; }

 private:
  Location location_;
};

// A file of /proc or /sys, with the content that it had when it was opened.
class TextFile final : public Description {
 public:
  explicit TextFile(Location location) : location_(std::move(location)) {}

  int64_t read(Thread& /*reader*/, size_t max_bytes, std::string& bytes) override {
    bytes = location_.text.substr(std::min(position_, location_.text.size()), max_bytes);
    position_ += bytes.size();
    return std::ssize(bytes);
  }
  int64_t seek(int64_t offset, int whence) override {
    const int64_t position = offset + (whence == SEEK_CUR ? static_cast<int64_t>(position_) : 0);
    if (position < 0) return -EINVAL;
    position_ = position;
    return position;
  }
  uint32_t events(const Thread& /*poller*/) const override { return POLLIN; }
  const Location* location() const override { return &location_; }

 private:
  Location location_;
  size_t position_ = 0;
};

int64_t open_on_host(const Call& call, Location location, int flags) {
  // The supervisor has applied these flags, or they ask for a durability that nobody observes.
  const int for_kernel = flags & ~(O_NOFOLLOW | O_DIRECT | O_SYNC | O_NOATIME |
                                   (location.inode != nullptr ? O_CREAT | O_EXCL : 0));
  const Address path = call.kernel.vdso.stage(location.host_path());
  const int64_t descriptor = call.thread.tracee.execute(
      call.with(AT_FDCWD, path, for_kernel, call[3] & ~call.process.umask).as(SYS_openat));
  if (descriptor < 0) return descriptor;
  const FileTree& files = *call.kernel.options.files;
  if (CallLog* log = call.kernel.options.log.get(); log != nullptr && S_ISREG(location.mode) &&
                                                    location.inode == nullptr &&
                                                    !files.is_shared(location.path))
    log->note_input(location.path);
  const std::shared_ptr<Description> file =
      !is_on_disk(call, location) ? std::make_shared<HostFile>(std::move(location))
      : S_ISDIR(location.mode)    ? open_directory(std::move(location))
                                  : open_data_file(std::move(location));
  file->flags = flags & kStatusFlags;
  call.process.descriptors[static_cast<int>(descriptor)] = {file, (flags & O_CLOEXEC) != 0};
  return descriptor;
}

// The kernel opens an empty file of the host instead, on which it keeps the locks.
int64_t open_existing_on_disk(const Call& call, Location location, int flags) {
  call.kernel.options.files->provide_content(*location.inode);
  return open_on_host(call, std::move(location), flags & ~(O_TRUNC | O_DIRECTORY));
}

Outcome open_file_on_disk(const Call& call, const Location& location, int flags) {
  std::vector<FileOperation> operations;
  if (!location.exists()) {
    const mode_t permissions = call[3] & 0777 & ~call.process.umask;
    operations.push_back(creation_of(call, location, S_IFREG | permissions));
  } else if ((flags & O_TRUNC) != 0 && location.inode->cached->content.size() > 0) {
    operations.push_back({.kind = FileOperation::Kind::kResize, .file = location.inode->cached});
  }
  return use_disk(call, std::move(operations), [=] {
    Location file = location.exists()
                        ? location
                        : call.kernel.options.files->resolve(location.path, Follow::kNo, {});
    if ((flags & O_TRUNC) != 0) file.inode->modified = call.kernel.now(ClockKind::kWall);
    return open_existing_on_disk(call, std::move(file), flags);
  });
}

int64_t open_device(const Call& call, Location location, int flags) {
  const std::string& path = location.path;
  if (path == "/dev/null" || path == "/dev/zero" || path == "/dev/full")
    return open_on_host(call, std::move(location), flags);
  if (path == "/dev/tty") return -ENXIO;  // the process has no terminal
  if (path != "/dev/random" && path != "/dev/urandom") return call.unsupported(path, ENXIO);
  return call.install(open_random_device(call.kernel, std::move(location)), flags);
}

bool opens_to_write(const Location& location, int flags) {
  return (flags & O_ACCMODE) != O_RDONLY || (flags & O_TRUNC) != 0 || !location.exists();
}

int64_t open_regular_file(const Call& call, Location location, int flags) {
  const bool truncates = (flags & O_TRUNC) != 0;
  const bool writes = opens_to_write(location, flags);
  if (writes && !writes_through(call, location)) {
    FileTree& files = *call.kernel.options.files;
    const Duration now = call.kernel.now(ClockKind::kWall);
    if (!location.exists())
      files.create(location, S_IFREG | (call[3] & 0777 & ~call.process.umask), now);
    files.make_private(location, !truncates);
    if (truncates) location.inode->modified = now;
  }
  if (location.is_virtual)
    return call.install(std::make_shared<TextFile>(std::move(location)), flags);
  OutsideData& outside = call.kernel.options.files->outside_data();
  if (writes) outside.note_write(location, call.process.id);
  if (truncates) outside.note_truncation(location);
  if (!location.exists()) location.mode = S_IFREG;
  return open_on_host(call, std::move(location), flags);
}

Outcome sys_openat(const Call& call) {
  const int flags = call.integer(2);
  // As on a file system without O_TMPFILE, the program creates a name and removes it instead.
  if ((flags & O_TMPFILE) == O_TMPFILE) return -EOPNOTSUPP;
  const bool must_create = (flags & O_CREAT) != 0 && (flags & O_EXCL) != 0;
  const Follow follow = (flags & O_NOFOLLOW) != 0 || must_create ? Follow::kNo : Follow::kYes;
  Location location = locate(call, call.integer(0), call[1], follow);
  if (location.exists() ? must_create : (flags & O_CREAT) == 0)
    return location.exists() ? -EEXIST : -ENOENT;
  if (location.descriptor)
    return call.install(call.description(*location.descriptor), flags & O_CLOEXEC);
  if (S_ISLNK(location.mode)) return -ELOOP;
  if (S_ISDIR(location.mode)) {
    if ((flags & O_ACCMODE) != O_RDONLY || (flags & O_CREAT) != 0) return -EISDIR;
    if (moves_to_disk(call, location))
      return open_existing_on_disk(call, std::move(location), flags);
    return call.install(open_directory(std::move(location)), flags);
  }
  if ((flags & O_DIRECTORY) != 0) return -ENOTDIR;
  if (location.path == kRecordFile)
    return call.install(open_record_file(call.kernel, std::move(location)), flags);
  if (location.exists() && !S_ISREG(location.mode))
    return open_device(call, std::move(location), flags);
  if (opens_to_write(location, flags) ? moves_to_disk(call, location) : is_on_disk(call, location))
    return open_file_on_disk(call, location, flags);
  return open_regular_file(call, std::move(location), flags);
}

Outcome sys_truncate(const Call& call) {
  Location file = locate_existing(call, AT_FDCWD, call[0], Follow::kYes);
  if (!S_ISREG(file.mode)) return S_ISDIR(file.mode) ? -EISDIR : -EINVAL;
  if (moves_to_disk(call, file))
    return resize_data_file(call, file.inode, static_cast<int64_t>(call[1]));
  if (!writes_through(call, file)) {
    call.kernel.options.files->make_private(file);
    file.inode->modified = call.kernel.now(ClockKind::kWall);
  }
  if (call[1] == 0) call.kernel.options.files->outside_data().note_truncation(file);
  return host_result(truncate(file.host_path().c_str(), static_cast<off_t>(call[1])));
}

// ftruncate(2) and fallocate(2). The descriptor is open for writing only if the file is private or
// shared.
Outcome resize_open_file(const Call& call) {
  const Description& file = *call.description(call.integer(0));
  if (file.location() != nullptr && file.location()->path == kRecordFile) return 0;
  if (!file.is_host_file()) return -EINVAL;
  if (call.raw.number == SYS_ftruncate && call[1] == 0)
    call.kernel.options.files->outside_data().note_truncation(*file.location());
  return call.pass_to_kernel();
}

Outcome sys_memfd_create(const Call& call) {
  const int64_t descriptor = call.execute();
  if (descriptor < 0) return descriptor;
  const auto file = std::make_shared<HostFile>(
      Location{.path = "/memfd:" + call.read_string(call[0]), .mode = S_IFREG | 0777});
  file->flags = O_RDWR;
  constexpr uint64_t kClosesOnExec = 1;  // MFD_CLOEXEC
  call.process.descriptors[static_cast<int>(descriptor)] = {file, (call[1] & kClosesOnExec) != 0};
  return descriptor;
}

}  // namespace

Family file_calls() {
  constexpr int kCreate = O_WRONLY | O_CREAT | O_TRUNC;
  return {
      {"openat", sys_openat},
      {"open", [](const Call& c) { return sys_openat(c.with(AT_FDCWD, c[0], c[1], c[2])); }},
      {"creat", [](const Call& c) { return sys_openat(c.with(AT_FDCWD, c[0], kCreate, c[1])); }},
      {"memfd_create", sys_memfd_create},
      {"truncate", sys_truncate},
      {"ftruncate", resize_open_file},
      {"fallocate", resize_open_file}};
}

}  // namespace seedbed::guest
