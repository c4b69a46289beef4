// The descriptions that open(2) makes.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/os/supervisor/files/file_system.h"

namespace seedbed::guest {

// What they have in common. By itself it serves O_PATH.
class NamedFile : public Description {
 public:
  NamedFile(const Call& call, Location file, int open_flags);
  ~NamedFile() override;
  NamedFile(const NamedFile&) = delete;
  NamedFile& operator=(const NamedFile&) = delete;

  uint32_t events(const Thread& poller) const override;
  mode_t type() const final { return (flags & O_PATH) != 0 ? 0 : location_.mode & S_IFMT; }
  const Location* location() const final { return &location_; }

 protected:
  Location location_;

 private:
  std::shared_ptr<FileTree> files_;
};

// Where a transfer begins. Nothing: at the position of the description, which then moves.
using Start = std::optional<uint64_t>;

// A regular file, device or directory of any FileSystem.
class OpenFile : public NamedFile {
 public:
  // Throws CallError.
  OpenFile(const Call& call, const Location& file, int open_flags);

  // Switches to the node's own copy, if a file of the host has been changed since it was opened.
  void follow_copy(const Call& call);

  FileHandle& handle() const { return *handle_; }
  uint64_t size() const { return handle_->size(); }
  int64_t seek(int64_t offset, int whence) override;
  int64_t readable_bytes() const override;

  // `write_flags` are those of pwritev2(2).
  bool appends(int write_flags) const;
  uint64_t offset_of_write(Start start, int write_flags) const {
    return appends(write_flags) ? size() : start.value_or(position);
  }
  // The program has got `count` bytes from handle().read().
  void note_read(const Call& call, Start start, uint64_t count);

  uint64_t position = 0;

 private:
  std::shared_ptr<FileHandle> handle_;
};

class OpenDirectory final : public OpenFile {
 public:
  using OpenFile::OpenFile;

  // The entries with their types, as they were when the program last read the first.
  std::vector<std::pair<std::string, mode_t>> entries;
};

class OpenFifo final : public NamedFile {
 public:
  OpenFifo(const Call& call, Location file, int open_flags, const std::shared_ptr<Channel>& pipe)
      : NamedFile(call, std::move(file), open_flags),
        end_(Stream::channels_for(pipe, open_flags)) {}

  int64_t read(Thread& reader, size_t max_bytes, std::string& bytes) override {
    return end_.read(reader, max_bytes, bytes);
  }
  int64_t write(Thread& writer, std::string_view bytes) override {
    return end_.write(writer, bytes);
  }
  uint32_t events(const Thread& poller) const override { return end_.events(poller); }
  uint64_t wakeups() const override { return end_.wakeups(); }
  int64_t readable_bytes() const override { return end_.readable_bytes(); }
  Stream* as_pipe() override { return &end_; }

 private:
  Stream end_;
};

// Null if `descriptor` is open, but of another kind.
std::shared_ptr<OpenFile> open_file_of(const Call& call, int descriptor);

// A write flag beside those of pwritev2(2): see FileWrite::is_at_once.
inline constexpr int kWriteAtOnce = 1 << 30;

// Writes to `file`, with its flags and limits.
Outcome write_to_file(const Call& call, const std::shared_ptr<OpenFile>& file, std::string bytes,
                      Start start, int write_flags, const FinishWrite& finish = std::identity());
// Fails with EFBIG, and perhaps SIGXFSZ, unless the caller may make a file this large.
void require_file_size(const Call& call, uint64_t size);
// Fails with ENOSPC if `file` lies in a tmpfs that has no room for its bytes up to `end`.
void require_room_in_tmpfs(const Call& call, const OpenFile& file, uint64_t end);
// The content of `file` has changed: updates its times, and tells its watches.
void note_modification(const Call& call, const Location& file);

}  // namespace seedbed::guest
