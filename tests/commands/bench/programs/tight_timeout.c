// Correct code with a fragile test: it expects after 140 ms a result that takes 100 ms.
#include <pthread.h>
#include <stdatomic.h>
#include <unistd.h>

static atomic_int has_result;

static void* produce(void* unused) {
  usleep(100 * 1000);
  atomic_store(&has_result, 1);
  return unused;
}

int main(void) {
  pthread_t producer;
  pthread_create(&producer, NULL, produce, NULL);
  usleep(140 * 1000);
  return atomic_load(&has_result) ? 0 : 1;
}
