// Usage: stalls CASE. Exits with 1 if the case sees something that it does not expect.
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

enum { kRounds = 10, kPage = 4096 };

static volatile int counter;
static volatile int done;
static volatile int traps;
static volatile unsigned long rounds;
static atomic_int spin_lock;
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;

static void require(int holds) {
  if (!holds) _exit(1);
}

static void* repeat(void* action) {
  for (int i = 0; i < kRounds; ++i) {
    usleep(1000);
    ((void (*)(void))action)();
  }
  return NULL;
}

static pthread_t start(void (*action)(void)) {
  pthread_t thread = 0;
  pthread_create(&thread, NULL, repeat, (void*)action);
  return thread;
}

static void count_in_two_threads(void (*increment)(void)) {
  const pthread_t thread = start(increment);
  repeat((void*)increment);
  pthread_join(thread, NULL);
  require(counter == 2 * kRounds);
}

static void* map_page(int protection, int flags) {
  return mmap(NULL, kPage, protection, flags | MAP_ANONYMOUS, -1, 0);
}

// --- Races ---

static void add_without_lock(void) { counter = counter + 1; }

static void add_in_two_sections(void) {
  pthread_mutex_lock(&mutex);
  const int seen = counter;
  pthread_mutex_unlock(&mutex);
  pthread_mutex_lock(&mutex);
  counter = seen + 1;
  pthread_mutex_unlock(&mutex);
}

static void add_around_munmap(void) {
  void* const page = map_page(PROT_READ, MAP_PRIVATE);
  const int seen = counter;
  munmap(page, kPage);
  counter = seen + 1;
}

// Fails if all threads are between the two steps at once.
enum { kCrowd = 24 };
static atomic_int inside;
static void pass_gate(void) {
  require(atomic_fetch_add(&inside, 1) + 1 < kCrowd);
  atomic_fetch_sub(&inside, 1);
}

static void crowd(void) {
  pthread_t threads[kCrowd];
  for (int i = 0; i < kCrowd; ++i) threads[i] = start(pass_gate);
  for (int i = 0; i < kCrowd; ++i) pthread_join(threads[i], NULL);
}

static volatile int* shared_counter;
static void add_to_shared(void) { *shared_counter = *shared_counter + 1; }

static void processes(void) {
  shared_counter = map_page(PROT_READ | PROT_WRITE, MAP_SHARED);
  const pid_t child = fork();
  repeat((void*)add_to_shared);
  if (child == 0) _exit(0);
  wait(NULL);
  require(*shared_counter == 2 * kRounds);
}

static void (*generated)(volatile int*);
static void add_in_generated_code(void) { generated(&counter); }

static void generate(const char* code) {
  char* const page = map_page(PROT_READ | PROT_WRITE | PROT_EXEC, MAP_PRIVATE);
  for (int i = 0; code[i] != 0; ++i) page[i] = code[i];
  generated = (void (*)(volatile int*))page;
}

static void generated_race(void) {
  // mov (%rdi),%eax; xchg %ecx,-8(%rsp); inc %eax; mov %eax,(%rdi); ret
  generate("\x8b\x07\x87\x4c\x24\xf8\xff\xc0\x89\x07\xc3");
  count_in_two_threads(add_in_generated_code);
}

// --- Correct programs that a breakpoint could disturb ---

static void add_with_lock(void) {
  pthread_mutex_lock(&mutex);
  counter = counter + 1;
  pthread_mutex_unlock(&mutex);
}

static void saved_flags(void) {
  generate("\x9c\xf0\xff\x07\x9d\x90\xc3");  // pushf; lock incl (%rdi); popf; nop; ret
  count_in_two_threads(add_in_generated_code);
}

static void count_trap(int number) { traps = traps + (number == SIGTRAP); }

