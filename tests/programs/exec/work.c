// work CASE: threads that compute, and what the clock shows meanwhile. Prints one number.
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { kMillisecond = 1000 * 1000, kBatch = 20000 };

static volatile int64_t sink;
static volatile int is_over;
static volatile int64_t longest_nap;

static int64_t nanoseconds(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return (int64_t)now.tv_sec * 1000 * kMillisecond + now.tv_nsec;
}

static void work(int64_t iterations) {
  for (int64_t i = 0; i < iterations; ++i) sink += i;
}

static void* end_after_50_ms(void* unused) {
  usleep(50 * 1000);
  is_over = 1;
  return unused;
}

static void* renew_lease(void* unused) {
  while (!is_over) {
    const int64_t before = nanoseconds();
    usleep(10 * 1000);
    const int64_t nap = nanoseconds() - before;
    if (nap > longest_nap) longest_nap = nap;
  }
  return unused;
}

// The number of batches.
static int64_t work_until_deadline(void) {
  int64_t batches = 0;
  for (const int64_t end = nanoseconds() + 100LL * kMillisecond; nanoseconds() < end; ++batches)
    work(kBatch);
  return batches;
}

// The number of batches.
static int64_t work_beside_sleep(void) {
  pthread_t timer;
  pthread_create(&timer, NULL, end_after_50_ms, NULL);
  int64_t batches = 0;
  for (; !is_over; nanoseconds(), ++batches) work(kBatch);
  pthread_join(timer, NULL);
  return batches;
}

// Each request reads the clock 200 times. Returns the longest wait for a renewal, in microseconds.
static int64_t serve_with_lease(void) {
  pthread_t renewer;
  pthread_create(&renewer, NULL, renew_lease, NULL);
  for (int request = 0; request < 1000; ++request) {
    for (int i = 0; i < 200; ++i, nanoseconds()) work(20);
    getppid();
  }
  is_over = 1;
  pthread_join(renewer, NULL);
  return longest_nap / 1000;
}

// The number of iterations that take longer than `goal`.
static int64_t calibrate(int64_t goal) {
  for (int64_t iterations = 2;; iterations *= 2) {
    const int64_t before = nanoseconds();
    work(iterations);
    if (nanoseconds() - before > goal) return iterations;
  }
}

static int64_t run_case(const char* name) {
  if (strcmp(name, "deadline") == 0) return work_until_deadline();
  if (strcmp(name, "beside_sleep") == 0) return work_beside_sleep();
  if (strcmp(name, "lease") == 0) return serve_with_lease();
  if (strcmp(name, "microsecond") == 0) return calibrate(1000);
  if (strcmp(name, "millisecond") == 0) return calibrate(kMillisecond);
  nanoseconds();
  for (;;) work(kBatch);
}

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  printf("%lld\n", (long long)run_case(argv[1]));
  return 0;
}
