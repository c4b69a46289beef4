// Runs a test that is a script, and notes its processor time:
//
//   timed_test FOLDER NAME COMMAND...
//
// The exit status is that of the command.
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>

#include "tests/budget/processor_time.h"

int main(int count, char** words) {
  if (count < 4) {
    std::fputs("usage: timed_test FOLDER NAME COMMAND...\n", stderr);
    return EXIT_FAILURE;
  }
  // A process whose parent has ended becomes a child of this one, so that its time counts too.
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  const pid_t test = fork();
  if (test == 0) {
    unsetenv(seedbed::kProcessorTimeVariable);  // or a test inside the script would count twice
    execvp(words[3], words + 3);
  }
  if (test <= 0) {
    std::perror(words[3]);
    return EXIT_FAILURE;
  }
  int status = 0;
  for (pid_t ended = 0; ended != test;) {
    ended = wait(&status);
    if (ended < 0) return EXIT_FAILURE;
  }
  seedbed::note_processor_time({.folder = words[1],
                                .protocol = words[1],
                                .seconds = seedbed::processor_seconds(),
                                .test = words[2]});
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}
