// Invariants:
// 1. `armed` points to the innermost trap whose body is running, and its handlers are installed.
// 2. Between a signal and the landing nothing allocates, because the heap may be half changed.
#include "sim/core/crash/crash_trap.h"

#include <cxxabi.h>
#include <fmt/format.h>

#include <array>
#include <csetjmp>
#include <cstring>
#include <utility>

#include "sim/core/arena/arena.h"
#include "sim/core/arena/arena_state.h"
#include "sim/core/call_stack.h"
#include "sim/core/crash/last_words.h"
#include "sim/core/fiber.h"
#include "sim/core/guard.h"
#include "sim/core/held_locks.h"
#include "sim/core/host/out_of_memory.h"
#include "sim/core/last_check.h"

namespace seedbed {

#if defined(__EMSCRIPTEN__) || defined(SEEDBED_ASAN)

std::optional<Crash> trap_crash(const std::function<void()>& body, TrapScope /*scope*/) {
  body();
  return std::nullopt;
}
bool is_within_trap() { return false; }
bool is_crash_trapped() { return false; }
void escape_to_trap(int /*signal*/, const siginfo_t& /*info*/, void* /*context*/) {}
void note_failed_assertion(const char* /*condition*/) {}

#else

namespace {

constexpr std::array kTrappedSignals{SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGTRAP};

// A fiber that ran out of stack has none left for the handler.
constinit std::array<char, 64 << 10> trap_stack{};
constinit const char* failed_assertion = nullptr;

class Trap;
constinit Trap* armed = nullptr;

void on_trapped_signal(int signal, siginfo_t* info, void* context);

// Installs the handlers for as long as it exists, and remembers the state that a jump must restore.
class Trap {
 public:
  explicit Trap(TrapScope scope) : scope_(scope), outer_(std::exchange(armed, this)) {
    std::memcpy(&exceptions_, abi::__cxa_get_globals(), sizeof(exceptions_));
    const RunArena::Outside unguarded;
    stack_t stack{};
    stack.ss_sp = trap_stack.data();
    stack.ss_size = trap_stack.size();
    sigaltstack(&stack, &earlier_stack_);
    struct sigaction action {};
    action.sa_sigaction = on_trapped_signal;
    action.sa_flags = SA_ONSTACK | SA_SIGINFO | SA_NODEFER;
    for (size_t i = 0; i < kTrappedSignals.size(); ++i)
      sigaction(kTrappedSignals[i], &action, &earlier_actions_[i]);
  }
  ~Trap() {
    const RunArena::Outside unguarded;
    restore_handlers();
    sigaltstack(&earlier_stack_, nullptr);
    armed = outer_;
  }
  Trap(const Trap&) = delete;
  Trap& operator=(const Trap&) = delete;

  sigjmp_buf& landing() { return landing_; }

  // Running out of memory says nothing about the code, and the earlier handlers report it.
  bool catches() const {
    if (signal_ != 0) return true;  // walking a damaged stack has crashed
    return (Guard::up() || scope_ == TrapScope::kAllCode) && !shortage_state::was_refused_memory;
  }

  void restore_handlers() const {
    for (size_t i = 0; i < kTrappedSignals.size(); ++i)
      sigaction(kTrappedSignals[i], &earlier_actions_[i], nullptr);
  }

  [[noreturn]] void escape(int signal, const siginfo_t& info, const ucontext_t& context) {
    if (signal_ == 0) {
      signal_ = signal;
      words_ = last_words(signal, info);
      guard_state::run = nullptr;
      sigprocmask(SIG_SETMASK, &context.uc_sigmask, nullptr);
      stack_.take_interrupted();
    }
    siglongjmp(landing_, 1);
  }

  Crash land() {
    guard_state::run = guarded_;
    arena_state::inside = was_inside_;
    Fiber::forget_running();
    std::memcpy(abi::__cxa_get_globals(), &exceptions_, sizeof(exceptions_));
    trap_stack.fill(0);  // its stale pointers would look like those of a global
    last_check = nullptr;
    unlock_mutexes_of_run();
    const char* const assertion = std::exchange(failed_assertion, nullptr);
    return {.end = signal_ == SIGXCPU ? RunEnd::kHung : RunEnd::kCrashed,
            .sentence = assertion == nullptr ? std::string(words_)
                                             : fmt::format("the assertion `{}` failed", assertion),
            .frames = stack_.frames()};
  }

 private:
  // The head of `__cxa_eh_globals`, as in sim/core/fiber.h.
  struct Exceptions {
    void* caught;
    unsigned int uncaught;
  };

  TrapScope scope_;
  Trap* outer_;
  Scheduler* guarded_ = guard_state::run;
  bool was_inside_ = arena_state::inside;
  Exceptions exceptions_{};
  stack_t earlier_stack_{};
  std::array<struct sigaction, kTrappedSignals.size()> earlier_actions_{};
  sigjmp_buf landing_{};
  int signal_ = 0;
  std::string_view words_;
  CallStack stack_;
};

void on_trapped_signal(int signal, siginfo_t* info, void* context) {
  escape_to_trap(signal, *info, context);
  Scheduler* const run = std::exchange(guard_state::run, nullptr);
  armed->restore_handlers();
  // A faulting instruction runs again, and then reaches the earlier handler. Any other signal is
  // raised again, and stays blocked until this handler returns.
  if (info->si_code <= 0 || signal == SIGTRAP) {
    sigset_t blocked;
    sigemptyset(&blocked);
    sigaddset(&blocked, signal);
    sigprocmask(SIG_BLOCK, &blocked, nullptr);
    raise(signal);
  }
  guard_state::run = run;
}

}  // namespace

std::optional<Crash> trap_crash(const std::function<void()>& body, TrapScope scope) {
  Trap trap(scope);
  if (sigsetjmp(trap.landing(), 0) != 0) return armed->land();  // NOLINT(cert-err52-cpp)
  body();
  return std::nullopt;
}

bool is_within_trap() { return armed != nullptr; }

bool is_crash_trapped() { return armed != nullptr && armed->catches(); }

void escape_to_trap(int signal, const siginfo_t& info, void* context) {
  if (is_crash_trapped()) armed->escape(signal, info, *static_cast<ucontext_t*>(context));
}

void note_failed_assertion(const char* condition) { failed_assertion = condition; }

#endif

}  // namespace seedbed
