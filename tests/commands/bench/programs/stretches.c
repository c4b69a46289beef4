// Computes 300 times for a millisecond or two, with a short sleep between. With an argument, it
// first waits for another thread in a spin loop.
#include <pthread.h>
#include <stdint.h>
#include <unistd.h>

static volatile int has_started;
static volatile char padding[30];

static void* start_late(void* unused) {
  usleep(1000);
  has_started = 1;
  pause();
  return unused;
}

static void spin(void) {
  while (!has_started) {
    for (size_t i = 0; i < sizeof padding; ++i) (void)padding[i];
  }
}

int main(int argc, char** argv) {
  pthread_t other;
  pthread_create(&other, NULL, start_late, argv);
  if (argc > 1) spin();
  uint64_t hash = 1;
  for (int stretch = 0; stretch < 300; ++stretch) {
    for (int i = 0; i < 1000 * 1000; ++i) hash = hash * 0x9e3779b97f4a7c15 + (hash >> 60);
    usleep(1);
  }
  return hash == 0;
}
