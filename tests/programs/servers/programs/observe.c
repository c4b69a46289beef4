// Runs a command, and records each line of its stdout. Unlike a log, records change a run's hash.
#include <ctype.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

int main(int count, char** arguments) {
  const char* path = getenv("SEEDBED_RECORDS");
  int ends[2];
  if (count < 2 || path == NULL || pipe(ends) != 0) return 1;
  if (fork() != 0) {
    dup2(ends[1], STDOUT_FILENO);
    return execvp(arguments[1], arguments + 1);
  }
  dup2(ends[0], STDIN_FILENO);
  close(ends[1]);
  const int records = open(path, O_WRONLY | O_APPEND);
  for (char line[512]; fgets(line, sizeof(line), stdin) != NULL;) {
    for (char* at = line; *at != '\0'; ++at) {
      if (!isalnum((unsigned char)*at)) *at = ' ';
    }
    dprintf(records, "{\"type\":\"observe\",\"name\":\"line\",\"value\":\"%s\"}\n", line);
  }
  return 0;
}
