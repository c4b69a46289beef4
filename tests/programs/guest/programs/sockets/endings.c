// Half-close, close and resets.
#include "common.inc"

static char buffer[9];
static volatile sig_atomic_t broken_pipes;
static void count_broken_pipe(int number) { broken_pipes += number == SIGPIPE; }

static void half_close(void) {
  int a, b;
  tcp_pair(&a, &b);
  SHOW(write(a, "last", 4));
  SHOW(shutdown(a, SHUT_WR));
  await(b, POLLRDHUP);
  SHOW(events(a));
  SHOW(events(b));
  SHOW(read(b, buffer, 9));
  SHOW(read(b, buffer, 9));
  SHOW(write(a, "x", 1));
  SHOW(send(a, "x", 1, MSG_NOSIGNAL));
  SHOW(broken_pipes);
  SHOW(write(b, "answer", 6));
  close(b);
  await(a, POLLRDHUP);
  SHOW(events(a));
  SHOW(read(a, buffer, 9));
  SHOW(read(a, buffer, 9));
}

static void write_to_a_closed_peer(void) {
  int a, b;
  tcp_pair(&a, &b);
  const int copy = dup(b);
  close(b);
  SHOW(events(a));
  close(copy);
  SHOW(read(a, buffer, 9));
  SHOW(write(a, "x", 1));
  await(a, 0);
  SHOW(events(a));
  SHOW(read(a, buffer, 9));
  SHOW(write(a, "x", 1));
  SHOW(broken_pipes);
}

static void close_with_unread_bytes(void) {
  int a, b;
  tcp_pair(&a, &b);
  SHOW(write(a, "unread", 6));
  SHOW(write(b, "early", 5));
  await(a, POLLIN);
  await(b, POLLIN);
  close(b);
  await(a, 0);
  SHOW(events(a));
  SHOW(read(a, buffer, 9));
  SHOW(read(a, buffer, 9));
  SHOW(read(a, buffer, 9));
  SHOW(write(a, "x", 1));
  SHOW(shutdown(a, SHUT_RDWR));
}

static void close_without_lingering(void) {
  int a, b;
  tcp_pair(&a, &b);
  setsockopt(b, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger));
  close(b);
  await(a, 0);
  SHOW(write(a, "x", 1));
  SHOW(broken_pipes);
}

static void killed_peer(void) {
  int a, b, status;
  tcp_pair(&a, &b);
  const pid_t child = fork();
  if (child == 0) pause();
  close(b);
  kill(child, SIGKILL);
  SHOW(read(a, buffer, 9));
  wait(NULL);
  if (fork() == 0) {
    signal(SIGPIPE, SIG_DFL);
    while (write(a, "x", 1) > 0) await(a, 0);
    _exit(0);
  }
  wait(&status);
  SHOW(WTERMSIG(status));
}

int main(void) {
  signal(SIGPIPE, count_broken_pipe);
  half_close();
  write_to_a_closed_peer();
  close_with_unread_bytes();
  close_without_lingering();
  killed_peer();
}
