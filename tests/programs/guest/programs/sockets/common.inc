// Each program in this folder prints the same under the supervisor as on the host's loopback. They
// wait for every effect with poll(2), so the host's load does not change what they print.
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

static inline long show(const char* call, long result) {
  if (result < 0) printf("%s: %s\n", call, strerrorname_np(errno));
  if (result >= 0) printf("%s: %ld\n", call, result);
  fflush(stdout);
  return result;
}
#define SHOW(call) show(#call, (long)(call))

static inline int events(int socket) {
  struct pollfd entry = {socket, POLLIN | POLLOUT | POLLRDHUP, 0};
  poll(&entry, 1, 0);
  return entry.revents;
}

// With `wanted` 0, waits for an error or a hang-up.
static inline void await(int socket, short wanted) {
  struct pollfd entry = {socket, wanted, 0};
  poll(&entry, 1, -1);
}

static inline int get_option(int socket, int level, int name) {
  int value = 0;
  socklen_t size = sizeof(value);
  return getsockopt(socket, level, name, &value, &size) < 0 ? -1 : value;
}

static inline int set_option(int socket, int level, int name, int value) {
  return setsockopt(socket, level, name, &value, sizeof(value));
}

static inline struct sockaddr_in address_of(int socket) {
  struct sockaddr_in address;
  socklen_t size = sizeof(address);
  getsockname(socket, (struct sockaddr*)&address, &size);
  return address;
}

static inline int bind_to(int socket, struct sockaddr_in address) {
  return bind(socket, (struct sockaddr*)&address, sizeof(address));
}

static inline int connect_to(int socket, int target) {
  const struct sockaddr_in address = address_of(target);
  return connect(socket, (const struct sockaddr*)&address, sizeof(address));
}

static inline struct sockaddr_in any_loopback_port(void) {
  return (struct sockaddr_in){.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
}

static inline int bound_socket(int type) {
  const int bound = socket(AF_INET, type, 0);
  bind_to(bound, any_loopback_port());
  return bound;
}

static inline void tcp_pair(int* client, int* server) {
  const int listener = bound_socket(SOCK_STREAM);
  listen(listener, 1);
  *client = socket(AF_INET, SOCK_STREAM, 0);
  connect_to(*client, listener);
  *server = accept(listener, NULL, NULL);
  close(listener);
}
