// Macros and helpers that interpose the guard on C library functions. Private to guard*.cc.
//
//   SEEDBED_DOOR int rand() noexcept { GUARDED(rand, kRandom, refused_number()); }
//
// Outside a run, each wrapper forwards the call. Wrappers are weak symbols, so the definitions of a
// statically linked C++ library take precedence.
#pragma once

#include <dlfcn.h>

#include <cstring>
#include <string_view>

#include "sim/core/arena/arena.h"
#include "sim/core/arena/arena_state.h"
#include "sim/core/check.h"
#include "sim/core/guard.h"
#include "sim/core/guard/guard_caller.h"
#include "sim/core/guard/guard_refuse.h"

namespace seedbed {

// The replacements that the guard's messages recommend.
inline constexpr const char* kClock = "Env::now()";
inline constexpr const char* kUtc = "gmtime_r() and timegm(), which know no time zone";
inline constexpr const char* kSleep = "Env::sleep()";
inline constexpr const char* kRandom = "Env::random()";
inline constexpr const char* kOption = "an option of the scenario";
inline constexpr const char* kSpawn = "Env::spawn()";
inline constexpr const char* kWait = "a WaitList, Signal or Future of sim/core/wait.h";
inline constexpr const char* kDisk = "Env's disk";
inline constexpr const char* kNetwork = "Env::send() or Env::call()";
inline constexpr const char* kSelf = "Env::self()";
inline constexpr const char* kFailStop = "Env::fail_stop()";
inline constexpr const char* kOperate = "Process::operate()";

inline bool in_a_run() { return guard_state::run != nullptr; }

// A logging library may read the clock and write its files, because nothing of that comes back to
// the protocol. It may not start a thread or wait for one.
[[gnu::noinline]] inline bool is_refused(std::string_view function) {
  return function.starts_with("pthread_") || !is_called_by_logging_library();
}

// The definition of `name` that the guard's own hides, or null.
#if defined(__GLIBC__) && __GLIBC__ == 2 && __GLIBC_MINOR__ < 36
#define SEEDBED_OLD_GLIBC 1
void* next_definition(const char* name);
#else
[[gnu::always_inline]] inline void* next_definition(const char* name) {
  return dlsym(RTLD_NEXT, name);
}
#endif

// The dynamic linker may keep allocations, which must not come from the run's arena.
inline void* next_outside(const char* name) {
  const RunArena::Outside outside;
  return next_definition(name);
}

// Returns the C library's definition of `name`, looked up on the first call. A sanitizer may call
// this before Seedbed is initialised, so outside a run it uses no other Seedbed code.
template <class Function>
Function* real(const char* name, Function*& known) {
  if (known == nullptr) [[unlikely]] {
    void* found = arena_state::inside ? next_outside(name) : next_definition(name);
    SEEDBED_CHECK(found != nullptr && "the guard needs a C library that is linked dynamically");
    std::memcpy(&known, &found, sizeof known);
  }
  return known;
}

}  // namespace seedbed

// GUARDED(NAME, INSTEAD, REFUSED, ARGUMENTS...): REFUSED is what a refused call returns.
#define SEEDBED_REAL(name, ...)                         \
  ([&] {                                                \
    static constinit decltype(&::name) known = nullptr; \
    return seedbed::real(#name, known)(__VA_ARGS__);    \
  }())
#define GUARDED(name, instead, refused, ...)                                 \
  do {                                                                       \
    if (seedbed::in_a_run() && seedbed::is_refused(#name)) [[unlikely]] {    \
      seedbed::refuse(#name, seedbed::instead, __builtin_return_address(0)); \
      return refused;                                                        \
    }                                                                        \
    return SEEDBED_REAL(name, __VA_ARGS__);                                  \
  } while (false)
#define SEEDBED_DOOR [[gnu::weak, gnu::noinline, gnu::visibility("default")]]
