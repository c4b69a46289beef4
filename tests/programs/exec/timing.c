// Small tests that stalls can fail. The argument names one. Those whose names begin with "race"
// have a bug, and the others are correct but allow their threads too little time.
#include <pthread.h>
#include <stdatomic.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static atomic_int count;
static pthread_mutex_t first = PTHREAD_MUTEX_INITIALIZER;
static pthread_mutex_t second = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t changed = PTHREAD_COND_INITIALIZER;

static pthread_t start(void* (*work)(void*), long delay_ms) {
  pthread_t thread;
  pthread_create(&thread, NULL, work, (void*)delay_ms);
  return thread;
}

static void sleep_ms(void* delay_ms) {
  if (delay_ms != NULL) usleep((long)delay_ms * 1000);
}

static long now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static int wait_for_change(long limit_ms) {
  const long end = now_ms() + limit_ms;
  const struct timespec deadline = {end / 1000, end % 1000 * 1000000};
  return pthread_cond_timedwait(&changed, &first, &deadline);
}

static void* add_racily(void* delay_ms) {
  sleep_ms(delay_ms);
  const int seen = count;
  count = seen + 1;
  return NULL;
}

static void* add_and_signal(void* delay_ms) {
  sleep_ms(delay_ms);
  pthread_mutex_lock(&first);
  ++count;
  pthread_cond_signal(&changed);
  pthread_mutex_unlock(&first);
  return NULL;
}

static void* lock_backwards(void* delay_ms) {
  sleep_ms(delay_ms);
  pthread_mutex_lock(&second);
  pthread_mutex_lock(&first);
  pthread_mutex_unlock(&first);
  pthread_mutex_unlock(&second);
  return NULL;
}

static int count_with_lock(void) {
  pthread_mutex_lock(&first);
  const int seen = count;
  pthread_mutex_unlock(&first);
  return seen;
}

static int add_twice(long first_ms, long second_ms) {
  const pthread_t one = start(add_racily, first_ms);
  const pthread_t other = start(add_racily, second_ms);
  pthread_join(one, NULL);
  pthread_join(other, NULL);
  return count != 2;
}

static int race_at_once(void) { return add_twice(0, 0); }

static int race_after_sleep(void) { return add_twice(10, 40); }

static int race_with_own_timer(void) {
  const pthread_t other = start(add_racily, 20);
  add_racily(NULL);
  pthread_join(other, NULL);
  return count != 2;
}

static int race_to_deadlock(void) {
  const pthread_t other = start(lock_backwards, 15);
  pthread_mutex_lock(&first);
  pthread_mutex_lock(&second);
  pthread_mutex_unlock(&second);
  pthread_mutex_unlock(&first);
  return pthread_join(other, NULL);
}

static int race_to_timeout(void) {
  start(add_and_signal, 10);
  if (count_with_lock() > 0) return 0;
  pthread_mutex_lock(&first);
  return wait_for_change(5000) != 0;
}

static int late_worker(void) {
  start(add_and_signal, 100);
  usleep(140000);
  return count_with_lock() != 1;
}

static int late_signal(void) {
  pthread_mutex_lock(&first);
  start(add_and_signal, 0);
  return wait_for_change(30) != 0;
}

static int late_check(void) {
  start(add_and_signal, 25);
  count_with_lock();
  return count_with_lock() != 0;
}

static int late_stopwatch(void) {
  start(add_and_signal, 60000);
  const long begin = now_ms();
  count_with_lock();
  count_with_lock();
  return now_ms() - begin > 20;
}

int main(int argc, char** argv) {
#define CASE(name) \
  if (argc > 1 && strcmp(argv[1], #name) == 0) return name();
  CASE(race_at_once)
  CASE(race_after_sleep)
  CASE(race_with_own_timer)
  CASE(race_to_deadlock)
  CASE(race_to_timeout)
  CASE(late_worker)
  CASE(late_signal)
  CASE(late_check)
  CASE(late_stopwatch)
  return 2;
}
