// A start of a chosen length, and then what the mode asks for:
//
//   starts CALLS MODE
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/wait.h>
#include <unistd.h>

enum { kPageBytes = 4096, kRounds = 3 };

static volatile int counter;

static unsigned draw(void) {
  unsigned bits = 0;
  if (getrandom(&bits, sizeof(bits), 0) != sizeof(bits)) abort();
  return bits;
}

static void* add_without_lock(void* unused) {
  for (int i = 0; i < kRounds; ++i) counter = counter + 1;
  return unused;
}

static void run_two_threads(void) {
  pthread_t threads[2];
  for (int i = 0; i < 2; ++i) pthread_create(&threads[i], NULL, add_without_lock, NULL);
  for (int i = 0; i < 2; ++i) pthread_join(threads[i], NULL);
}

static char* page_with(int flags, int advice) {
  char* page = mmap(NULL, kPageBytes, PROT_READ | PROT_WRITE, flags | MAP_ANONYMOUS, -1, 0);
  if (page == MAP_FAILED || madvise(page, kPageBytes, advice) != 0) abort();
  *page = 1;
  return page;
}

// The status of a fork that exits with the first byte of `page`.
static int status_of_fork(const char* page) {
  if (fork() == 0) _exit(*page);
  int status = 0;
  wait(&status);
  return status;
}

// Only the marks decide what a fork inherits. If one is lost, the result is 0.
static int marks_hold(void) {
  const char* absent = page_with(MAP_PRIVATE, MADV_DONTFORK);
  const char* wiped = page_with(MAP_PRIVATE, MADV_WIPEONFORK);
  run_two_threads();
  const int signal = status_of_fork(absent) & 0x7f;
  return *absent == 1 && *wiped == 1 && signal == SIGSEGV && status_of_fork(wiped) == 0;
}

int main(int count, char** arguments) {
  if (count != 3) return 2;
  const char* mode = arguments[2];
  const unsigned early = draw();
  for (long left = strtol(arguments[1], NULL, 10); left > 0; --left) getppid();
  // A hunt repeats a failure without its snapshot, so here a failure is the expected result.
  if (strcmp(mode, "marks") == 0) return marks_hold();
  if (strcmp(mode, "shared_memory") == 0) page_with(MAP_SHARED, MADV_NORMAL);
  if (strcmp(mode, "memfd") == 0) memfd_create("obstacle", 0);
  if (strcmp(mode, "no_thread") != 0) run_two_threads();
  const unsigned late = draw();
  printf("%u %u\n", early, late);
  if (strcmp(mode, "race") == 0) return counter != 2 * kRounds;
  if (strcmp(mode, "late_dice") == 0) return late % 3 == 0;
  return 0;
}
