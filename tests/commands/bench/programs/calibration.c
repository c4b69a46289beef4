// Looks for a number of iterations that takes more than a microsecond, as some runtimes do.
#include <stdint.h>
#include <time.h>

static volatile int64_t sink;

static int64_t nanoseconds(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return (int64_t)now.tv_sec * 1000 * 1000 * 1000 + now.tv_nsec;
}

static int64_t time_of(int64_t iterations) {
  const int64_t before = nanoseconds();
  for (int64_t i = 0; i < iterations; ++i) sink += i;
  return nanoseconds() - before;
}

int main(void) {
  int64_t iterations = 2;
  while (time_of(iterations) <= 1000) iterations *= 2;
  return 0;
}
