// Keeps state wherever a fork would share or lose it, and prints that state every 10 ms. The
// argument adds a special case.
#include <fcntl.h>
#include <fenv.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/shm.h>
#include <time.h>
#include <unistd.h>

enum { kTickUs = 10000, kEarly = 10, kLate = 30, kTicks = 40, kBytes = 1 << 19 };

static const char* mode;
static pthread_mutex_t robust;
static atomic_int tick;

static int in_mode(const char* name) { return strcmp(mode, name) == 0; }

static char* map(int flags, int file) {
  return mmap(NULL, kBytes, PROT_READ | PROT_WRITE, flags, file, 0);
}

static char* map_file(const char* path, int flags) {
  const int file = open(path, O_RDWR | O_CREAT, 0600);
  if (ftruncate(file, kBytes) != 0) abort();
  char* memory = map(flags, file);
  close(file);
  return memory;
}

// Ends while it holds the robust mutex.
static void* keep_thread_state(void* unused) {
  stack_t stack = {.ss_sp = map(MAP_PRIVATE | MAP_ANONYMOUS, -1), .ss_size = kBytes};
  sigaltstack(&stack, NULL);
  sigset_t mask;
  sigemptyset(&mask);
  sigaddset(&mask, SIGUSR1);
  pthread_sigmask(SIG_BLOCK, &mask, NULL);
  fesetround(FE_UPWARD);
  pthread_mutex_lock(&robust);
  for (; tick < kLate; usleep(kTickUs)) {
    sigaltstack(NULL, &stack);
    pthread_sigmask(SIG_BLOCK, NULL, &mask);
    printf("thread %zu %d %d\n", stack.ss_size, sigismember(&mask, SIGUSR1), fegetround());
  }
  return unused;
}

// A stall can hold this thread at the entry of a call that Linux executes.
static void* map_and_unmap(void* unused) {
  for (; tick < kLate; usleep(kTickUs / 4))
    printf("munmap %d\n", munmap(map(MAP_PRIVATE | MAP_ANONYMOUS, -1), kBytes));
  return unused;
}

static void* spin(void* unused) {
  long rounds = 0;
  while (tick < kLate) ++rounds;
  printf("spun %ld\n", rounds);
  return unused;
}

static int idle(void* unused) {
  (void)unused;
  return pause();
}

static void start(void* (*work)(void*)) {
  pthread_t thread;
  pthread_create(&thread, NULL, work, NULL);
}

static void print_mappings_of(const char* name) {
  FILE* maps = fopen("/proc/self/maps", "r");
  if (maps == NULL) abort();
  for (char line[512]; fgets(line, sizeof(line), maps) != NULL;) {
    if (strstr(line, name) != NULL) fputs(line, stdout);
  }
  fclose(maps);
}

static void* keep_memory_and_files(void* unused) {
  char* shared[] = {map(MAP_SHARED | MAP_ANONYMOUS, -1), map_file("mapped", MAP_SHARED),
                    map_file("/data/mapped", MAP_SHARED),
                    shmat(shmget(IPC_PRIVATE, kBytes, 0600), NULL, 0)};
  char* copied = map_file("copied", MAP_PRIVATE);
  const int log = open("log", O_WRONLY | O_CREAT, 0600);
  const pid_t child = fork();
  for (; tick < kTicks; ++tick, usleep(kTickUs)) {
    for (int i = 0; i < 4; ++i) printf("%d ", ++shared[i][tick < kLate ? 0 : kBytes - 1]);
    const ssize_t written = pwrite(log, "x", 1, 0);
    printf("%d %zd %ld %ld\n", ++*copied, written, lseek(log, 0, SEEK_END), time(NULL));
    if (child == 0) continue;
    if (tick == kEarly && in_mode("spin")) start(spin);
    if (tick != kLate) continue;
    fcntl(log, F_SETFL, O_APPEND);
    unlink("mapped");
    print_mappings_of("/mapped");
    printf("new file %d\n", ++*map_file("new", MAP_SHARED));
  }
  if (child == 0) _exit(0);
  printf("mutex %d\n", pthread_mutex_trylock(&robust));
  long entropy = 0;
  if (getrandom(&entropy, sizeof(entropy), 0) > 0) printf("entropy %ld\n", entropy);
  if (in_mode("truncate")) printf("%d\n", truncate("copied", 0));
  pause();
  return unused;
}

int main(int count, char** arguments) {
  mode = arguments[count - 1];
  setlinebuf(stdout);
  if (in_mode("protect")) mprotect(map(MAP_SHARED | MAP_ANONYMOUS, -1), kBytes, PROT_READ);
  if (in_mode("clone"))
    clone(idle, map(MAP_PRIVATE | MAP_ANONYMOUS, -1) + kBytes, CLONE_VM | SIGCHLD, NULL);
  pthread_mutexattr_t attributes;
  pthread_mutexattr_init(&attributes);
  pthread_mutexattr_setrobust(&attributes, PTHREAD_MUTEX_ROBUST);
  pthread_mutex_init(&robust, &attributes);
  start(keep_memory_and_files);
  start(keep_thread_state);
  start(map_and_unmap);
  if (in_mode("leaderless")) pthread_exit(NULL);
  pause();
}
