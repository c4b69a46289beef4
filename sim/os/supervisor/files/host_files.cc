// The host's own files. Only those in a shared path are ever changed. A program sees what follows
// from a file's path and content, and the time of its last change, by which runtimes validate their
// caches.
#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cstdio>

#include "sim/core/host/shortage.h"
#include "sim/os/supervisor/files/host_handle.h"
#include "sim/os/supervisor/root/host_entries.h"

namespace seedbed::guest {
namespace {

Outcome finish_unless_failed(int result, const Finish& finish) {
  return result < 0 ? -note_host_error(errno) : finish();
}

class HostFiles final : public FileSystem {
 public:
  StoredFile measure(const Call& /*call*/, const Location& file) const override {
    return measure_on_host(file);
  }
  Attributes attributes(const Location& file) const override { return attributes_on_host(file); }

  std::shared_ptr<FileHandle> open(const Call& call, const Location& file,
                                   int flags) const override {
    if (!call.files().is_shared(file.path))
      note_use_of_content(file, call.kernel.options.log.get());
    return open_on_host(call, file, flags);
  }

  void set_attributes(const Call& call, const Location& file, mode_t mode,
                      const Attributes& wanted) const override {
    if (wanted.user || wanted.group) call.refuse("in a shared path", EPERM);
    if (!wanted.extended.empty()) call.refuse("in a shared path", EOPNOTSUPP);
    if (!S_ISLNK(mode) && chmod(file.host_path().c_str(), mode & ACCESSPERMS) != 0)
      throw CallError{note_host_error(errno)};
    if (wanted.modified == attributes(file).modified) return;
    const std::array times{to_timespec(wanted.accessed), to_timespec(wanted.modified)};
    if (utimensat(AT_FDCWD, file.host_path().c_str(), times.data(), AT_SYMLINK_NOFOLLOW) != 0)
      throw CallError{note_host_error(errno)};
  }

  Outcome create(const Call& call, const Location& absent, const NewFile& file,
                 const Finish& finish) const override {
    const char* const path = absent.host_path().c_str();
    if (S_ISDIR(file.mode))
      return finish_unless_failed(mkdir(path, file.mode & ACCESSPERMS), finish);
    if (S_ISLNK(file.mode))
      return finish_unless_failed(symlink(absent.target.c_str(), path), finish);
    if (!S_ISREG(file.mode)) return call.unsupported("in a shared path", EPERM);
    // Another process of the host may have created the file since the path was resolved.
    if (mknod(path, S_IFREG | S_IRUSR | S_IWUSR, 0) != 0)
      return errno == EEXIST ? kRestartCall : -note_host_error(errno);
    // The creator may open the file whatever its mode.
    const int64_t result = finish();
    chmod(path, file.mode & ACCESSPERMS);
    return result;
  }

  Outcome link(const Call& /*call*/, const Location& file, const Location& absent,
               const Finish& finish) const override {
    return finish_unless_failed(::link(file.host_path().c_str(), absent.host_path().c_str()),
                                finish);
  }

  Outcome remove(const Call& /*call*/, const Location& file, const Finish& finish) const override {
    return finish_unless_failed(std::remove(file.host_path().c_str()), finish);
  }

  Outcome rename(const Call& call, const Location& from, const Location& to,
                 const Finish& finish) const override {
    call.files().outside_data().note_rename(from, to);
    return finish_unless_failed(std::rename(from.host_path().c_str(), to.host_path().c_str()),
                                finish);
  }
};

}  // namespace

const FileSystem& host_files() {
  static const HostFiles system;
  return system;
}

}  // namespace seedbed::guest
