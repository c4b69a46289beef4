#include "sim/os/supervisor/files/devices.h"

#include <utility>

namespace seedbed::guest {
namespace {

class DeviceHandle final : public FileHandle {
 public:
  enum class Kind { kNull, kZero, kFull, kRandom };

  explicit DeviceHandle(Kind kind) : kind_(kind) {}

  std::string read(const Call& call, ByteRange range) override {
    if (kind_ == Kind::kRandom) return call.kernel.random_bytes(range.size);
    return kind_ == Kind::kNull ? std::string() : std::string(range.size, '\0');
  }
  Outcome write(const Call& /*call*/, FileWrite&& write, const FinishWrite& finish) override {
    return kind_ == Kind::kFull ? -ENOSPC : finish(std::ssize(write.bytes));
  }
  Outcome sync(const Call& /*call*/, SyncKind kind) override {
    return kind == SyncKind::kFileSystem ? 0 : -EINVAL;
  }
  std::string path_to_map(const Call& /*call*/, bool /*is_writable*/) override {
    if (kind_ != Kind::kZero) throw CallError{ENODEV};
    return "/dev/zero";
  }

 private:
  Kind kind_;
};

}  // namespace

std::shared_ptr<FileHandle> open_device(const Call& call, const Location& device) {
  using enum DeviceHandle::Kind;
  for (const auto& [path, kind] : {std::pair{"/dev/null", kNull},
                                   {"/dev/zero", kZero},
                                   {"/dev/full", kFull},
                                   {"/dev/random", kRandom},
                                   {"/dev/urandom", kRandom}}) {
    if (device.path == path) return std::make_shared<DeviceHandle>(kind);
  }
  if (device.path == "/dev/tty") throw CallError{ENXIO};  // the process has no terminal
  call.refuse(device.path, ENXIO);
}

}  // namespace seedbed::guest
