// Two threads increment a counter with a separate load and store. Exits with 1 if one is lost.
#include <pthread.h>
#include <stdatomic.h>

static atomic_int counter;

static void* increment(void* unused) {
  const int before = atomic_load(&counter);
  atomic_store(&counter, before + 1);
  return unused;
}

int main(void) {
  pthread_t threads[2];
  for (int i = 0; i < 2; ++i) pthread_create(&threads[i], NULL, increment, NULL);
  for (int i = 0; i < 2; ++i) pthread_join(threads[i], NULL);
  return atomic_load(&counter) == 2 ? 0 : 1;
}
