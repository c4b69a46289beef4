// Threads that deadlock, or only seem to. The argument names the case.
#include <pthread.h>
#include <semaphore.h>
#include <string.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static pthread_mutex_t locks[2] = {PTHREAD_MUTEX_INITIALIZER, PTHREAD_MUTEX_INITIALIZER};
static const char* chosen;

static int is(const char* name) { return strcmp(chosen, name) == 0; }

static void* take_both(void* first) {
  pthread_mutex_t* second = first == locks ? locks + 1 : locks;
  if (is("rare") && first == locks) usleep(1000);
  pthread_mutex_lock(first);
  if (!is("rare")) sleep(1);
  const struct timespec limit = {.tv_sec = time(NULL) + 5};
  const int is_timed = is("timed") && first == locks;
  if ((is_timed ? pthread_mutex_timedlock(second, &limit) : pthread_mutex_lock(second)) == 0)
    pthread_mutex_unlock(second);
  pthread_mutex_unlock(first);
  return NULL;
}

static void* tick(void* unused) {
  while (sleep(1) == 0) continue;
  return unused;
}

static void* unlock_later(void* lock) {
  sleep(3);
  pthread_mutex_unlock(lock);
  return NULL;
}

// Fails if a call of a lock function in take_both() has a breakpoint.
static int check_own_code(void) {
  const unsigned char* code = (const unsigned char*)take_both;
  for (int i = 0; i < 200; ++i) {
    int distance = 0;
    for (int byte = 4; byte > 0; --byte) distance = (int)((unsigned)distance << 8 | code[i + byte]);
    if (code[i] == 0xcc && distance < 0 && distance > -4096) return 1;
  }
  return 0;
}

int main(int argc, char** argv) {
  chosen = argv[argc - 1];
  pthread_t threads[3];
  if (is("refused")) return syscall(SYS_perf_event_open, 0, 0, 0, 0, 0) < 0;
  if (is("lost_post")) {
    sem_t never;
    sem_init(&never, 0, 0);
    return sem_wait(&never);
  }
  if (is("twice") || is("handover")) {
    pthread_mutex_lock(locks);
    if (is("handover")) pthread_create(threads, NULL, unlock_later, locks);
    return pthread_mutex_lock(locks);
  }
  pthread_mutexattr_t kind;
  pthread_mutexattr_init(&kind);
  if (is("robust")) pthread_mutexattr_setrobust(&kind, PTHREAD_MUTEX_ROBUST);
  if (is("recursive")) pthread_mutexattr_settype(&kind, PTHREAD_MUTEX_RECURSIVE);
  pthread_mutex_init(locks, &kind);
  pthread_create(threads + 2, NULL, tick, NULL);
  if (is("own_code")) return check_own_code();
  if (is("join")) pthread_mutex_lock(locks);
  for (int i = 0; i < 2; ++i) pthread_create(threads + i, NULL, take_both, locks + i);
  for (int i = 0; i < 2; ++i) pthread_join(threads[i], NULL);
  return 0;
}