static void own_handler(void) {
  signal(SIGTRAP, count_trap);
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, &before);
  count_in_two_threads(add_with_lock);
  pthread_sigmask(SIG_SETMASK, &before, &all);
  require(sigismember(&all, SIGTRAP));
  __asm__ volatile("int3");
  raise(SIGTRAP);
  require(traps == 2);
}

static void ignored_traps(void) {
  signal(SIGTRAP, SIG_IGN);
  count_in_two_threads(add_with_lock);
  raise(SIGTRAP);
  require(signal(SIGTRAP, SIG_DFL) == SIG_IGN);
}

static void forks(void) {
  count_in_two_threads(add_with_lock);
  const pid_t child = fork();
  counter = 0;
  count_in_two_threads(add_with_lock);
  int status = 0;
  require(child == 0 || (wait(&status) == child && status == 0));
}

// As a mocking library does: it saves a function, replaces it, and writes it back.
static void patches(void) {
  count_in_two_threads(add_with_lock);
  char* const code = (char*)add_without_lock;
  char saved[16];
  for (size_t i = 0; i < sizeof(saved); ++i) saved[i] = code[i];
  mprotect(code - (uintptr_t)code % kPage, (uintptr_t)code % kPage + sizeof(saved),
           PROT_READ | PROT_WRITE | PROT_EXEC);
  code[0] = '\xc3';  // ret
  add_without_lock();
  for (size_t i = 0; i < sizeof(saved); ++i) code[i] = saved[i];
  add_without_lock();
  require(counter == 2 * kRounds + 1);
}

// --- Spin loops ---

static void lock_by_spinning(void) {
  while (atomic_exchange(&spin_lock, 1)) {
  }
}

static void finish(void) {
  pthread_mutex_lock(&mutex);
  lock_by_spinning();
  done = 1;
  spin_lock = 0;
  pthread_mutex_unlock(&mutex);
}

static int poll_counting(void) {
  __asm__ volatile("addq $256, %0" : "+m"(rounds));  // no register or flag shows it
  return done;
}

static int poll_with_mutex(void) {
  pthread_mutex_lock(&mutex);
  int seen = 0;
  for (int i = 0; i < 2 * kRounds; ++i) seen |= done;
  pthread_mutex_unlock(&mutex);
  return seen;
}

static int poll_with_spin_lock(void) {
  lock_by_spinning();
  int seen = 0;
  for (int i = 0; i < 2 * kRounds; ++i) seen |= done;
  spin_lock = 0;
  return seen;
}

static int poll_counting_with_locks(void) {
  return poll_counting() & poll_with_mutex() & poll_with_spin_lock();
}

static int poll_with_bound(void) { return ++rounds == UINT64_MAX || done; }
static int poll_nothing(void) { return ++rounds == UINT64_MAX; }

static void spin(int (*is_done)(void)) {
  puts("begin");
  fflush(stdout);
  usleep(1000);
  start(finish);
  while (!is_done()) {
  }
  printf("%lu\n", rounds);
}

int main(int count, char** words) {
  if (count != 2) return 2;
#define CASE(name, action) \
  if (strcmp(words[1], #name) == 0) return (action), 0
  CASE(memory, count_in_two_threads(add_without_lock));
  CASE(sync, count_in_two_threads(add_in_two_sections));
  CASE(calls, count_in_two_threads(add_around_munmap));
  CASE(crowd, crowd());
  CASE(processes, processes());
  CASE(generated, generated_race());
  CASE(locked, count_in_two_threads(add_with_lock));
  CASE(saved_flags, saved_flags());
  CASE(own_handler, own_handler());
  CASE(ignored_traps, ignored_traps());
  CASE(forks, forks());
  CASE(patches, patches());
  CASE(counter, spin(poll_counting));
  CASE(mutex, spin(poll_with_mutex));
  CASE(spin_lock, spin(poll_with_spin_lock));
  CASE(counter_and_locks, spin(poll_counting_with_locks));
  CASE(bounded, spin(poll_with_bound));
  CASE(endless, spin(poll_nothing));
  return 2;
}
