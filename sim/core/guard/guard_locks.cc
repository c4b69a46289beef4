// Guards for locks. A run may acquire a free lock, but must not wait for one: it has one thread, so
// the task that holds the lock cannot resume and the program would deadlock. Uncontended locking in
// libraries is unaffected.
#include <algorithm>
#include <array>
#include <bit>
#include <cerrno>

#include "sim/core/guard/guard_door.h"
#include "sim/core/held_locks.h"

#if defined(__GLIBC__) && !defined(SEEDBED_NO_GUARD)

namespace seedbed {

bool guard_locks_linked() { return true; }

namespace {

// The mutexes that the run holds, which are unlocked if it crashes. Those in the arena go with the
// run and are not listed. A mutex that finds the list full stays locked after a crash.
constinit std::array<long, 32> held_mutexes{};
constinit size_t held_count = 0;
constinit int once_depth = 0;

struct InOnceFunction {
  InOnceFunction() { ++once_depth; }
  ~InOnceFunction() { --once_depth; }
  InOnceFunction(const InOnceFunction&) = delete;
  InOnceFunction& operator=(const InOnceFunction&) = delete;
};

void note_lock(std::string_view function, long lock) {
  const bool is_in_arena = arena_state::contains(std::bit_cast<const void*>(lock));
  if (function.starts_with("pthread_mutex_") && held_count < held_mutexes.size() &&
      !(is_in_arena && arena_state::inside))
    held_mutexes[held_count++] = lock;
}

void note_unlock(long lock) {
  long* const end = held_mutexes.data() + held_count;
  if (long* const found = std::find(held_mutexes.data(), end, lock); found != end)
    *found = held_mutexes[--held_count];
}

}  // namespace
}  // namespace seedbed

using Word = long;

// `without_waiting` is the try-lock variant. As in guard_doors.cc, each argument is a machine word.
#define LOCK(name, without_waiting)                                                    \
  Word unguarded_##name(Word) __asm__(#without_waiting);                               \
  SEEDBED_DOOR Word guarded_##name(Word, Word, Word) __asm__(#name);                   \
  Word guarded_##name(Word lock, Word clock_or_time, Word time) {                      \
    static constinit decltype(&guarded_##name) known = nullptr;                        \
    if (!seedbed::in_a_run()) [[likely]]                                               \
      return seedbed::real(#name, known)(lock, clock_or_time, time);                   \
    if (static_cast<int>(unguarded_##name(lock)) == 0) {                               \
      seedbed::note_lock(#name, lock);                                                 \
      return 0;                                                                        \
    }                                                                                  \
    seedbed::refuse(#name ", and waited for what another task holds,", seedbed::kWait, \
                    __builtin_return_address(0));                                      \
    errno = EDEADLK;                                                                   \
    return EDEADLK;                                                                    \
  }

extern "C" {

LOCK(pthread_mutex_lock, pthread_mutex_trylock)
LOCK(pthread_mutex_timedlock, pthread_mutex_trylock)
LOCK(pthread_mutex_clocklock, pthread_mutex_trylock)
LOCK(pthread_rwlock_rdlock, pthread_rwlock_tryrdlock)
LOCK(pthread_rwlock_timedrdlock, pthread_rwlock_tryrdlock)
LOCK(pthread_rwlock_clockrdlock, pthread_rwlock_tryrdlock)
LOCK(pthread_rwlock_wrlock, pthread_rwlock_trywrlock)
LOCK(pthread_rwlock_timedwrlock, pthread_rwlock_trywrlock)
LOCK(pthread_rwlock_clockwrlock, pthread_rwlock_trywrlock)
LOCK(pthread_spin_lock, pthread_spin_trylock)
LOCK(mtx_lock, mtx_trylock)
LOCK(mtx_timedlock, mtx_trylock)
LOCK(sem_wait, sem_trywait)
LOCK(sem_timedwait, sem_trywait)
LOCK(sem_clockwait, sem_trywait)

SEEDBED_DOOR Word guarded_mutex_unlock(Word) __asm__("pthread_mutex_unlock");
Word guarded_mutex_unlock(Word lock) {
  static constinit decltype(&guarded_mutex_unlock) known = nullptr;
  if (seedbed::held_count > 0) seedbed::note_unlock(lock);
  return seedbed::real("pthread_mutex_unlock", known)(lock);
}

SEEDBED_DOOR Word guarded_once(Word, Word) __asm__("pthread_once");
Word guarded_once(Word flag, Word function) {
  static constinit decltype(&guarded_once) known = nullptr;
  if (!seedbed::in_a_run()) return seedbed::real("pthread_once", known)(flag, function);
  const seedbed::InOnceFunction inside;
  return seedbed::real("pthread_once", known)(flag, function);
}

}  // extern "C"

bool seedbed::is_in_once_function() { return once_depth > 0; }

void seedbed::unlock_mutexes_of_run() {
  once_depth = 0;
  while (held_count > 0) guarded_mutex_unlock(held_mutexes[held_count - 1]);
}

#else

namespace seedbed {

bool guard_locks_linked() { return false; }
void unlock_mutexes_of_run() {}
bool is_in_once_function() { return false; }

}  // namespace seedbed

#endif
