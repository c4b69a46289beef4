// flock(2) and the record locks of fcntl(2), between processes.
#include <sys/file.h>

#include "common.h"

static int lock(int file, int command, short type, off_t start) {
  struct flock range = {.l_type = type, .l_start = start, .l_len = 10};
  const int result = fcntl(file, command, &range);
  return command == F_GETLK ? range.l_type : result;
}

int main(int count, char** arguments) {
  begin(count, arguments);
  const int file = create("lock", "");
  SHOW(flock(file, LOCK_EX));
  SHOW(rename("lock", "moved"));
  IN_CHILD(SHOW(flock(open("moved", O_RDONLY), LOCK_SH | LOCK_NB)), SHOW(flock(file, LOCK_EX)));
  IN_CHILD(SHOW(flock(create("lock", ""), LOCK_EX | LOCK_NB)));

  mkdir("one", 0755);
  mkdir("two", 0755);
  SHOW(flock(open("one", O_RDONLY), LOCK_EX | LOCK_NB));
  SHOW(flock(open("one", O_RDONLY), LOCK_EX | LOCK_NB));
  SHOW(flock(open("two", O_RDONLY), LOCK_EX | LOCK_NB));

  SHOW(lock(file, F_SETLK, F_WRLCK, 0));
  IN_CHILD(SHOW(lock(file, F_SETLK, F_RDLCK, 5)), SHOW(lock(file, F_GETLK, F_RDLCK, 5)),
           SHOW(lock(file, F_SETLK, F_WRLCK, 10)));
  SHOW(lock(open("moved", O_RDWR), F_OFD_SETLK, F_WRLCK, 0));
  if (fork() == 0) {
    SHOW(lock(file, F_SETLKW, F_WRLCK, 0));
    dump(file);
    return 0;
  }
  write(file, "written under the lock", 22);
  fsync(file);
  close(open("moved", O_RDONLY));  // releases the process's record locks
  wait(NULL);
}
