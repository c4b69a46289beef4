// The file system of /proc, /sys and the other files that the supervisor makes up. Their contents
// come from proc/virtual_files.h.
#include <linux/magic.h>

#include <algorithm>
#include <utility>

#include "sim/os/supervisor/files/file_system.h"

namespace seedbed::guest {
namespace {

class TextHandle final : public FileHandle {
 public:
  explicit TextHandle(Location file) : file_(std::move(file)) {}

  std::string read(const Call& call, ByteRange range) override {
    // Monitors keep a file open, and read it from its start for each sample.
    if (std::exchange(was_read_, true) && range.offset == 0 && file_.refresh != nullptr) {
      file_ = file_.refresh(call, file_.path).value_or(file_);
      if (!file_.exists()) throw CallError{ESRCH};
    }
    return file_.text.substr(std::min(range.offset, file_.text.size()), range.size);
  }

  Outcome write(const Call& /*call*/, FileWrite&& write, const FinishWrite& finish) override {
    if (!file_.on_write) return -ESRCH;
    file_.on_write(write.bytes);
    return finish(std::ssize(write.bytes));
  }

 private:
  Location file_;
  bool was_read_ = false;
};

class ProcFiles final : public FileSystem {
 public:
  FileSystemStatus status(const Call& /*call*/) const override { return {PROC_SUPER_MAGIC, 0, 0}; }

  StoredFile measure(const Call& /*call*/, const Location& file) const override {
    return {.size = is_within(file.path, "/proc") ? 0 : file.text.size()};
  }
  Attributes attributes(const Location& file) const override {
    return {.user = file.user, .group = file.group};
  }

  std::shared_ptr<FileHandle> open(const Call& call, const Location& file,
                                   int flags) const override {
    if ((flags & O_ACCMODE) != O_RDONLY && !file.on_write)
      call.refuse("writing " + file.path, EACCES);
    return std::make_shared<TextHandle>(file);
  }

  Outcome create(const Call&, const Location&, const NewFile&, const Finish&) const override {
    return -EACCES;
  }
  Outcome link(const Call&, const Location&, const Location&, const Finish&) const override {
    return -EACCES;
  }
  Outcome remove(const Call&, const Location&, const Finish&) const override { return -EACCES; }
  Outcome rename(const Call&, const Location&, const Location&, const Finish&) const override {
    return -EACCES;
  }
};

}  // namespace

const FileSystem& proc_files() {
  static const ProcFiles system;
  return system;
}

}  // namespace seedbed::guest
