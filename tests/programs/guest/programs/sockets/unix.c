// Unix sockets.
#include <stddef.h>
#include <sys/stat.h>
#include <sys/un.h>

#include "common.inc"

static char buffer[99];

// A name that begins with @ is abstract.
static int at(int (*call)(int, __CONST_SOCKADDR_ARG, socklen_t), int socket, const char* name) {
  struct sockaddr_un address = {AF_UNIX, ""};
  snprintf(address.sun_path, sizeof(address.sun_path), "%s", name);
  if (name[0] == '@') address.sun_path[0] = '\0';
  return call(socket, (struct sockaddr*)&address,
              offsetof(struct sockaddr_un, sun_path) + strlen(name));
}

static void paths(void) {
  const int listener = socket(AF_UNIX, SOCK_STREAM, 0);
  const int client = socket(AF_UNIX, SOCK_STREAM, 0);
  SHOW(at(connect, client, "first"));
  SHOW(at(connect, client, "."));
  SHOW(at(bind, listener, "none/first"));
  SHOW(at(bind, listener, "first"));
  SHOW(at(connect, client, "first"));
  SHOW(listen(listener, 0));
  struct stat status;
  stat("first", &status);
  SHOW(S_ISSOCK(status.st_mode));
  SHOW(chmod("first", 0700));
  SHOW(rename("first", "second"));
  SHOW(at(connect, socket(AF_UNIX, SOCK_DGRAM, 0), "second"));
  SHOW(at(connect, client, "second"));
  SHOW(at(connect, socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0), "second"));
  SHOW(write(client, "early", 5));
  SHOW(events(listener));
  struct sockaddr_un name;
  socklen_t size = sizeof(name);
  const int server = accept(listener, (struct sockaddr*)&name, &size);
  SHOW(size);
  size = sizeof(name);
  getpeername(client, (struct sockaddr*)&name, &size);
  printf("%s %d\n", name.sun_path, (int)size);
  SHOW(get_option(server, SOL_SOCKET, SO_PEERCRED) == getpid());
  SHOW(read(server, buffer, 2));
  close(server);
  SHOW(events(client));
  SHOW(read(client, buffer, 9));
  SHOW(read(client, buffer, 9));
  SHOW(send(client, "x", 1, MSG_NOSIGNAL));
  close(listener);
  const int late = socket(AF_UNIX, SOCK_STREAM, 0);
  SHOW(at(connect, late, "second"));
  SHOW(at(bind, late, "second"));
  SHOW(unlink("second"));
  SHOW(at(bind, late, "second"));
}

static void abstract_datagrams(void) {
  char name[32];
  snprintf(name, sizeof(name), "@seedbed-test-%09d", (int)getpid());
  const int server = socket(AF_UNIX, SOCK_DGRAM, 0);
  const int client = socket(AF_UNIX, SOCK_DGRAM, 0);
  SHOW(at(bind, server, name));
  SHOW(at(bind, client, name));
  SHOW(at(bind, client, ""));
  SHOW(write(client, "x", 1));
  SHOW(at(connect, client, name));
  SHOW(write(client, "one", 3));
  SHOW(write(client, "four", 4));
  struct sockaddr_un from;
  socklen_t size = sizeof(from);
  SHOW(recvfrom(server, buffer, 2, 0, (struct sockaddr*)&from, &size));
  SHOW(size);
  SHOW(sendto(server, "back", 4, 0, (struct sockaddr*)&from, size));
  SHOW(read(server, buffer, 9));
  SHOW(read(client, buffer, 9));
  close(server);
  SHOW(write(client, "x", 1));
}

static void passed_descriptors(void) {
  int pair[2], client, server;
  socketpair(AF_UNIX, SOCK_STREAM, 0, pair);
  tcp_pair(&client, &server);
  _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(int))];
  struct iovec bytes = {buffer, 1};
  struct msghdr message = {NULL, 0, &bytes, 1, control, sizeof(control), 0};
  *CMSG_FIRSTHDR(&message) = (struct cmsghdr){CMSG_LEN(sizeof(int)), SOL_SOCKET, SCM_RIGHTS};
  memcpy(CMSG_DATA(CMSG_FIRSTHDR(&message)), &server, sizeof(int));
  SHOW(sendmsg(pair[0], &message, 0));
  SHOW(write(pair[0], "more", 4));
  close(server);
  memset(control, 0, sizeof(control));
  bytes.iov_len = 9;
  SHOW(recvmsg(pair[1], &message, 0));
  const struct cmsghdr* const received = CMSG_FIRSTHDR(&message);
  if (received == NULL) exit(1);
  memcpy(&server, CMSG_DATA(received), sizeof(int));
  SHOW(write(server, "passed", 6));
  SHOW(read(client, buffer, 9));
}

int main(void) {
  paths();
  abstract_datagrams();
  passed_descriptors();
}
