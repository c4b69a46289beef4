// Takes some branches and not others, also in a thread and in a child process.
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

void never_called(void) { puts("never"); }

static void leave(void) { exit(0); }

static void* in_thread(void* argument) {
  for (int i = 0; i < 5; i += 2) {
    switch (i) {
      case 0: puts("zero"); break;
      case 1: never_called(); break;
      case 2: puts("two"); break;
      case 3: puts("three"); break;
      case 4: puts("four"); break;
      case 5: puts("five"); break;
      default: abort();
    }
  }
  return argument;
}

int main(void) {
  pthread_t thread;
  if (pthread_create(&thread, NULL, in_thread, NULL) != 0) {
    return 1;
  }
  pthread_join(thread, NULL);
  if (fork() == 0) {
    leave();
    puts("after a call that does not return");
  }
  wait(NULL);
  return 0;
}
