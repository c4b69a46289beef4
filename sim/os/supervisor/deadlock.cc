#include "sim/os/supervisor/deadlock.h"

#include <fmt/format.h>
#include <linux/futex.h>

#include <algorithm>
#include <cstring>
#include <map>
#include <vector>

#include "sim/core/join.h"
#include "sim/os/supervisor/code/call_stack.h"
#include "sim/os/supervisor/frames/python_frames.h"
#include "sim/os/supervisor/kernel.h"
#include "sim/os/supervisor/net/stack.h"

namespace seedbed::guest {
namespace {

constexpr size_t kMaxDumpedThreads = 64;
constexpr size_t kMaxDumpedFrames = 24;

// glibc's pthread_mutex_t on 64-bit machines. The ids in it are those that the program sees.
struct GlibcMutex {
  static constexpr uint32_t kContended = 2;  // of `lock`
  static constexpr uint32_t kRobust = 16;    // of `kind`
  // The type, robustness, sharing between processes, and two flags for lock elision.
  static constexpr uint32_t kKnownKinds = 3 | kRobust | 128 | 256 | 512;

  uint32_t lock;
  uint32_t recursions;
  int32_t owner;
  uint32_t users;
  uint32_t kind;
  uint32_t spins;
  Address robust_list[2];
};

bool waits_for_futex(const Thread& thread) {
  return thread.state == Thread::State::kWaiting && thread.futex.has_value();
}

// The id of the thread that holds the mutex for which `waiter` waits; 0 if its futex is no mutex.
int owner_of_awaited_mutex(const Thread& waiter) {
  const Arguments arguments = waiter.tracee.registers().call().arguments;
  const auto expected = static_cast<uint32_t>(arguments[2]);
  if (expected != GlibcMutex::kContended && (expected & FUTEX_WAITERS) == 0) return 0;
  GlibcMutex mutex{};
  const std::string bytes = waiter.tracee.read_available(waiter.futex->address, sizeof(mutex));
  if (bytes.size() != sizeof(mutex)) return 0;
  std::memcpy(&mutex, bytes.data(), sizeof(mutex));
  if (mutex.lock != expected || mutex.owner <= 0 || mutex.users == 0 || mutex.users > kMaxThreads ||
      (mutex.kind & ~GlibcMutex::kKnownKinds) != 0)
    return 0;
  if ((mutex.kind & GlibcMutex::kRobust) != 0)
    return static_cast<int>(mutex.lock & FUTEX_TID_MASK) == mutex.owner ? mutex.owner : 0;
  // Condition variables, and the locks of Rust, wait with FUTEX_WAIT_BITSET.
  const bool waits_like_mutex =
      (arguments[1] & FUTEX_CMD_MASK) == FUTEX_WAIT || waiter.wait.deadline.has_value();
  const bool is_plain = mutex.robust_list[0] == 0 && mutex.robust_list[1] == 0;
  return waits_like_mutex && is_plain && mutex.lock == GlibcMutex::kContended ? mutex.owner : 0;
}

// The thread whose end wakes `waiter`; may be null.
const Thread* joined_thread(const Kernel& kernel, const Thread& waiter) {
  // In musl, all threads clear the same word.
  if (waiter.futex->is_private || waiter.clear_on_exit == waiter.futex->address) return nullptr;
  for (const auto& other : kernel.threads) {
    if (&other->process == &waiter.process && other->clear_on_exit == waiter.futex->address &&
        other->state != Thread::State::kFinished)
      return other.get();
  }
  return nullptr;
}

// The thread of the same process that alone can end the wait of `waiter`; may be null.
const Thread* blocking_thread(const Kernel& kernel, const Thread& waiter) {
  if (!waits_for_futex(waiter) || waiter.wait.deadline) return nullptr;
  if (const Thread* joined = joined_thread(kernel, waiter)) return joined;
  const int id = owner_of_awaited_mutex(waiter);
  const Thread* owner = id == 0 ? nullptr : kernel.find_thread(id);
  // A program that uses a mutex as a semaphore locks it twice, and another thread unlocks it.
  return owner != nullptr && owner != &waiter && &owner->process == &waiter.process ? owner
                                                                                    : nullptr;
}

std::string title_in_dump(const Thread& thread) {
  return fmt::format("thread {} ({})", thread.lineage, thread.name);
}

std::string awaited_futex(const Kernel& kernel, const Thread& waiter) {
  if (const Thread* joined = joined_thread(kernel, waiter))
    return "the end of " + title_in_dump(*joined);
  const int id = owner_of_awaited_mutex(waiter);
  const bool is_main = id == kInitProcess && kernel.has_own_init();
  if (!is_main && (id < kernel.options.first_process_id || id >= kernel.next_id))
    return fmt::format("the futex {:#x}", waiter.futex->address);
  const Thread* owner = kernel.find_thread(id);
  return fmt::format("the mutex {:#x}, held by {}", waiter.futex->address,
                     owner == nullptr   ? "a thread that has ended"
                     : owner == &waiter ? "itself"
                                        : title_in_dump(*owner));
}

std::string awaited_descriptor(const Thread& waiter, int number) {
  const Descriptor* descriptor = waiter.process.descriptors.find(number);
  if (descriptor == nullptr) return fmt::format("the closed descriptor {}", number);
  const Description& file = *descriptor->description;
  if (file.location() != nullptr) return file.location()->path;
  return fmt::format("{}descriptor {}",
                     file.type() == S_IFIFO    ? "the pipe at "
                     : file.type() == S_IFSOCK ? "the socket at "
                                               : "",
                     number);
}

bool is_call_of(const Thread& thread, std::initializer_list<std::string_view> prefixes) {
  const std::string_view name = arch::call_name(thread.tracee.registers().call().number);
  return std::ranges::any_of(prefixes, [&](auto prefix) { return name.starts_with(prefix); });
}

// A verb phrase.
std::string activity_of(const Kernel& kernel, const Thread& thread) {
  if (thread.process.is_stopped) return "is stopped by a signal";
  if (thread.held_until) return "is stalled, or yields in a spin loop";
  if (thread.state == Thread::State::kParked) return "spins until another thread changes memory";
  if (thread.state != Thread::State::kWaiting) return "is running";
  const char* const verb = thread.wait.deadline ? "waits with a timeout" : "waits";
  if (thread.futex) return fmt::format("{} for {}", verb, awaited_futex(kernel, thread));
  const SystemCall call = thread.tracee.registers().call();
  const int descriptor = static_cast<int>(call.arguments[0]);
  std::string object;
  if (is_call_of(thread, {"nanosleep", "clock_nanosleep"})) return "sleeps";
  if (is_call_of(thread, {"wait", "vfork", "clone"})) {
    object = " for a child process";
  } else if (is_call_of(thread, {"flock", "fcntl"})) {
    object = " for a lock on " + awaited_descriptor(thread, descriptor);
  } else if (is_call_of(thread, {"read", "write", "recv", "send", "accept", "connect"})) {
    object = " for " + awaited_descriptor(thread, descriptor);
  } else if (is_call_of(thread, {"pause", "rt_sig"})) {
    object = " for a signal";
  }
  return fmt::format("{} in {}(){}", verb, arch::call_name(call.number), object);
}

// Describes `threads` first, and then all others.
std::string dump_beginning_with(const Kernel& kernel, std::vector<const Thread*> threads) {
  for (const auto& thread : kernel.threads) {
    if (thread->state != Thread::State::kFinished && std::ranges::count(threads, &*thread) == 0)
      threads.push_back(thread.get());
  }
  std::string text;
  for (size_t i = 0; i < threads.size(); ++i) {
    if (i == kMaxDumpedThreads) return fmt::format("{}and {} more\n", text, threads.size() - i);
    text += fmt::format("{} {}\n", title_in_dump(*threads[i]), activity_of(kernel, *threads[i]));
    const Tracee& tracee = threads[i]->tracee;
    const std::vector<Frame> native = call_stack_of(tracee, kMaxDumpedFrames);
    if (const std::string unread = unreadable_python(tracee, native); !unread.empty()) {
      text += fmt::format("  (Seedbed cannot read the frames of {})\n", unread);
    } else {
      for (const ScriptFrame& frame : python_frames_of(tracee, native, kMaxDumpedFrames))
        text += fmt::format("  {}\n", frame.text());
    }
    for (const Frame& frame : native)
      text += fmt::format("  {}\n", source_place_of(frame, kernel.known_path(frame.path)).text());
  }
  return text;
}

}  // namespace

void check_lock_cycles(const Kernel& kernel) {
  std::map<int, int> reached_from;  // by a thread's id: the thread at which its chain began
  for (const auto& first : kernel.threads) {
    const Thread* thread = blocking_thread(kernel, *first);
    while (thread != nullptr && reached_from.try_emplace(thread->id, first->id).second)
      thread = blocking_thread(kernel, *thread);
    if (thread == nullptr || reached_from[thread->id] != first->id) continue;
    std::vector<const Thread*> cycle;
    std::vector<std::string> waits;
    do {
      cycle.push_back(thread);
      waits.push_back(title_in_dump(*thread) + " " + activity_of(kernel, *thread));
      thread = blocking_thread(kernel, *thread);
    } while (thread != nullptr && thread != cycle.front());
    throw Deadlock(join_with(waits, "; "), dump_beginning_with(kernel, cycle));
  }
}

bool may_be_woken(const Kernel& kernel) {
  const auto waits_for_disk = [](const auto& thread) {
    return thread->state == Thread::State::kWaiting &&
           thread->wait.on_signal == Wait::OnSignal::kGoOn &&
           !is_call_of(*thread, {"vfork", "clone"});
  };
  const auto& network = kernel.options.network;
  return (network != nullptr && network->next_deadline()) || !kernel.io_workers.empty() ||
         std::ranges::any_of(kernel.threads, waits_for_disk);
}

std::string describe_threads(const Kernel& kernel) { return dump_beginning_with(kernel, {}); }

}  // namespace seedbed::guest
