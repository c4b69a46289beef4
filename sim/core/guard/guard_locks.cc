// Guards for locks. A run may acquire a free lock, but must not wait for one: it has one thread, so
// the task that holds the lock cannot resume and the program would deadlock. Uncontended locking in
// libraries is unaffected.
#include <cerrno>

#include "sim/core/guard/guard_door.h"

#if defined(__GLIBC__) && !defined(SEEDBED_NO_GUARD)

namespace seedbed {

bool guard_locks_linked() { return true; }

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
    if (static_cast<int>(unguarded_##name(lock)) == 0) return 0;                       \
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

}  // extern "C"

#else

namespace seedbed {

bool guard_locks_linked() { return false; }

}  // namespace seedbed

#endif
