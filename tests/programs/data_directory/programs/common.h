// Each program works in the directory that its first argument names, and prints what its calls
// return. The output must not depend on the file system.
#pragma once

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

static inline long show(const char* text, long result) {
  printf("%s = %ld %s\n", text, result, result < 0 ? strerrorname_np(errno) : "");
  return result;
}
#define SHOW(call) show(#call, (long)(call))

static inline void begin(int count, char** arguments) {
  setvbuf(stdout, NULL, _IONBF, 0);
  if (count < 2 || chdir(arguments[1]) != 0) exit(2);
}

static inline int create(const char* path, const char* text) {
  const int file = open(path, O_RDWR | O_CREAT | O_TRUNC, 0644);
  if (file < 0 || write(file, text, strlen(text)) < 0) exit(3);
  return file;
}

// Prints the size, the number of links, and up to 60 bytes from `offset`, with dots for zeros.
static inline void dump_at(int file, off_t offset) {
  char bytes[60];
  struct stat status;
  fstat(file, &status);
  const ssize_t count = pread(file, bytes, sizeof(bytes), offset);
  for (ssize_t i = 0; i < count; ++i) {
    if (bytes[i] == 0) bytes[i] = '.';
  }
  printf("size %ld, links %ld: [%.*s]\n", (long)status.st_size, (long)status.st_nlink,
         (int)(count < 0 ? 0 : count), bytes);
}
static inline void dump(int file) { dump_at(file, 0); }

// Runs the statements in a child process, and waits for it.
#define IN_CHILD(...)  \
  do {                 \
    if (fork() == 0) { \
      __VA_ARGS__;     \
      _exit(0);        \
    }                  \
    wait(NULL);        \
  } while (0)
