// The main thread does batches of work, and reads the clock after each, until another thread's
// timer of 50 ms has expired.
#include <pthread.h>
#include <stdatomic.h>
#include <time.h>
#include <unistd.h>

static atomic_int has_expired;
static atomic_long items;

static void* run_timer(void* unused) {
  usleep(50 * 1000);
  atomic_store(&has_expired, 1);
  return unused;
}

static void do_batch(void) {
  for (int item = 0; item < 20000; ++item) atomic_fetch_add(&items, 1);
}

int main(void) {
  pthread_t timer;
  pthread_create(&timer, NULL, run_timer, NULL);
  for (struct timespec now; !atomic_load(&has_expired); clock_gettime(CLOCK_MONOTONIC, &now)) {
    do_batch();
  }
  return pthread_join(timer, NULL);
}
