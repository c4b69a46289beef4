#include "sim/guest/calls/call.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/syscall.h>

#include <algorithm>
#include <climits>
#include <utility>

#include "sim/core/hash.h"

namespace seedbed::guest {
namespace {

constexpr uint32_t kPollsWithoutSleep = 16;
constexpr Duration kLongestPollSleep = std::chrono::milliseconds(1);
constexpr int64_t kNanosecondsPerSecond = 1'000'000'000;

}  // namespace

timespec to_timespec(Duration duration) {
  const int64_t count = std::max<int64_t>(duration.count(), 0);
  return {.tv_sec = count / kNanosecondsPerSecond, .tv_nsec = count % kNanosecondsPerSecond};
}

Duration duration_of(int64_t seconds, int64_t nanoseconds) {
  constexpr int64_t kMaxSeconds = 4'000'000'000;
  if (seconds < 0 || nanoseconds < 0 || nanoseconds >= kNanosecondsPerSecond)
    throw CallError{EINVAL};
  return Duration(std::min(seconds, kMaxSeconds) * kNanosecondsPerSecond + nanoseconds);
}

int64_t host_result(int64_t result) { return result < 0 ? -errno : result; }

std::string Call::read_string(Address address) const {
  constexpr size_t kChunk = 256;
  std::string text;
  while (text.size() < PATH_MAX) {
    const Address next = address + text.size();
    const std::string chunk = thread.tracee.read_available(next, kChunk - next % kChunk);
    if (chunk.empty()) throw CallError{EFAULT};
    const size_t end = chunk.find('\0');
    text += chunk.substr(0, end);
    if (end != std::string::npos) return text;
  }
  throw CallError{ENAMETOOLONG};
}

Duration Call::read_duration(Address address) const {
  const auto time = read<timespec>(address);
  log_sent({reinterpret_cast<const char*>(&time), sizeof(time)});
  return duration_of(time.tv_sec, time.tv_nsec);
}

std::optional<Deadline> Call::read_timeout(Address address) const {
  if (address == 0) return std::nullopt;
  return kernel.after(read_duration(address));
}

std::optional<Deadline> Call::timeout_in_ms(size_t argument) const {
  if (integer(argument) < 0) return std::nullopt;
  return kernel.after(std::chrono::milliseconds(integer(argument)));
}

const std::shared_ptr<Description>& Call::description(int descriptor) const {
  const auto found = process.descriptors.find(descriptor);
  if (found == process.descriptors.end()) throw CallError{EBADF};
  return found->second.description;
}

int64_t Call::install(std::shared_ptr<Description> description, int flags) const {
  const bool closes_on_exec = (flags & O_CLOEXEC) != 0;
  const int64_t placeholder =
      thread.tracee.execute({SYS_eventfd2, {0, closes_on_exec ? uint64_t{O_CLOEXEC} : 0}});
  if (placeholder < 0) throw CallError{static_cast<int>(-placeholder)};
  description->flags |= flags & O_NONBLOCK;
  process.descriptors[static_cast<int>(placeholder)] = {std::move(description), closes_on_exec};
  return placeholder;
}

Outcome Call::wait(Wait wait) const {
  if (wait.mask != 0) read<uint64_t>(wait.mask);
  if (const Outcome result = wait.attempt ? wait.attempt() : std::nullopt) {
    thread.fruitless_polls = 0;
    return result;
  }
  if (wait.deadline && kernel.time_until(*wait.deadline) <= Duration::zero())
    return fruitless(wait.on_timeout);
  thread.fruitless_polls = 0;
  thread.wait = std::move(wait);
  thread.state = Thread::State::kWaiting;
  thread.ticket = ++kernel.next_ticket;
  return std::nullopt;
}

Outcome Call::fruitless(int64_t result) const {
  if (++thread.fruitless_polls <= kPollsWithoutSleep) return result;
  const Duration sleep = std::chrono::microseconds(thread.fruitless_polls);
  thread.wait = {.deadline = kernel.after(std::min(sleep, kLongestPollSleep)),
                 .on_timeout = result,
                 .on_signal = Wait::OnSignal::kGoOn};
  thread.futex.reset();
  thread.state = Thread::State::kWaiting;
  return std::nullopt;
}

Outcome Call::pass_to_kernel() const {
  kernel.log_call(thread, 0);
  thread.state = Thread::State::kReady;
  return std::nullopt;
}

int64_t Call::unsupported(std::string_view variant, int error) const {
  std::string name(arch::call_name(raw.number));
  if (name.empty()) name = fmt::format("call {}", raw.number);
  if (!variant.empty()) name += fmt::format("({})", variant);
  kernel.port->report(Limitation::kUnsupportedCall, name);
  return -error;
}

void Call::log_sent(std::string_view bytes) const {
  if (thread.logged) thread.logged->sent = quick_hash(bytes, thread.logged->sent);
}

void Call::log_file(const std::string& path, uint64_t hash) const {
  if (!thread.logged) return;
  thread.logged->path = kernel.options.log->intern(path);
  thread.logged->received = hash;
}

}  // namespace seedbed::guest
