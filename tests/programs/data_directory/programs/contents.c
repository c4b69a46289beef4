// Reading, writing, seeking, resizing and syncing.
#include <sys/uio.h>

#include "common.h"

static void transfer(void) {
  char bytes[8] = "";
  const int file = create("file", "hello");
  SHOW(read(file, bytes, 4));
  SHOW(lseek(file, -4, SEEK_CUR));
  SHOW(read(file, bytes, 2));
  SHOW(pwrite(file, "far", 3, 10));
  SHOW(lseek(file, 0, SEEK_CUR));
  struct iovec parts[] = {{"ab", 2}, {"", 0}, {"cde", 3}};
  SHOW(writev(file, parts, 3));
  SHOW(pwritev2(file, parts, 1, 0, RWF_APPEND | RWF_DSYNC));
  struct iovec into[] = {{bytes, 1}, {bytes + 4, 3}};
  SHOW(preadv(file, into, 2, 4));
  printf("%c %s\n", bytes[0], bytes + 4);
  SHOW(lseek(file, -1, SEEK_SET));
  SHOW(lseek(file, 100, SEEK_DATA));
  SHOW(lseek(file, 2, SEEK_END));
  SHOW(pread(file, bytes, 1, -1));
  SHOW(write(file, "", 0));
  dump(file);

  const int appender = open("file", O_WRONLY | O_APPEND | O_SYNC);
  SHOW(write(appender, "+", 1));
  SHOW(pwrite(appender, "!", 1, 0));
  SHOW(lseek(appender, 0, SEEK_CUR));
  SHOW(read(appender, bytes, 1));
  const int reader = open("file", O_RDONLY);
  SHOW(write(reader, "x", 1));
  SHOW(ftruncate(reader, 0));
  SHOW(fsync(reader));
  SHOW(fdatasync(file));
  SHOW(syncfs(file));
  SHOW(sync_file_range(file, 0, 0, SYNC_FILE_RANGE_WRITE));
  dump(reader);
}

static void resize(void) {
  const int file = create("sized", "0123456789");
  SHOW(ftruncate(file, 4));
  SHOW(truncate("sized", 8));
  SHOW(ftruncate(file, -1));
  dump(file);
  SHOW(fallocate(file, FALLOC_FL_KEEP_SIZE, 0, 1000));
  SHOW(fallocate(file, 0, 4, 8));
  SHOW(fallocate(file, 0, 0, 0));
  SHOW(fallocate(file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 1, 2));
  dump(file);
  const off_t far = (off_t)5 << 30;
  SHOW(pwrite(file, "across a sector", 15, far - 7));
  dump_at(file, far - 10);
  SHOW(ftruncate(file, far - 3));
  SHOW(ftruncate(file, far + 3));
  dump_at(file, far - 10);
  close(open("sized", O_WRONLY | O_TRUNC));
  dump(file);
}

// Processes that share a description share its position, so no write replaces another.
static void share(void) {
  const int file = create("shared", "");
  const int appender = open("shared", O_WRONLY | O_APPEND);
  for (int child = 0; child < 4; ++child) {
    if (fork() != 0) continue;
    for (int i = 0; i < 5; ++i) write(file, "xy", 2);
    _exit(open("once", O_WRONLY | O_CREAT | O_EXCL, 0644) >= 0);
  }
  int creators = 0;
  for (int status = 0; wait(&status) > 0;) creators += WEXITSTATUS(status);
  SHOW(creators);
  SHOW(lseek(dup(file), 0, SEEK_CUR));
  IN_CHILD(write(appender, "end", 3));
  dump(file);
}

int main(int count, char** arguments) {
  begin(count, arguments);
  transfer();
  resize();
  share();
}
