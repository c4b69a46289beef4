#include "sim/os/supervisor/files/open_file.h"

#include <poll.h>
#include <sys/uio.h>

#include <algorithm>

#include "sim/core/hash.h"
#include "sim/os/supervisor/files/devices.h"
#include "sim/os/supervisor/files/inotify.h"
#include "sim/os/supervisor/files/permissions.h"

namespace seedbed::guest {
namespace {

// The kernel sets O_LARGEFILE for 64-bit programs, whose C library defines it as 0.
constexpr int kLargeFile = 0100000;
constexpr int kStatusFlags = O_ACCMODE | O_APPEND | O_NONBLOCK | O_SYNC | O_PATH | O_DIRECT |
                             O_NOATIME | O_TMPFILE | O_NOFOLLOW;

// Nodes find the locks of a shared file by its identity on the host.
FileId id_for_locks(const FileTree& files, const Location& file) {
  struct stat status {};
  if (file.inode != nullptr || file.is_virtual || !files.is_shared(file.path) ||
      stat(file.path.c_str(), &status) != 0)
    return file.id();
  return {FileId::Device::kShared, mix(status.st_dev, status.st_ino)};
}

uint64_t max_file_size(const Call& call) {
  return std::min<uint64_t>(call.process.limits[RLIMIT_FSIZE].rlim_cur, kMaxFileBytes);
}

SyncKind sync_of_write(int open_flags, int write_flags) {
  // O_SYNC includes the bit of O_DSYNC.
  if ((open_flags & O_SYNC) == O_SYNC || (write_flags & RWF_SYNC) != 0) return SyncKind::kFile;
  return (open_flags & O_DSYNC) != 0 || (write_flags & RWF_DSYNC) != 0 ? SyncKind::kData
                                                                       : SyncKind::kNone;
}

}  // namespace

NamedFile::NamedFile(const Call& call, Location file, int open_flags)
    : location_(std::move(file)), files_(call.kernel.options.files) {
  flags = open_flags & kStatusFlags;
  id = id_for_locks(*files_, location_);
  if (location_.inode != nullptr) ++location_.inode->descriptions;
  if ((flags & O_PATH) != 0) return;
  flags |= kLargeFile;
  notify_both(*files_, location_, IN_OPEN);
}

NamedFile::~NamedFile() {
  if ((flags & O_PATH) == 0)
    notify_both(*files_, location_, can_write() ? IN_CLOSE_WRITE : IN_CLOSE_NOWRITE);
  if (location_.inode != nullptr) --location_.inode->descriptions;
  notify_if_deleted(*files_, location_);
}

uint32_t NamedFile::events(const Thread& /*poller*/) const {
  return (flags & O_PATH) != 0 ? POLLNVAL : POLLIN | POLLRDNORM | POLLOUT | POLLWRNORM;
}

OpenFile::OpenFile(const Call& call, const Location& file, int open_flags)
    : NamedFile(call, file, open_flags),
      handle_(S_ISREG(file.mode) || S_ISDIR(file.mode)
                  ? file_system_of(file).open(call, file, open_flags)
                  : open_device(call, file)) {}

void OpenFile::follow_copy(const Call& call) {
  if (location_.inode != nullptr || S_ISCHR(location_.mode) ||
      call.files().copy_of(location_.path) == nullptr)
    return;
  Location copy = call.files().current(location_);
  handle_ = file_system_of(copy).open(call, copy, flags);
  location_ = std::move(copy);
  ++location_.inode->descriptions;
}

// As on file systems that do not report holes, the only hole is at the end.
int64_t OpenFile::seek(int64_t offset, int whence) {
  if (S_ISCHR(location_.mode)) return 0;
  auto target = static_cast<uint64_t>(offset);
  if (whence == SEEK_CUR) target += position;
  if (whence == SEEK_END) target += size();
  if ((whence == SEEK_DATA || whence == SEEK_HOLE) && target >= size()) return -ENXIO;
  if (whence == SEEK_HOLE) target = size();
  if (target > kMaxFileBytes) return -EINVAL;
  return static_cast<int64_t>(position = target);
}

int64_t OpenFile::readable_bytes() const {
  return S_ISREG(location_.mode) ? static_cast<int64_t>(size() - position) : -ENOTTY;
}

bool OpenFile::appends(int write_flags) const {
  return (flags & O_APPEND) != 0 || (write_flags & RWF_APPEND) != 0;
}

void OpenFile::note_read(const Call& call, Start start, uint64_t count) {
  if (!start) position += count;
  if (count > 0) notify_both(call.files(), location_, IN_ACCESS);
  if (location_.inode == nullptr || (flags & O_NOATIME) != 0) return;
  // The rule of the mount option relatime.
  Attributes& times = location_.inode->attributes;
  const Duration now = call.kernel.now(ClockKind::kWall);
  if (times.accessed <= std::max({times.modified, times.changed, now - std::chrono::hours(24)}))
    times.accessed = now;
}

std::shared_ptr<OpenFile> open_file_of(const Call& call, int descriptor) {
  auto file = std::dynamic_pointer_cast<OpenFile>(call.description(descriptor));
  if (file != nullptr) file->follow_copy(call);
  return file;
}

Outcome write_to_file(const Call& call, const std::shared_ptr<OpenFile>& file, std::string bytes,
                      Start start, int write_flags, const FinishWrite& finish) {
  if (bytes.empty()) return finish(0);
  const uint64_t offset = file->offset_of_write(start, write_flags);
  if (S_ISREG(file->type()) && !file->location()->is_virtual) {
    require_file_size(call, offset + 1);
    bytes.resize(std::min(bytes.size(), max_file_size(call) - offset));
    require_room_in_tmpfs(call, *file, offset + bytes.size());
  }
  call.log_output(*file, bytes, offset);
  return file->handle().write(
      call,
      {offset, std::move(bytes), file->appends(write_flags),
       sync_of_write(file->flags, write_flags), (write_flags & kWriteAtOnce) != 0},
      [=](int64_t written) {
        if (!start) file->position = offset + written;
        note_modification(call, *file->location());
        return finish(written);
      });
}

void require_file_size(const Call& call, uint64_t size) {
  if (size > call.process.limits[RLIMIT_FSIZE].rlim_cur) call.raise(SIGXFSZ);
  if (size > max_file_size(call)) throw CallError{EFBIG};
}

void note_modification(const Call& call, const Location& file) {
  if (Inode* const inode = file.inode.get()) {
    inode->attributes.modified = inode->attributes.changed = call.kernel.now(ClockKind::kWall);
    if (!call.process.credentials.is_root()) inode->mode = without_set_id(inode->mode);
  }
  notify_both(call.files(), file, IN_MODIFY);
}

void require_room_in_tmpfs(const Call& call, const OpenFile& file, uint64_t end) {
  if (call.files().root_files() == nullptr || &file_system_of(*file.location()) != &private_files())
    return;
  const auto in_pages = [](uint64_t bytes) {
    return (bytes + kPageBytes - 1) / kPageBytes * kPageBytes;
  };
  const uint64_t held = in_pages(file.size());
  if (end > held) call.files().take_room(*file.location(), in_pages(end) - held);
}

}  // namespace seedbed::guest
