// All state is static, because a signal handler may run on any stack at any time.
#include "sim/core/crash/last_words.h"

#include <dlfcn.h>
#include <fmt/compile.h>
#include <sys/time.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdlib>

#include "sim/core/arena/arena.h"
#include "sim/core/call_stack.h"
#include "sim/core/crash/crash_trap.h"
#include "sim/core/guard.h"
#include "sim/core/hash.h"
#include "sim/core/host/out_of_memory.h"
#include "sim/core/last_check.h"
#include "sim/core/sanitizers.h"
#include "sim/core/scheduler.h"
#include "sim/core/stack_pool.h"

namespace seedbed {
namespace {

// Identifies the running task's turn. Message handlers have no task; any new event ends their turn.
struct Turn {
  uintptr_t task = 0;  // inverted, so that it is no pointer into the arena
  Time since{};
  uint64_t events = 0;
  bool operator==(const Turn&) const = default;
};

constinit std::array<char, 600> words{};
constinit std::array<char, 64 << 10> handler_stack{};
constinit Turn last_turn{};
constinit Duration time_of_turn{};
constinit Duration patience_with_turn{};
constinit uint64_t events_before_turn = 0;
constinit Duration tick{};
constinit uint64_t looping_task = 0;  // the hash of the name of the last task that was stopped
constinit const Scheduler* stuck_run = nullptr;

// Once a task has used up the whole patience, shrinking would wait as long in each of its runs. So
// a task of that name is then stopped sooner. A new process is fully patient again.
constexpr Duration kPatienceWithLoopingTask = 250ms;
constexpr Duration kShortTick = 50ms;
// A loop that sends would fill the memory before it has used up its time.
constexpr uint64_t kMaxEventsOfTurn = 1'000'000;

constexpr int kFatal[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGXCPU};

// `format` comes from FMT_COMPILE.
template <class Format, class... Arguments>
std::string_view say(const Format& format, Arguments&&... arguments) {
  const auto end = fmt::format_to_n(words.data(), words.size() - 1, format,
                                    std::forward<Arguments>(arguments)...);
  return {words.data(), std::min(end.size, words.size() - 1)};
}

// Whether `address` is in the region of fiber stacks, which holds only stacks and guard pages. A
// large local variable may reach far below the region.
bool is_in_stacks(const void* address) {
  constexpr size_t kBelow = size_t{1} << 30;
  const StackPoolOptions options;
  const auto place = reinterpret_cast<uintptr_t>(address);
  return place >= options.base - kBelow &&
         place < options.base + 4 * options.limit * options.usable_bytes;
}

// Extracts the message of a condition that ends in `&& "a sentence"`; else returns the condition.
std::string_view sentence_of(std::string_view condition) {
  const size_t begin = condition.find('"');
  const size_t end = condition.rfind('"');
  return begin == end ? condition : condition.substr(begin + 1, end - begin - 1);
}

void leave(int signal, siginfo_t* info, void*) {
  const std::string_view text = last_words(signal, *info);
  const RunArena::Outside outside;  // also disables the guard
  if (is_limit_of_processor_time(signal, *info)) _exit(kOutOfTimeStatus);
  if (signal != SIGXCPU && has_run_out_of_memory()) _exit(kOutOfMemoryStatus);
  if (!text.empty() && last_check == nullptr) {  // a failed CHECK prints its own message
    [[maybe_unused]] ssize_t ignored = write(STDERR_FILENO, text.data(), text.size());
    ignored = write(STDERR_FILENO, "\n", 1);
  }
  raise(signal);  // SA_RESETHAND: this time it is fatal
}

std::string_view name_of_task(const Scheduler& run) {
  return run.current() == nullptr ? "handler" : run.current()->name();
}

void set_timer(Duration period) {
  tick = period;
  const timeval time{.tv_sec = static_cast<time_t>(period / 1s),
                     .tv_usec = static_cast<suseconds_t>(period % 1s / 1us)};
  const itimerval timer{.it_interval = time, .it_value = time};
  setitimer(ITIMER_PROF, &timer, nullptr);
}

// A jump out of malloc() would leave the heap half changed.
bool is_in_c_library() {
  const RunArena::Outside unguarded;
  CallStack stack;
  stack.take_interrupted();
  Dl_info running{};
  Dl_info library{};
  return dladdr(stack.innermost(), &running) != 0 &&
         dladdr(reinterpret_cast<const void*>(&std::abort), &library) != 0 &&
         running.dli_fbase == library.dli_fbase;
}

void look_at_turn(int, siginfo_t* info, void* context) {
  const Scheduler* run = guard_state::run;
  if (run == nullptr && is_within_trap()) return;  // a watcher is looking at an event of the turn
  Turn turn;
  if (run != nullptr) {
    turn = {.task = ~reinterpret_cast<uintptr_t>(run->current()),
            .since = run->now(),
            .events = run->current() == nullptr ? run->stream().count() : 0};
  }
  const bool same = run != nullptr && turn == last_turn;
  last_turn = turn;
  time_of_turn = same ? time_of_turn + tick : Duration::zero();
  if (!same && run != nullptr) events_before_turn = run->stream().count();
  if (!same) return;
  const uint64_t task = hash_bytes(name_of_task(*run));
  const Duration patience = task == looping_task ? kPatienceWithLoopingTask : patience_with_turn;
  if (time_of_turn < patience && run->stream().count() - events_before_turn < kMaxEventsOfTurn)
    return;
  if (is_crash_trapped()) {
    {
      const RunArena::Outside unguarded;
      set_timer(kShortTick);
    }
    if (time_of_turn < 2 * patience_with_turn && is_in_c_library()) return;
    looping_task = task;
    last_turn = {};
    escape_to_trap(SIGXCPU, *info, context);
  }
  stuck_run = run;
  const RunArena::Outside outside;  // or the guard would refuse to raise it
  raise(SIGXCPU);
}

}  // namespace

std::string_view last_words(int signal, const siginfo_t& info) {
  const Scheduler* run = stuck_run != nullptr ? stuck_run : guard_state::run;
  if (last_check != nullptr) {
    const std::string_view sentence = sentence_of(last_check);
    return sentence == last_check ? say(FMT_COMPILE("CHECK({}) failed"), sentence)
                                  : say(FMT_COMPILE("{}"), sentence);
  }
  if (run == nullptr) return is_crash_trapped() ? "it raised a fatal signal" : "";
  if (run->end() == RunEnd::kRefused) return run->end_message();
  const std::string_view task = name_of_task(*run);
  if (signal == SIGXCPU) {
    return say(
        FMT_COMPILE("the task {} computes and computes: a loop must wait now and then, or end"),
        task);
  }
  const bool touched = signal == SIGSEGV || signal == SIGBUS;
  if (touched && is_in_stacks(info.si_addr)) {
    return say(
        FMT_COMPILE(
            "the task {} overflowed its stack of {} KiB: keep large variables on the heap, and "
            "recursion short"),
        task, kDefaultStackBytes >> 10);
  }
  // Only an address near null is the same in every process.
  constexpr uintptr_t kLowestMapping = 64 << 10;
  const bool has_address = info.si_code == SEGV_MAPERR;
  if (touched && has_address && reinterpret_cast<uintptr_t>(info.si_addr) < kLowestMapping)
    return say(FMT_COMPILE("the task {} used memory that is not there, at {}"), task, info.si_addr);
  if (touched) return say(FMT_COMPILE("the task {} used memory that is not there"), task);
  if (signal == SIGILL || signal == SIGTRAP)
    return say(FMT_COMPILE("the task {} reached a trap or an illegal instruction"), task);
  if (signal == SIGFPE) return say(FMT_COMPILE("the task {} divided by zero"), task);
  return say(FMT_COMPILE("the task {} ended the program"), task);
}

void leave_last_words() {
  stack_t stack{};
  stack.ss_sp = handler_stack.data();
  stack.ss_size = handler_stack.size();
  if (!sanitizers::kAddress) sigaltstack(&stack, nullptr);
  struct sigaction action {};
  action.sa_sigaction = leave;
  action.sa_flags = SA_ONSTACK | SA_SIGINFO | SA_RESETHAND | SA_NODEFER;
  for (const int signal : kFatal) {
    if (!sanitizers::kAddress || signal == SIGXCPU) sigaction(signal, &action, nullptr);
  }
}

TurnWatch::TurnWatch(std::chrono::seconds patience) {
  last_turn = {};
  time_of_turn = {};
  patience_with_turn = patience * (sanitizers::kAddress ? 6 : 1);
  struct sigaction action {};
  action.sa_sigaction = look_at_turn;
  action.sa_flags = SA_ONSTACK | SA_RESTART | SA_SIGINFO;
  sigaction(SIGPROF, &action, nullptr);
  set_timer(looping_task == 0 ? 1s : kShortTick);
}

TurnWatch::~TurnWatch() {
  set_timer(Duration::zero());
  signal(SIGPROF, SIG_DFL);
}

}  // namespace seedbed
