#include "sim/os/supervisor/files/host_handle.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

#include "sim/core/guard.h"
#include "sim/os/process/host_limits.h"
#include "sim/os/supervisor/root/root_files.h"

namespace seedbed::guest {
namespace {

// Makes a call on the host and returns its result, or throws its error. The call is repeated if the
// Ticker's signal interrupts it, as it can on NFS or FUSE.
template <class HostCall>
int64_t require_on_host(const HostCall& host_call) {
  int64_t result = host_call();
  while (result < 0 && errno == EINTR) result = host_call();
  if (result < 0) throw CallError{note_host_error(errno)};
  return result;
}

// The same for a new descriptor.
template <class HostCall>
int require_descriptor(const HostCall& host_call) {
  const auto descriptor = static_cast<int>(require_on_host(host_call));
  note_descriptor(descriptor);
  return descriptor;
}

std::string path_of_descriptor(const Call& call, int descriptor) {
  return fmt::format("/proc/{}/fd/{}", call.kernel.supervisor, descriptor);
}

class HostHandle final : public FileHandle {
 public:
  HostHandle(Location file, int descriptor) : file_(std::move(file)), descriptor_(descriptor) {}
  ~HostHandle() override {
    const ChildDoor door;
    close(descriptor_);
  }
  HostHandle(const HostHandle&) = delete;
  HostHandle& operator=(const HostHandle&) = delete;

  uint64_t size() const override { return std::max<off_t>(lseek(descriptor_, 0, SEEK_END), 0); }

  std::string read(const Call& call, ByteRange range) override {
    constexpr uint64_t kSmallRead = 64 << 10;
    note_read(call);
    if (range.size > kSmallRead) range.size = std::min(range.size, size());
    std::string bytes(range.size, '\0');
    bytes.resize(require_on_host([&] {
      return pread(descriptor_, bytes.data(), bytes.size(), static_cast<off_t>(range.offset));
    }));
    return bytes;
  }

  Outcome write(const Call& call, FileWrite&& write, const FinishWrite& finish) override {
    if (file_.inode != nullptr) call.files().private_space().take(write.bytes.size());
    const auto write_from = [&](size_t done) {
      // Other processes of the host may append to a shared file at the same time.
      // The flag does not stay, because the branches of a snapshot share the descriptor.
      if (write.appends) fcntl(descriptor_, F_SETFL, O_APPEND);
      const ssize_t written =
          pwrite(descriptor_, write.bytes.data() + done, write.bytes.size() - done,
                 static_cast<off_t>(write.offset + done));
      if (write.appends) fcntl(descriptor_, F_SETFL, 0);
      return written;
    };
    int64_t done = require_on_host([&] { return write_from(0); });
    // Only the write after a short one says why that was short.
    for (ssize_t more = done; more > 0 && done < std::ssize(write.bytes);) {
      more = write_from(done);
      if (more < 0) note_host_error(errno);
      done += std::max<ssize_t>(more, 0);
    }
    return finish(done);
  }

  Outcome resize(const Call& call, uint64_t size, const Finish& finish) override {
    require_on_host([&] { return ftruncate(descriptor_, static_cast<off_t>(size)); });
    if (size == 0) call.files().outside_data().note_truncation(file_);
    return finish();
  }

  // Only holes are asked of the host, because its file systems differ in the other modes.
  Outcome allocate(const Call& call, int mode, ByteRange range, const Finish& finish) override {
    if ((mode & (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE)) != 0) {
      require_on_host([&] {
        return fallocate(descriptor_, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE,
                         static_cast<off_t>(range.offset), static_cast<off_t>(range.size));
      });
    }
    const uint64_t end = range.offset + range.size;
    return (mode & FALLOC_FL_KEEP_SIZE) == 0 && end > size() ? resize(call, end, finish) : finish();
  }

  std::string path_to_map(const Call& call, bool /*is_writable*/) override {
    note_read(call);
    const bool may_have_moved = file_.inode == nullptr && call.files().is_shared(file_.path);
    return may_have_moved ? path_of_descriptor(call, descriptor_) : file_.host_path();
  }

  int64_t control_seals(int command, int seals) override {
    if (file_.inode == nullptr || file_.inode->memory < 0) return -EINVAL;
    return host_result(fcntl(descriptor_, command, seals));
  }

 private:
  void note_read(const Call& call) const {
    call.files().outside_data().note_read(file_, call.kernel.options.command);
  }

  Location file_;
  int descriptor_;
};

}  // namespace

std::shared_ptr<FileHandle> open_on_host(const Call& call, const Location& file, int flags) {
  if (S_ISDIR(file.mode)) return std::make_shared<FileHandle>();
  const int access = flags & O_ACCMODE;
  const int descriptor =
      require_descriptor([&] { return open(file.host_path().c_str(), access | O_CLOEXEC); });
  if (access != O_RDONLY && (file.inode == nullptr || file.inode->memory < 0))
    call.files().outside_data().note_write(file, call.process.id);
  return std::make_shared<HostHandle>(file, descriptor);
}

StoredFile measure_on_host(const Location& file) {
  struct stat status {};
  // A private device file only has other attributes than the host's.
  const bool is_copied_device = S_ISCHR(file.mode) && file.inode != nullptr;
  stat((is_copied_device ? file.inode->origin : file.host_path()).c_str(), &status);
  auto size = static_cast<uint64_t>(status.st_size);
  if (file.inode == nullptr && file.packed != nullptr)
    size = file.packed->withheld_size.value_or(size);
  return {.size = size, .allocated_bytes = size, .device_number = status.st_rdev};
}

void provide_memory(const Call& call, Inode& inode, uint32_t flags) {
  inode.memory = require_descriptor([&] { return memfd_create("file", flags | MFD_CLOEXEC); });
  inode.content = path_of_descriptor(call, inode.memory);
}

}  // namespace seedbed::guest
