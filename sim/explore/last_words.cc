// All state is static, because a signal handler may run on any stack at any time.
#include "sim/explore/last_words.h"

#include <fmt/compile.h>
#include <sys/time.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>

#include "sim/core/arena/arena.h"
#include "sim/core/guard.h"
#include "sim/core/host/out_of_memory.h"
#include "sim/core/last_check.h"
#include "sim/core/sanitizers.h"
#include "sim/core/scheduler.h"
#include "sim/core/stack_pool.h"

namespace seedbed {
namespace {

// Identifies the running task's turn. Message handlers have no task; any new event ends their turn.
struct Turn {
  const Task* task = nullptr;
  Time since{};
  uint64_t events = 0;
  bool operator==(const Turn&) const = default;
};

constinit std::array<char, 600> words{};
constinit std::array<char, 64 << 10> handler_stack{};
constinit Turn last_turn{};
constinit int seconds_of_turn = 0;
constinit int patience_seconds = 0;
constinit const Scheduler* stuck_run = nullptr;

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
  if (signal != SIGXCPU && has_run_out_of_memory()) _exit(kOutOfMemoryStatus);
  if (!text.empty() && last_check == nullptr) {  // a failed CHECK prints its own message
    [[maybe_unused]] ssize_t ignored = write(STDERR_FILENO, text.data(), text.size());
    ignored = write(STDERR_FILENO, "\n", 1);
  }
  raise(signal);  // SA_RESETHAND: this time it is fatal
}

void look_at_turn(int) {
  const Scheduler* run = guard_state::run;
  Turn turn;
  if (run != nullptr) turn = {.task = run->current(), .since = run->now()};
  if (run != nullptr && turn.task == nullptr) turn.events = run->stream().count();
  const bool same = run != nullptr && turn == last_turn;
  last_turn = turn;
  seconds_of_turn = same ? seconds_of_turn + 1 : 0;
  if (seconds_of_turn < patience_seconds) return;
  stuck_run = run;
  const RunArena::Outside outside;  // or the guard would refuse to raise it
  raise(SIGXCPU);
}

void set_timer(int seconds) {
  const itimerval timer{.it_interval = {.tv_sec = seconds}, .it_value = {.tv_sec = seconds}};
  setitimer(ITIMER_PROF, &timer, nullptr);
}

}  // namespace

std::string_view last_words(int signal, const siginfo_t& info) {
  const Scheduler* run = signal == SIGXCPU ? stuck_run : guard_state::run;
  if (last_check != nullptr) return say(FMT_COMPILE("{}"), sentence_of(last_check));
  if (run == nullptr) return {};
  if (run->end() == RunEnd::kRefused) return run->end_message();
  const std::string_view task = run->current() == nullptr ? "handler" : run->current()->name();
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
  if (touched)
    return say(FMT_COMPILE("the task {} used memory that is not there, at {}"), task, info.si_addr);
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
  seconds_of_turn = 0;
  patience_seconds = static_cast<int>(patience.count()) * (sanitizers::kAddress ? 6 : 1);
  struct sigaction action {};
  action.sa_handler = look_at_turn;
  action.sa_flags = SA_ONSTACK | SA_RESTART;
  sigaction(SIGPROF, &action, nullptr);
  set_timer(1);
}

TurnWatch::~TurnWatch() {
  set_timer(0);
  signal(SIGPROF, SIG_DFL);
}

}  // namespace seedbed
