// Appends ten records to a log, and then writes a checkpoint, which a crash can leave empty. With
// an argument it hangs instead.
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

static void heads(void) {}
static void tails(void) {}

static void hang(void) {
  for (volatile unsigned long turns = 0;; ++turns) {
  }
}

static void append(int file) {
  if (write(file, "x", 1) != 1) abort();
}

static void checkpoint(void) {
  const int file = creat("/data/checkpoint", 0644);
  sync();
  append(file);
  fsync(file);
}

static void recover(void) {
  struct stat status;
  if (stat("/data/checkpoint", &status) == 0 && status.st_size == 0) abort();
}

int main(int count, char** arguments) {
  if (count > 1 && arguments[1][0] != '\0') hang();
  const char* const records = getenv("SEEDBED_RECORDS");
  if (records == NULL) return 2;
  dprintf(open(records, O_WRONLY | O_APPEND),
          "{\"type\": \"assert\", \"kind\": \"always\", \"name\": \"starts\", \"holds\": true}\n");
  unsigned char coin = 0;
  if (getrandom(&coin, 1, 0) != 1) abort();
  (coin % 2 == 0 ? heads : tails)();
  if (access("/data/log", F_OK) == 0) recover();
  const int file = creat("/data/log", 0644);
  for (int i = 0; i < 10; ++i) append(file);
  checkpoint();
  return pause();
}
