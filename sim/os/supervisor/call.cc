#include "sim/os/supervisor/call.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <netinet/in.h>

#include <algorithm>
#include <climits>
#include <utility>

#include "sim/core/hash.h"
#include "sim/core/host/shortage.h"
#include "sim/os/supervisor/code/runtime_files.h"
#include "sim/os/supervisor/net/socket.h"
#include "sim/os/supervisor/signals.h"

namespace seedbed::guest {
namespace {

constexpr uint32_t kPollsWithoutSleep = 16;
constexpr Duration kLongestPollSleep = std::chrono::milliseconds(1);
constexpr int64_t kNanosecondsPerSecond = 1'000'000'000;

OutputLog::Output new_output(const Kernel& kernel, OutputLog::Kind kind, std::string target) {
  return {kind, kernel.options.name, std::move(target),
          kernel.now() - kernel.options.uptime_offset};
}

// The hash covers the file's name but not its folder, so that a moved project still repeats.
OutputLog::Output output_to_file(const Kernel& kernel, const Location& file, uint64_t offset) {
  OutputLog::Output output = new_output(kernel, OutputLog::kWritten, file.path);
  output.hash = quick_hash(std::string_view(file.path).substr(file.path.rfind('/') + 1), offset);
  return output;
}

// Nothing for devices and for the pipes between a node's processes, which show no bytes to anyone.
std::optional<OutputLog::Output> output_to(const Call& call, Description& target, uint64_t offset) {
  if (S_ISREG(target.type()) && target.location() != nullptr)
    return output_to_file(call.kernel, *target.location(), offset);
  if (S_ISSOCK(target.type())) {
    const int protocol = static_cast<const net::Socket&>(target).kind.protocol;
    return new_output(call.kernel, OutputLog::kSent,
                      protocol == IPPROTO_TCP   ? "a TCP socket"
                      : protocol == IPPROTO_UDP ? "a UDP socket"
                                                : "a local socket");
  }
  const Stream* const pipe = target.as_pipe();
  const Command* const command = call.process.command.get();
  if (pipe == nullptr || command == nullptr) return std::nullopt;
  const bool is_stdout = pipe->channel() == command->output;
  if (!is_stdout && pipe->channel() != command->errors) return std::nullopt;
  return new_output(call.kernel, OutputLog::kPrinted, is_stdout ? "stdout" : "stderr");
}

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

int64_t host_result(int64_t result) { return result < 0 ? -note_host_error(errno) : result; }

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
  if (thread.logged) thread.logged->sent = mix(time.tv_sec, time.tv_nsec);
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

Outcome Call::dispatch() const {
  if (handler == nullptr) return unsupported();
  Call made = *this;
  made.raw = thread.tracee.registers().call();
  try {
    return handler(made);
  } catch (const CallError& error) {
    return -error.number;
  }
}

int Call::flags(size_t argument, uint32_t known, int error) const {
  if ((lenient_flags(argument, known) & ~known) != 0) throw CallError{error};
  return integer(argument);
}

int Call::lenient_flags(size_t argument, uint32_t known) const {
  if (const uint32_t unknown = static_cast<uint32_t>(raw.arguments[argument]) & ~known)
    unsupported(fmt::format("flags {:#x}", unknown));
  return integer(argument);
}

Descriptor& Call::descriptor(int number) const {
  Descriptor* const found = process.descriptors.find(number);
  if (found == nullptr) throw CallError{EBADF};
  return *found;
}

const std::shared_ptr<Description>& Call::description(int descriptor) const {
  const std::shared_ptr<Description>& found = this->descriptor(descriptor).description;
  if ((found->flags & O_PATH) != 0) throw CallError{EBADF};
  return found;
}

int Call::free_descriptor(int minimum) const {
  const int number = process.descriptors.lowest_free(minimum);
  if (static_cast<rlim_t>(number) >= process.limits[RLIMIT_NOFILE].rlim_cur)
    throw CallError{EMFILE};
  return number;
}

int64_t Call::install(std::shared_ptr<Description> description, int flags) const {
  const int number = free_descriptor();
  if (description->id == FileId()) description->id.number = ++kernel.anonymous_files_made;
  description->flags |= flags & O_NONBLOCK;
  process.descriptors.put(number, {std::move(description), (flags & O_CLOEXEC) != 0});
  return number;
}

void Call::raise(int signal) const {
  if (thread.id < 0) return;  // an IoWorker
  send_signal(kernel, process, signal_from(process, signal, SI_USER), &thread);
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
  const auto tries = [&](const KnownRuntime& runtime) { return runtime.tries_routinely(name); };
  const bool is_routine = may_be_routine(name) && uses_runtime(thread.tracee.id(), tries);
  kernel.port->report(is_routine ? Limitation::kRoutineCall : Limitation::kUnsupportedCall, name);
  return -error;
}

void Call::refuse(std::string_view variant, int error) const {
  unsupported(variant, error);
  throw CallError{error};
}

void Call::log_output(Description& target, std::string_view bytes, uint64_t offset) const {
  if (kernel.options.log == nullptr) return;
  const uint64_t hash = quick_hash(bytes);
  if (thread.logged) thread.logged->sent = mix(thread.logged->sent, hash);
  if (std::optional<OutputLog::Output> output = output_to(*this, target, offset)) {
    output->hash ^= hash;
    kernel.options.log->output().add(*std::move(output), bytes);
  }
}

void Call::log_mapping(const Location& file) const {
  // Memory without a name, from memfd_create(2), is no file.
  if (kernel.options.log == nullptr || file.inode == nullptr || file.inode->memory >= 0 ||
      !S_ISREG(file.mode))
    return;
  kernel.options.log->output().watch_mapping(output_to_file(kernel, file, 0), file.host_path());
}

void Call::log_file(const std::string& path, uint64_t hash) const {
  if (!thread.logged) return;
  thread.logged->path = kernel.options.log->intern(path);
  thread.logged->received = hash;
}

}  // namespace seedbed::guest
