// pipe(2) and eventfd(2).
#include <fcntl.h>
#include <poll.h>
#include <sys/eventfd.h>

#include <array>
#include <cstring>

#include "sim/os/supervisor/calls/table.h"

namespace seedbed::guest {
namespace {

Outcome sys_pipe2(const Call& call) {
  const int flags = call.flags(1, O_CLOEXEC | O_NONBLOCK | O_DIRECT);
  const int first = call.free_descriptor();
  call.write(call[0], std::array{first, call.free_descriptor(first + 1)});
  const auto channel = std::make_shared<Channel>(Channel::kPipeCapacity, (flags & O_DIRECT) != 0);
  const auto reader = std::make_shared<Stream>(Stream::Channels{.in = channel});
  const auto writer = std::make_shared<Stream>(Stream::Channels{.out = channel});
  call.install(reader, flags);
  writer->id = reader->id;
  call.install(writer, flags);
  return 0;
}

class EventCounter final : public Description {
 public:
  EventCounter(uint64_t count, bool is_semaphore) : count_(count), is_semaphore_(is_semaphore) {
    flags = O_RDWR;
  }

  int64_t read(Thread& /*reader*/, size_t max_bytes, std::string& bytes) override {
    if (max_bytes < sizeof(count_)) return -EINVAL;
    if (count_ == 0) return -EAGAIN;
    const uint64_t taken = is_semaphore_ ? 1 : count_;
    count_ -= taken;
    bytes.assign(reinterpret_cast<const char*>(&taken), sizeof(taken));
    return sizeof(taken);
  }
  int64_t write(Thread& /*writer*/, std::string_view bytes) override {
    uint64_t added = 0;
    if (bytes.size() < sizeof(added)) return -EINVAL;
    std::memcpy(&added, bytes.data(), sizeof(added));
    if (added > kMaxCount) return -EINVAL;
    if (added > kMaxCount - count_) return -EAGAIN;
    count_ += added;
    ++writes_;
    return sizeof(added);
  }
  uint32_t events(const Thread& /*poller*/) const override {
    return (count_ > 0 ? POLLIN : 0) | (count_ < kMaxCount ? POLLOUT : 0);
  }
  // Each write is an edge, also if nobody has read the counter: Rust's mio relies on that.
  uint64_t wakeups() const override { return writes_; }

 private:
  static constexpr uint64_t kMaxCount = ~uint64_t{1};

  uint64_t count_;
  bool is_semaphore_;
  uint64_t writes_ = 0;
};

Outcome sys_eventfd2(const Call& call) {
  const bool is_semaphore = (call[1] & EFD_SEMAPHORE) != 0;
  return call.install(std::make_shared<EventCounter>(static_cast<uint32_t>(call[0]), is_semaphore),
                      call.flags(1, EFD_SEMAPHORE | EFD_CLOEXEC | EFD_NONBLOCK));
}

}  // namespace

Family pipe_calls() {
  return {{"pipe2", sys_pipe2},
          {"pipe", [](const Call& call) { return sys_pipe2(call.with(call[0], 0)); }},
          {"eventfd2", sys_eventfd2},
          {"eventfd", [](const Call& call) { return sys_eventfd2(call.with(call[0], 0)); }}};
}

}  // namespace seedbed::guest
