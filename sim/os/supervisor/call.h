// Call: a system call that a thread is making, as its handler sees it. It is cheap to copy, and
// stays valid while the thread waits in the call.
//
//   Outcome sys_pause(const Call& call) { return call.wait({}); }
//
// A handler returns the result, or calls wait() or pass_to_kernel() and returns what they return.
// It may also throw CallError.
#pragma once

#include <cstddef>
#include <cstdint>
#include <ctime>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "sim/os/supervisor/kernel.h"

namespace seedbed::guest {

class Call {
 public:
  Call(Kernel& owner, Thread& caller, const SystemCall& made)
      : kernel(owner), thread(caller), process(caller.process), raw(made) {}

  uint64_t operator[](size_t argument) const { return raw.arguments[argument]; }
  // An argument that C declares as an int.
  int integer(size_t argument) const { return static_cast<int>(raw.arguments[argument]); }
  // An argument of flags. Any that is not `known` is reported, and makes the call fail with
  // `error`.
  int flags(size_t argument, uint32_t known, int error = EINVAL) const;
  // The same where Linux ignores unknown flags: they are reported, and the call goes on.
  int lenient_flags(size_t argument, uint32_t known) const;
  // The same call with other arguments, for a handler that is a special case of another.
  template <class... Values>
  Call with(Values... values) const {
    Call changed = *this;
    changed.raw.arguments = {static_cast<uint64_t>(values)...};
    return changed;
  }

  // Runs the handler from its start, with the arguments that the thread has passed.
  Outcome dispatch() const;

  // Another system call with the arguments of this one.
  SystemCall as(int64_t number) const { return {number, raw.arguments}; }

  // --- The caller's memory. A bad address makes the call fail with EFAULT. ---

  template <class T>
  T read(Address address) const {
    static_assert(std::is_trivially_copyable_v<T>);
    T value{};
    thread.tracee.read(address, &value, sizeof(value));
    return value;
  }
  template <class T>
  std::vector<T> read_array(Address address, size_t count) const {
    std::vector<T> values(count);
    thread.tracee.read(address, values.data(), count * sizeof(T));
    return values;
  }
  // Does nothing if `address` is null.
  template <class T>
  void write(Address address, const T& value) const {
    static_assert(std::is_trivially_copyable_v<T>);
    if (address != 0) write_bytes(address, {reinterpret_cast<const char*>(&value), sizeof(value)});
  }
  template <class T>
  void write_array(Address address, const std::vector<T>& values) const {
    write_bytes(address, {reinterpret_cast<const char*>(values.data()), values.size() * sizeof(T)});
  }
  void write_bytes(Address address, std::string_view bytes) const {
    thread.tracee.write(address, bytes);
  }
  // A string that ends with a zero, of at most PATH_MAX bytes.
  std::string read_string(Address address) const;
  // A timespec. Fails with EINVAL if it is negative or not normalized.
  Duration read_duration(Address address) const;
  // The time at which the timespec at `address` has passed; nothing if the address is null.
  std::optional<Deadline> read_timeout(Address address) const;
  // The same for an argument in milliseconds; nothing if it is negative.
  std::optional<Deadline> timeout_in_ms(size_t argument) const;

  // --- The caller's descriptors ---

  // Fails with EBADF unless `descriptor` is open, and without O_PATH.
  const std::shared_ptr<Description>& description(int descriptor) const;
  // The same for calls that accept O_PATH.
  Descriptor& descriptor(int number) const;
  // The number that the next descriptor would get. Fails with EMFILE.
  int free_descriptor(int minimum = 0) const;
  // Opens a descriptor for `description`. `flags` may have O_CLOEXEC and O_NONBLOCK.
  int64_t install(std::shared_ptr<Description> description, int flags) const;

  FileTree& files() const { return *kernel.options.files; }
  // Sends the caller a signal that its call causes, such as SIGPIPE.
  void raise(int signal) const;

  // --- Ways to finish ---

  // Blocks the thread, unless the attempt succeeds at once or the deadline has passed.
  Outcome wait(Wait wait) const;
  // Returns `result` of a call that only looked for something new. A thread that keeps doing so
  // sleeps for longer and longer, so that a polling loop lets virtual time pass.
  Outcome fruitless(int64_t result) const;
  // Lets the kernel execute the call as it is. Its result must be the same in every run.
  Outcome pass_to_kernel() const;
  // Lets the kernel execute the call as it is, and returns its result.
  int64_t execute() const { return thread.tracee.execute(raw); }
  // Reports that the supervisor lacks this call, or this `variant` of it. Returns `-error`.
  int64_t unsupported(std::string_view variant = "", int error = ENOSYS) const;
  // The same, but throws CallError.
  [[noreturn]] void refuse(std::string_view variant, int error) const;

  // --- The log ---

  // Notes that the program gives `bytes` to `target`: a socket, a pipe, or a file at `offset`.
  void log_output(Description& target, std::string_view bytes, uint64_t offset = 0) const;
  // Notes that the program may change `file` through a mapping.
  void log_mapping(const Location& file) const;
  // Notes that the result depends on the host's file at `path`, whose state has this `hash`.
  void log_file(const std::string& path, uint64_t hash) const;

  Kernel& kernel;
  Thread& thread;
  Process& process;
  SystemCall raw;
  Outcome (*handler)(const Call& call) = nullptr;  // null: the supervisor lacks the call
};

timespec to_timespec(Duration duration);
// Times beyond a century are cut off, so that sums cannot overflow.
Duration duration_of(int64_t seconds, int64_t nanoseconds);
// The result of a call that the supervisor has made itself, with errno as the kernel returns it.
int64_t host_result(int64_t result);

}  // namespace seedbed::guest
