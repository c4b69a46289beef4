// A server with two bugs that only a fault in a function shows. The other languages have the same.
//
// The monitor ends the node's leadership if it has not run for 300 ms, and append_entry() relies on
// an earlier look at that flag. The monitor also saves both accounts, even between a debit and its
// credit. With the argument `locked`, one lock prevents both. With `defers`, an entry of a node
// that no longer leads only damages the data, which the next start notices.
#include <fcntl.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#ifndef STEP  // another value stands for an edit of the program
#define STEP 1
#endif

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static atomic_int leads = 1, left, right;
static int is_locked, defers;

static void always(int holds, const char* name) {
  FILE* records = fopen(getenv("SEEDBED_RECORDS"), "a");
  if (records == NULL) exit(1);
  fprintf(records, "{\"type\":\"assert\",\"kind\":\"always\",\"name\":\"%s\",\"holds\":%s}\n", name,
          holds ? "true" : "false");
  fclose(records);
}

static long now_ms(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

static void append_entry(void) {
  if (!defers)
    always(leads, "only a leader appends");
  else if (!leads)
    close(creat("/data/stale", 0600));
}

static void credit(void) {
  for (int i = 0; i < STEP; ++i) right += i == 0;
}

static void save(void) {
  const int accounts[2] = {left, right};
  FILE* file = fopen("/data/new", "w");
  if (file == NULL) exit(1);
  fwrite(accounts, sizeof(accounts), 1, file);
  fclose(file);
  rename("/data/new", "/data/accounts");
}

static void* monitor(void* unused) {
  for (long last = now_ms();; usleep(100000)) {
    if (is_locked) pthread_mutex_lock(&lock);
    const long now = now_ms();
    leads = now - last < 300;
    last = now;
    save();
    if (is_locked) pthread_mutex_unlock(&lock);
  }
  return unused;
}

int main(int count, char** words) {
  is_locked = count > 1 && strcmp(words[1], "locked") == 0;
  defers = count > 1 && strcmp(words[1], "defers") == 0;
  if (defers) always(access("/data/stale", F_OK) != 0, "only a leader appends");
  int accounts[2] = {0, 0};
  FILE* file = defers ? NULL : fopen("/data/accounts", "r");
  if (file != NULL) {
    always(fread(accounts, sizeof(accounts), 1, file) == 0 || accounts[0] + accounts[1] == 0,
           "the accounts add up");
    fclose(file);
  }
  pthread_t thread;
  pthread_create(&thread, NULL, monitor, NULL);
  for (;; usleep(70000)) {
    if (is_locked) pthread_mutex_lock(&lock);
    if (leads) append_entry();
    left -= 1;
    credit();
    if (is_locked) pthread_mutex_unlock(&lock);
  }
}
