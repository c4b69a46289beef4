#include "sim/guest/calls/entropy.h"

#include <poll.h>

#include <algorithm>
#include <utility>

#include "sim/guest/calls/table.h"

namespace seedbed::guest {
namespace {

constexpr size_t kMaxRandomBytes = 32 << 20;  // in one call, as in Linux

class RandomDevice final : public Description {
 public:
  RandomDevice(Kernel& kernel, Location location)
      : kernel_(kernel), location_(std::move(location)) {}

  int64_t read(Thread& /*reader*/, size_t max_bytes, std::string& bytes) override {
    bytes = kernel_.random_bytes(std::min(max_bytes, kMaxRandomBytes));
    return std::ssize(bytes);
  }
  int64_t write(Thread& /*writer*/, std::string_view bytes) override { return std::ssize(bytes); }
  int64_t seek(int64_t /*offset*/, int /*whence*/) override { return 0; }
  uint32_t events(const Thread& /*poller*/) const override { return POLLIN | POLLOUT; }
  const Location* location() const override { return &location_; }

 private:
  Kernel& kernel_;
  Location location_;
};

Outcome sys_getrandom(const Call& call) {
  const std::string bytes = call.kernel.random_bytes(std::min<size_t>(call[1], kMaxRandomBytes));
  call.write_bytes(call[0], bytes);
  return std::ssize(bytes);
}

}  // namespace

std::shared_ptr<Description> open_random_device(Kernel& kernel, Location location) {
  return std::make_shared<RandomDevice>(kernel, std::move(location));
}

Family entropy_calls() { return {{"getrandom", sys_getrandom}}; }

}  // namespace seedbed::guest
