// Opening files, and changing their size.
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>

#include <utility>

#include "sim/os/supervisor/calls/names.h"
#include "sim/os/supervisor/calls/paths.h"
#include "sim/os/supervisor/calls/table.h"
#include "sim/os/supervisor/files/host_handle.h"
#include "sim/os/supervisor/files/open_file.h"
#include "sim/os/supervisor/files/permissions.h"

namespace seedbed::guest {
namespace {

int64_t install_file(const Call& call, const Location& file, int flags) {
  return call.install(std::make_shared<OpenFile>(call, file, flags), flags);
}

Finish noting_modification(const Call& call, const Location& file) {
  return [=] {
    note_modification(call, file);
    return 0;
  };
}

// A link in /proc/PID/fd opens a pipe anew, and nothing else that lacks a file.
Outcome reopen_description(const Call& call, Description& description, int flags) {
  if (description.as_pipe() == nullptr) return -ENXIO;
  const auto end =
      std::make_shared<Stream>(Stream::channels_for(description.as_pipe()->channel(), flags));
  end->id = description.id;
  return call.install(end, flags);
}

// fifo(7): the first end waits for the second.
Outcome open_fifo(const Call& call, Location file, int flags) {
  file_system_for_change(call, file);
  if (file.inode == nullptr) return call.unsupported("a FIFO in a shared path", ENXIO);
  std::shared_ptr<Channel> pipe = file.inode->pipe.lock();
  if (pipe == nullptr) {
    file.inode->pipe = pipe = std::make_shared<Channel>(Channel::kPipeCapacity);
    pipe->is_fifo = pipe->reader_closed = pipe->writer_closed = true;
  }
  const bool only_writes = (flags & O_ACCMODE) == O_WRONLY;
  const bool waits = (flags & O_NONBLOCK) == 0;
  const Channel::End& other = only_writes ? pipe->readers : pipe->writers;
  if (only_writes && !waits && other.open == 0) return -ENXIO;
  const auto end = std::make_shared<OpenFifo>(call, std::move(file), flags, pipe);
  if (!waits || other.open > 0) return call.install(end, flags);
  const auto attempt = [=, &other, before = other.ever_opened]() -> Outcome {
    return other.ever_opened == before ? std::nullopt : Outcome(call.install(end, flags));
  };
  return call.wait({.attempt = attempt, .on_signal = Wait::OnSignal::kRestart});
}

Outcome open_regular_file(const Call& call, Location file, int flags) {
  if ((flags & O_TRUNC) == 0) {
    if ((flags & O_ACCMODE) != O_RDONLY) file_system_for_change(call, file);
    return install_file(call, file, flags);
  }
  const FileSystem& system = file_system_for_change(call, file, Copy::kWithoutContent);
  const Finish finish = [=] {
    const int64_t descriptor = install_file(call, file, flags);
    note_modification(call, file);
    return descriptor;
  };
  const std::shared_ptr<FileHandle> handle = system.open(call, file, O_WRONLY);
  return handle->size() == 0 ? finish() : handle->resize(call, 0, finish);
}

Outcome open_existing(const Call& call, const Location& file, int flags) {
  const bool writes = (flags & O_ACCMODE) != O_RDONLY || (flags & O_TRUNC) != 0;
  if (S_ISLNK(file.mode)) return -ELOOP;
  if (S_ISDIR(file.mode) && (writes || (flags & O_CREAT) != 0)) return -EISDIR;
  require_access(call, file, (writes ? W_OK : 0) | ((flags & O_ACCMODE) != O_WRONLY ? R_OK : 0));
  if ((flags & O_NOATIME) != 0 && !acts_as_owner(call, file)) return -EPERM;
  if ((flags & O_DIRECT) != 0 && (!S_ISREG(file.mode) || file.is_virtual)) return -EINVAL;
  switch (file.mode & S_IFMT) {
    case S_IFREG: return open_regular_file(call, file, flags);
    case S_IFDIR: return call.install(std::make_shared<OpenDirectory>(call, file, flags), flags);
    case S_IFIFO: return open_fifo(call, file, flags);
    case S_IFSOCK: return -ENXIO;
    default: return install_file(call, file, flags);
  }
}

Outcome open_unnamed(const Call& call, Location directory, int flags) {
  require_access(call, directory, W_OK | X_OK);
  const NewFile wanted = new_file_in(call, directory, S_IFREG | (call[3] & ALLPERMS));
  const std::shared_ptr<Inode> inode =
      file_system_for_change(call, directory).create_unnamed(call, wanted);
  inode->is_linkable = (flags & O_EXCL) == 0;
  return install_file(
      call, {path_in(directory.path, fmt::format("#{}", inode->number)), inode->mode, inode},
      flags);
}

// As in Linux, unknown flags are ignored.
Outcome sys_openat(const Call& call) {
  int flags = call.integer(2);
  if ((flags & O_PATH) != 0) flags &= O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;
  const bool is_unnamed = (flags & O_TMPFILE) == O_TMPFILE;
  const bool may_create = (flags & O_CREAT) != 0;
  const bool must_create = may_create && (flags & O_EXCL) != 0;
  if (may_create ? (flags & O_DIRECTORY) != 0 : is_unnamed && (flags & O_ACCMODE) == O_RDONLY)
    return -EINVAL;
  const std::string path = call.read_string(call[1]);
  call.free_descriptor();
  if (may_create && path.ends_with('/') &&
      locate_entry(call, call.integer(0), call[1]).is_ordinary())
    return -EISDIR;
  const Follow follow = (flags & O_NOFOLLOW) != 0 || must_create ? Follow::kNo
                        : may_create                             ? Follow::kToCreate
                                                                 : Follow::kYes;
  const Location file = locate_text(call, call.integer(0), path, follow);
  if ((flags & O_APPEND) != 0) call.files().note_use(file.path, PathUse::kAppend);
  if (!file.exists()) {
    if (!may_create) return -ENOENT;
    return create_file(call, file, S_IFREG | (call[3] & ALLPERMS),
                       [=](const Location& created) { return install_file(call, created, flags); });
  }
  if (must_create) return -EEXIST;
  // A program that loads one module after another is in no endless loop, however long it is busy.
  if (file.inode == nullptr && !file.path.starts_with("/proc/") &&
      call.kernel.opened_host_files.insert(file.path).second)
    call.kernel.busy_slices = 0;
  if ((flags & O_DIRECTORY) != 0 && !S_ISDIR(file.mode)) return -ENOTDIR;
  if (file.description != nullptr && follow != Follow::kNo)
    return reopen_description(call, *file.description, flags);
  if ((flags & O_PATH) != 0)
    return call.install(std::make_shared<NamedFile>(call, file, flags), flags);
  return is_unnamed ? open_unnamed(call, file, flags) : open_existing(call, file, flags);
}

Outcome sys_memfd_create(const Call& call) {
  const int flags = call.flags(1, MFD_CLOEXEC | MFD_ALLOW_SEALING);
  const std::string name = "/memfd:" + call.read_string(call[0]);
  const std::shared_ptr<Inode> inode =
      call.files().new_inode(0, new_file_in(call, {}, 0).attributes);
  inode->mode = S_IFREG | ACCESSPERMS;
  provide_memory(call, *inode, flags);
  return install_file(call, {name, inode->mode, inode},
                      O_RDWR | ((flags & MFD_CLOEXEC) != 0 ? O_CLOEXEC : 0));
}

Outcome resize_file(const Call& call, const Location& file, FileHandle& handle, uint64_t size) {
  if (size > handle.size()) require_file_size(call, size);
  return handle.resize(call, size, noting_modification(call, file));
}

Outcome sys_truncate(const Call& call) {
  if (static_cast<int64_t>(call[1]) < 0) return -EINVAL;
  Location file = locate_existing(call, AT_FDCWD, call[0], Follow::kYes);
  if (!S_ISREG(file.mode)) return S_ISDIR(file.mode) ? -EISDIR : -EINVAL;
  require_access(call, file, W_OK);
  const FileSystem& system = file_system_for_change(call, file);
  return resize_file(call, file, *system.open(call, file, O_WRONLY), call[1]);
}

Outcome sys_ftruncate(const Call& call) {
  if (static_cast<int64_t>(call[1]) < 0) return -EINVAL;
  const std::shared_ptr<OpenFile> file = open_file_of(call, call.integer(0));
  if (file == nullptr || !S_ISREG(file->type()) || !file->can_write()) return -EINVAL;
  return resize_file(call, *file->location(), file->handle(), call[1]);
}

Outcome sys_fallocate(const Call& call) {
  const Description& description = *call.description(call.integer(0));
  if (static_cast<int64_t>(call[2]) < 0 || static_cast<int64_t>(call[3]) <= 0) return -EINVAL;
  constexpr int kPunch = FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE;
  const int mode = call.flags(1, kPunch | FALLOC_FL_ZERO_RANGE, EOPNOTSUPP);
  if ((mode & FALLOC_FL_PUNCH_HOLE) != 0 && mode != kPunch) return -EOPNOTSUPP;
  if (!description.can_write()) return -EBADF;
  if (!S_ISREG(description.type())) return S_ISFIFO(description.type()) ? -ESPIPE : -ENODEV;
  const std::shared_ptr<OpenFile> file = open_file_of(call, call.integer(0));
  const uint64_t end = call[2] + call[3];
  if (end > kMaxFileBytes) return -EFBIG;
  if ((mode & FALLOC_FL_KEEP_SIZE) == 0 && end > file->size()) require_file_size(call, end);
  if (mode != kPunch) require_room_in_tmpfs(call, *file, end);
  return file->handle().allocate(call, mode, {call[2], call[3]},
                                 noting_modification(call, *file->location()));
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
      {"ftruncate", sys_ftruncate},
      {"fallocate", sys_fallocate}};
}

}  // namespace seedbed::guest
