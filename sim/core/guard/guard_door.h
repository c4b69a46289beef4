// What makes a function of the C library a guarded one. Private to guard*.cc.
//
//   SEEDBED_DOOR int rand() noexcept { GUARDED(rand, kRandom, refused_number()); }
//
// Each asks one question, `is a run on?`, and passes the call on if not. They are weak: where the
// C++ library is linked statically, its own stand in for ours.
#pragma once

#include <dlfcn.h>

#include <cstring>

#include "sim/core/arena/arena.h"
#include "sim/core/arena/arena_state.h"
#include "sim/core/check.h"
#include "sim/core/guard.h"
#include "sim/core/guard/guard_refuse.h"

namespace seedbed {

// What to use instead.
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

// The definition of `name` that the guard's own hides, or null.
#if defined(__GLIBC__) && __GLIBC__ == 2 && __GLIBC_MINOR__ < 36
#define SEEDBED_OLD_GLIBC 1
void* next_definition(const char* name);
#else
[[gnu::always_inline]] inline void* next_definition(const char* name) {
  return dlsym(RTLD_NEXT, name);
}
#endif

// The linker may remember something, which must not be in a run's memory.
inline void* next_outside(const char* name) {
  const RunArena::Outside outside;
  return next_definition(name);
}

// The C library's own, found at the first call: the next after ours in the order of the linker. A
// sanitizer may ask before anything of ours is set up: outside of runs nothing of ours is called.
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
    if (seedbed::in_a_run()) [[unlikely]] {                                  \
      seedbed::refuse(#name, seedbed::instead, __builtin_return_address(0)); \
      return refused;                                                        \
    }                                                                        \
    return SEEDBED_REAL(name, __VA_ARGS__);                                  \
  } while (false)
#define SEEDBED_DOOR [[gnu::weak, gnu::noinline, gnu::visibility("default")]]
