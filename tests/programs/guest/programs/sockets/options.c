// Socket options, and the timeouts among them.
#include <sys/time.h>

#include "common.inc"

#define TRY(socket, level, name, value)         \
  SHOW(set_option(socket, level, name, value)); \
  SHOW(get_option(socket, level, name))

static void ignore(int number) { (void)number; }

static void values(void) {
  const int listener = bound_socket(SOCK_STREAM);
  SHOW(get_option(listener, SOL_SOCKET, SO_TYPE));
  SHOW(get_option(listener, SOL_SOCKET, SO_DOMAIN));
  SHOW(get_option(listener, SOL_SOCKET, SO_PROTOCOL));
  TRY(listener, SOL_SOCKET, SO_KEEPALIVE, 7);
  TRY(listener, SOL_SOCKET, SO_RCVBUF, 10000);
  TRY(listener, SOL_SOCKET, SO_SNDBUF, 20000);
  TRY(listener, IPPROTO_TCP, TCP_NODELAY, 1);
  TRY(listener, IPPROTO_TCP, TCP_KEEPIDLE, 300);
  TRY(listener, IPPROTO_TCP, TCP_KEEPIDLE, 0);
  TRY(listener, IPPROTO_TCP, TCP_KEEPINTVL, 100);
  TRY(listener, IPPROTO_TCP, TCP_KEEPCNT, 3);
  TRY(listener, IPPROTO_TCP, TCP_USER_TIMEOUT, 20000);
  TRY(listener, IPPROTO_IP, IP_TOS, 16);
  SHOW(set_option(listener, IPPROTO_IPV6, IPV6_V6ONLY, 1));
  SHOW(setsockopt(listener, SOL_SOCKET, SO_KEEPALIVE, "x", 1));
  listen(listener, 1);
  SHOW(get_option(listener, SOL_SOCKET, SO_ACCEPTCONN));
  connect_to(socket(AF_INET, SOCK_STREAM, 0), listener);
  const int accepted = accept(listener, NULL, NULL);
  SHOW(get_option(accepted, IPPROTO_TCP, TCP_NODELAY));
  SHOW(get_option(accepted, IPPROTO_TCP, TCP_KEEPIDLE));
  SHOW(get_option(accepted, IPPROTO_TCP, TCP_INFO) & 0xff);
}

static void timeouts(void) {
  static char buffer[1 << 16];
  struct timeval brief = {0, 20000};
  int a, b;
  tcp_pair(&a, &b);
  const int listener = bound_socket(SOCK_STREAM);
  listen(listener, 1);
  setsockopt(listener, SOL_SOCKET, SO_RCVTIMEO, &brief, sizeof(brief));
  setsockopt(a, SOL_SOCKET, SO_RCVTIMEO, &brief, sizeof(brief));
  setsockopt(a, SOL_SOCKET, SO_SNDTIMEO, &brief, sizeof(brief));
  SHOW(accept(listener, NULL, NULL));
  SHOW(read(a, buffer, 9));
  SHOW(write(b, "part", 4));
  await(a, POLLIN);
  SHOW(recv(a, buffer, 9, MSG_WAITALL));
  long size;
  while ((size = write(a, buffer, sizeof(buffer))) > 0) continue;
  SHOW(size);
  // A call with a timeout is not restarted, in spite of SA_RESTART.
  setsockopt(a, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){100, 0}, sizeof(brief));
  socklen_t length = sizeof(brief);
  getsockopt(a, SOL_SOCKET, SO_RCVTIMEO, &brief, &length);
  SHOW(brief.tv_sec);
  signal(SIGALRM, ignore);
  ualarm(10000, 10000);
  SHOW(read(a, buffer, 9));
}

int main(void) {
  values();
  timeouts();
}
