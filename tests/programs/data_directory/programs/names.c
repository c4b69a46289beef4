// Directories, renames, links and attributes.
#include <dirent.h>

#include "common.h"

static void list(const char* directory) {
  struct dirent** entries;
  const int count = scandir(directory, &entries, NULL, alphasort);
  printf("%s:", directory);
  for (int i = 0; i < count; ++i) printf(" %s/%d", entries[i]->d_name, entries[i]->d_type);
  printf("\n");
}

static void keep_open(void) {
  const int old = create("a", "old");
  close(create("b", "new"));
  SHOW(rename("b", "a"));
  SHOW(write(old, "er", 2));
  SHOW(fsync(old));
  dump(old);
  const int new = open("a", O_RDWR);
  SHOW(link("a", "c"));
  SHOW(rename("a", "c"));
  dump(new);
  SHOW(unlink("a"));
  SHOW(unlink("c"));
  SHOW(pwrite(new, "N", 1, 0));
  dump(new);
}

static void move_directories(void) {
  SHOW(mkdir("tmp", 0755));
  SHOW(mkdir("tmp/sub", 0700));
  const int file = create("tmp/sub/file", "deep");
  const int directory = open("tmp/sub", O_RDONLY | O_DIRECTORY);
  SHOW(chdir("tmp"));
  SHOW(rename("../tmp", "../wal"));
  list("sub");
  SHOW(chdir(".."));
  dump(openat(directory, "file", O_RDONLY));
  SHOW(fsync(directory));
  SHOW(write(file, "er", 2));
  SHOW(symlink("wal/sub/file", "link"));
  dump(open("link", O_RDONLY));
  SHOW(mkdir("empty", 0755));
  SHOW(rename("empty", "wal"));
  SHOW(rename("wal", "wal/sub/below"));
  SHOW(rename("wal", "empty"));
  SHOW(open("link", O_RDONLY));
  list(".");
}

static void refuse(void) {
  char byte;
  close(create("plain", "x"));
  SHOW(open("plain", O_WRONLY | O_CREAT | O_EXCL, 0644));
  SHOW(open("plain/x", O_RDONLY));
  SHOW(open("plain", O_RDONLY | O_DIRECTORY));
  SHOW(open("none/x", O_WRONLY | O_CREAT, 0644));
  SHOW(open("empty", O_WRONLY));
  SHOW(read(open("empty", O_RDONLY), &byte, 1));
  SHOW(mkdir("plain", 0755));
  SHOW(rmdir("empty"));
  SHOW(rmdir("plain"));
  SHOW(unlink("empty"));
  SHOW(rename("plain", "empty"));
  SHOW(rename("none", "plain"));
  SHOW(renameat2(AT_FDCWD, "plain", AT_FDCWD, "link", RENAME_NOREPLACE));
  SHOW(link("empty", "twin"));
}

static void change_attributes(void) {
  struct stat status;
  const struct timespec times[] = {{5, 0}, {7, 0}};
  close(create("script", "#!/bin/sh\necho the script runs\n"));
  SHOW(access("script", X_OK));
  SHOW(chmod("script", 0750));
  SHOW(utimensat(AT_FDCWD, "script", times, 0));
  stat("script", &status);
  printf("mode %o, modified %ld\n", status.st_mode, (long)status.st_mtime);
  IN_CHILD(execl("./script", "script", NULL));
}

int main(int count, char** arguments) {
  begin(count, arguments);
  keep_open();
  move_directories();
  refuse();
  change_attributes();
}
