// threads COUNT: that many threads meet at a barrier, and then each takes five naps.
#include <pthread.h>
#include <stdlib.h>
#include <unistd.h>

enum { kMaxThreads = 9000, kStackBytes = 64 << 10, kNaps = 5 };

static pthread_t threads[kMaxThreads];
static pthread_barrier_t all_started;

static void* nap(void* self) {
  const long index = (pthread_t*)self - threads;
  pthread_barrier_wait(&all_started);
  for (int i = 0; i < kNaps; ++i) usleep((useconds_t)(1000 + index));
  return NULL;
}

int main(int argc, char** argv) {
  const long count = argc == 2 ? strtol(argv[1], NULL, 10) : 0;
  if (count < 1 || count > kMaxThreads) return 2;
  pthread_attr_t attributes;
  pthread_attr_init(&attributes);
  pthread_attr_setstacksize(&attributes, kStackBytes);
  pthread_barrier_init(&all_started, NULL, (unsigned)count);
  for (long i = 0; i < count; ++i) {
    if (pthread_create(&threads[i], &attributes, nap, &threads[i]) != 0) return 1;
  }
  for (long i = 0; i < count; ++i) pthread_join(threads[i], NULL);
  return 0;
}
