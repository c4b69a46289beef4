// Datagrams.
#include "common.inc"

static char buffer[70000];

static long send_to(int socket, int target, const char* bytes, size_t size) {
  const struct sockaddr_in address = address_of(target);
  return sendto(socket, bytes, size, 0, (const struct sockaddr*)&address, sizeof(address));
}

static void boundaries(void) {
  const int server = bound_socket(SOCK_DGRAM);
  const int client = bound_socket(SOCK_DGRAM);
  SHOW(events(server));
  SHOW(write(client, "x", 1));
  SHOW(listen(server, 1));
  SHOW(send_to(client, server, buffer, 65508));
  SHOW(send_to(client, server, "three", 5));
  struct sockaddr_in from;
  struct iovec into = {buffer, 2};
  struct msghdr message = {&from, sizeof(from), &into, 1, NULL, 0, 0};
  SHOW(recv(server, buffer, 1, MSG_PEEK | MSG_TRUNC));
  SHOW(recvmsg(server, &message, 0));
  SHOW(message.msg_flags);
  SHOW(from.sin_port == address_of(client).sin_port);
  SHOW(send_to(client, server, "", 0));
  SHOW(read(server, buffer, 9));
  SHOW(recv(server, buffer, 9, MSG_DONTWAIT));
  SHOW(send_to(client, server, buffer, 65507));
  SHOW(read(server, buffer, sizeof(buffer)));
}

static void connected(void) {
  const int server = bound_socket(SOCK_DGRAM);
  const int stranger = bound_socket(SOCK_DGRAM);
  const int client = bound_socket(SOCK_DGRAM);
  SHOW(connect_to(client, server));
  SHOW(send_to(stranger, client, "no", 2));
  SHOW(send_to(server, client, "yes", 3));
  SHOW(read(client, buffer, 9));
  struct iovec parts[] = {{"a", 1}, {"bc", 2}};
  struct mmsghdr two[] = {{{.msg_iov = parts, .msg_iovlen = 1}, 0},
                          {{.msg_iov = parts + 1, .msg_iovlen = 1}, 0}};
  SHOW(sendmmsg(client, two, 2, 0));
  parts[0] = parts[1] = (struct iovec){buffer, 9};
  SHOW(recvmmsg(server, two, 2, 0, NULL));
  SHOW(two[1].msg_len);
  // The server keeps its port, but takes only the stranger's datagrams.
  connect_to(server, stranger);
  SHOW(write(client, "x", 1));
  await(client, 0);
  SHOW(events(client));
  SHOW(read(client, buffer, 9));
  SHOW(events(client));
}

int main(void) {
  boundaries();
  connected();
}
