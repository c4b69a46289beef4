// bind, listen, connect and accept.
#include "common.inc"

static void errors_of_a_new_socket(void) {
  char byte;
  struct sockaddr_in peer = any_loopback_port();
  socklen_t size = sizeof(peer);
  const int fresh = socket(AF_INET, SOCK_STREAM, 0);
  SHOW(events(fresh));
  SHOW(read(fresh, &byte, 1));
  SHOW(send(fresh, "x", 1, MSG_NOSIGNAL));
  SHOW(accept(fresh, NULL, NULL));
  SHOW(shutdown(fresh, SHUT_RDWR));
  SHOW(getpeername(fresh, (struct sockaddr*)&peer, &size));
  SHOW(bind(fresh, (struct sockaddr*)&peer, 3));
  SHOW(address_of(fresh).sin_port);
  SHOW(listen(1, 1));
}

static void refusals(void) {
  const int deaf = bound_socket(SOCK_STREAM);
  const int blocking = socket(AF_INET, SOCK_STREAM, 0);
  SHOW(connect_to(blocking, deaf));
  const int hasty = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  SHOW(connect_to(hasty, deaf));
  await(hasty, POLLOUT);
  SHOW(events(hasty));
  SHOW(get_option(hasty, SOL_SOCKET, SO_ERROR));
  SHOW(get_option(hasty, SOL_SOCKET, SO_ERROR));
  SHOW(connect_to(hasty, deaf));
  listen(deaf, 1);
  SHOW(connect_to(blocking, deaf));
}

static void accept_queue(void) {
  const int listener = bound_socket(SOCK_STREAM | SOCK_NONBLOCK);
  SHOW(listen(listener, 0));
  SHOW(events(listener));
  SHOW(accept(listener, NULL, NULL));
  const int first = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  SHOW(connect_to(first, listener));
  await(first, POLLOUT);
  await(listener, POLLIN);
  SHOW(connect_to(first, listener));
  SHOW(connect_to(first, listener));
  // The queue is full, so this SYN is answered only when it is sent again.
  const int second = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  SHOW(connect_to(second, listener));
  SHOW(connect_to(second, listener));
  SHOW(events(second));
  struct sockaddr_in peer = {0};
  socklen_t size = sizeof(peer);
  const int accepted = accept4(listener, (struct sockaddr*)&peer, &size, SOCK_CLOEXEC);
  SHOW(size);
  SHOW(peer.sin_port == address_of(first).sin_port);
  puts(inet_ntoa(peer.sin_addr));
  SHOW(fcntl(accepted, F_GETFD));
  SHOW(fcntl(accepted, F_GETFL));
  await(second, POLLOUT);
  await(listener, POLLIN);
  SHOW(get_option(second, SOL_SOCKET, SO_ERROR));
  close(listener);
  await(second, 0);
  SHOW(get_option(second, SOL_SOCKET, SO_ERROR));
}

static void shared_ports(int option) {
  const int first = socket(AF_INET, SOCK_STREAM, 0);
  const int second = socket(AF_INET, SOCK_STREAM, 0);
  set_option(first, SOL_SOCKET, option, 1);
  SHOW(bind_to(first, any_loopback_port()));
  SHOW(bind_to(first, any_loopback_port()));
  SHOW(bind_to(second, address_of(first)));
  set_option(second, SOL_SOCKET, option, 1);
  SHOW(bind_to(second, address_of(first)));
  SHOW(listen(first, 1));
  SHOW(listen(second, 1));
}

int main(void) {
  errors_of_a_new_socket();
  refusals();
  accept_queue();
  shared_ports(SO_REUSEADDR);
  shared_ports(SO_REUSEPORT);
}
