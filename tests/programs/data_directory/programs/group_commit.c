// group_commit wrong|right: one thread appends records, and another syncs and acknowledges them.
// The wrong version counts the records after the sync instead of before it. After a restart, the
// program asserts that the log has every acknowledged record.
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static int file;
static _Atomic long written;

static void* append(void* unused) {
  for (; write(file, "x", 1) == 1; usleep(written * 137 % 500)) ++written;
  return unused;
}

int main(int count, char** arguments) {
  // This file is not on the simulated disk, so it stands for the memory of a client.
  const int memory = open("/tmp/acknowledged", O_RDWR | O_CREAT, 0600);
  file = open("/data/log", O_RDWR | O_CREAT | O_APPEND, 0600);
  const char* const records = getenv("SEEDBED_RECORDS");
  if (count < 2 || records == NULL || fsync(open("/data", O_RDONLY)) != 0) return 2;
  long acknowledged = 0;
  if (read(memory, &acknowledged, sizeof(acknowledged)) > 0) {
    long found = 0;
    for (char record = 0; read(file, &record, 1) == 1 && record == 'x';) ++found;
    dprintf(open(records, O_WRONLY | O_APPEND),
            "{\"type\":\"assert\",\"kind\":\"always\",\"name\":\"nothing lost\",\"holds\":%s}\n",
            acknowledged <= found ? "true" : "false");
    return 0;
  }
  pthread_t thread;
  pthread_create(&thread, NULL, append, NULL);
  for (int round = 0; round < 40; ++round, usleep(2000)) {
    const long before = written;
    if (fdatasync(file) != 0) return 2;
    acknowledged = strcmp(arguments[1], "wrong") == 0 ? written : before;
    if (pwrite(memory, &acknowledged, sizeof(acknowledged), 0) < 0) return 2;
  }
  return 0;
}
