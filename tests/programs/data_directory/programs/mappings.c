// Mappings of files agree with read(2) and write(2), also across fork(2).
#include <signal.h>
#include <sys/mman.h>

#include "common.h"

int main(int count, char** arguments) {
  begin(count, arguments);
  const int file = create("mapped", "before");
  const char* const view = mmap(NULL, 1 << 20, PROT_READ, MAP_SHARED, file, 0);
  SHOW(pwrite(file, "BE", 2, 0));
  SHOW(pwrite(file, "later page", 10, 8192));
  printf("%s, %s\n", view, view + 8192);

  char* const shared = mmap(NULL, 8192, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  char* const private = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_PRIVATE, file, 0);
  memcpy(shared + 6, " stored", sizeof(" stored"));
  private[0] = '#';
  IN_CHILD(memcpy(shared + 13, " by a child", sizeof(" by a child")));
  SHOW(pwrite(file, "F", 1, 2));
  dump(file);
  printf("%s, %s\n", view, private);
  SHOW(msync(shared, 8192, MS_SYNC));
  SHOW(msync(shared + 1, 10, MS_SYNC));
  SHOW(msync(shared, 10, MS_SYNC | MS_ASYNC));
  shared[3] = 'O';
  SHOW(munmap(shared, 8192));
  SHOW(fsync(file));
  dump(open("mapped", O_RDONLY));
  SHOW(mmap(NULL, 10, PROT_WRITE, MAP_SHARED, open("mapped", O_RDONLY), 0));

  SHOW(ftruncate(file, 4));
  SHOW(unlink("mapped"));
  printf("%s\n", view);
  if (fork() == 0) _exit(view[8192]);
  int status = 0;
  wait(&status);
  SHOW(WIFSIGNALED(status) && WTERMSIG(status) == SIGBUS);
}
