// Guards for functions that never return, and for the variadic exec functions. Unguarded, each
// would end the program in the middle of a run without reporting a failure.
//
// A caller of exit() expects neither a return nor an exception. The guard therefore aborts, and the
// crash handler reports the reason from Scheduler::end_message().
#include <unistd.h>

#include <cstdarg>
#include <cstdlib>
#include <vector>

#include "sim/core/crash/crash_trap.h"
#include "sim/core/guard/guard_door.h"

#if defined(__GLIBC__) && !defined(SEEDBED_NO_GUARD)

namespace seedbed {

bool guard_exits_linked() { return true; }

namespace {

// The arguments that follow `first`, up to the null.
std::vector<char*> listed(const char* first, va_list& rest) {
  std::vector<char*> arguments;
  for (const char* next = first; next != nullptr; next = va_arg(rest, const char*)) {
    arguments.push_back(const_cast<char*>(next));
  }
  arguments.push_back(nullptr);
  return arguments;
}

}  // namespace
}  // namespace seedbed

#define EXIT(name)                                                             \
  [[noreturn]] SEEDBED_DOOR void guarded_##name(long) __asm__(#name);          \
  void guarded_##name(long status) {                                           \
    static constinit decltype(&guarded_##name) known = nullptr;                \
    if (seedbed::in_a_run()) [[unlikely]] {                                    \
      seedbed::refuse(#name, seedbed::kFailStop, __builtin_return_address(0)); \
      std::abort();                                                            \
    }                                                                          \
    seedbed::real(#name, known)(status);                                       \
    __builtin_unreachable();                                                   \
  }

extern "C" {

EXIT(exit)
EXIT(_exit)
EXIT(_Exit)
EXIT(quick_exit)
EXIT(pthread_exit)
EXIT(thrd_exit)

// What assert() calls. The report of a trapped crash quotes the condition, so nothing is printed.
[[noreturn]] SEEDBED_DOOR void guarded_assert_fail(const char*, const char*, unsigned,
                                                   const char*) __asm__("__assert_fail");
void guarded_assert_fail(const char* condition, const char* file, unsigned line,
                         const char* function) {
  static constinit decltype(&guarded_assert_fail) known = nullptr;
  if (seedbed::is_crash_trapped()) {
    seedbed::note_failed_assertion(condition);
    std::abort();
  }
  seedbed::real("__assert_fail", known)(condition, file, line, function);
  __builtin_unreachable();
}

// The other exec functions are in guard_doors.cc.
#define EXECUTE(name)                                                     \
  if (seedbed::in_a_run()) [[unlikely]] {                                 \
    seedbed::refuse(#name, seedbed::kSpawn, __builtin_return_address(0)); \
    return -1;                                                            \
  }                                                                       \
  va_list rest;                                                           \
  va_start(rest, first);                                                  \
  std::vector<char*> arguments = seedbed::listed(first, rest)

SEEDBED_DOOR int guarded_execl(const char* path, const char* first, ...) __asm__("execl");
int guarded_execl(const char* path, const char* first, ...) {
  EXECUTE(execl);
  va_end(rest);
  return execv(path, arguments.data());
}

SEEDBED_DOOR int guarded_execlp(const char* file, const char* first, ...) __asm__("execlp");
int guarded_execlp(const char* file, const char* first, ...) {
  EXECUTE(execlp);
  va_end(rest);
  return execvp(file, arguments.data());
}

SEEDBED_DOOR int guarded_execle(const char* path, const char* first, ...) __asm__("execle");
int guarded_execle(const char* path, const char* first, ...) {
  EXECUTE(execle);
  char* const* environment = va_arg(rest, char* const*);
  va_end(rest);
  return execve(path, arguments.data(), environment);
}

}  // extern "C"

#else

namespace seedbed {

bool guard_exits_linked() { return false; }

}  // namespace seedbed

#endif
