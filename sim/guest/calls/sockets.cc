// Socket pairs. There is no network: other sockets are unsupported.
#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>

#include <array>

#include "sim/guest/calls/io.h"
#include "sim/guest/calls/table.h"

namespace seedbed::guest {
namespace {

constexpr size_t kSocketCapacity = 208 << 10;
constexpr int kSocketTypeMask = 0xf;

// A Unix socket that finds no listener. The C library tries one to reach its name service cache.
class LoneSocket final : public Description {
 public:
  int64_t read(Thread&, size_t, std::string&) override { return -ENOTCONN; }
  int64_t write(Thread&, std::string_view) override { return -ENOTCONN; }
  uint32_t events(const Thread& /*poller*/) const override { return POLLOUT | POLLHUP; }
  mode_t type() const override { return S_IFSOCK; }
};

// The socket in the first argument; null if it is not connected.
Stream* connected_socket(const Call& call) {
  Description& description = *call.description(call.integer(0));
  if (description.type() != S_IFSOCK) throw CallError{ENOTSOCK};
  return dynamic_cast<Stream*>(&description);
}

Outcome sys_socket(const Call& call) {
  const int family = call.integer(0);
  if (family == AF_UNIX) return call.install(std::make_shared<LoneSocket>(), call.integer(1));
  return call.unsupported(family == AF_INET    ? "AF_INET"
                          : family == AF_INET6 ? "AF_INET6"
                                               : fmt::format("family {}", family),
                          EAFNOSUPPORT);
}

Outcome sys_connect(const Call& call) {
  return connected_socket(call) != nullptr ? -EISCONN : -ENOENT;
}

Outcome sys_socketpair(const Call& call) {
  if (call.integer(0) != AF_UNIX) return -EOPNOTSUPP;
  const bool has_messages = (call.integer(1) & kSocketTypeMask) != SOCK_STREAM;
  const auto forth = std::make_shared<Channel>(kSocketCapacity, has_messages);
  const auto back = std::make_shared<Channel>(kSocketCapacity, has_messages);
  const auto install = [&](Stream::Channels channels) {
    return static_cast<int>(call.install(std::make_shared<Stream>(channels), call.integer(1)));
  };
  call.write(call[3], std::array{install({back, forth}), install({forth, back})});
  return 0;
}

Outcome sys_shutdown(const Call& call) {
  Stream* const socket = connected_socket(call);
  if (socket == nullptr) return -ENOTCONN;
  if (call.integer(1) != SHUT_WR) socket->shut_down_reading();
  if (call.integer(1) != SHUT_RD) socket->shut_down_writing();
  return 0;
}

// Writes as much of `value` as the length at `length` allows, and then its true length.
template <class T>
Outcome write_with_length(const Call& call, Address address, Address length, const T& value) {
  const std::string_view bytes(reinterpret_cast<const char*>(&value), sizeof(value));
  call.write_bytes(address, bytes.substr(0, call.read<socklen_t>(length)));
  call.write(length, socklen_t{sizeof(value)});
  return 0;
}

Outcome sys_getsockname(const Call& call) {
  connected_socket(call);
  return write_with_length(call, call[1], call[2], sa_family_t{AF_UNIX});
}

Outcome sys_getpeername(const Call& call) {
  return connected_socket(call) == nullptr ? -ENOTCONN : sys_getsockname(call);
}

Outcome sys_getsockopt(const Call& call) {
  const Stream* const socket = connected_socket(call);
  if (call.integer(1) != SOL_SOCKET) return -EOPNOTSUPP;
  const bool has_messages = socket != nullptr && socket->input()->keeps_boundaries();
  int value = 0;
  switch (call.integer(2)) {
    case SO_TYPE: value = has_messages ? SOCK_DGRAM : SOCK_STREAM; break;
    case SO_DOMAIN: value = AF_UNIX; break;
    case SO_SNDBUF:
    case SO_RCVBUF: value = kSocketCapacity; break;
    default: break;
  }
  return write_with_length(call, call[3], call[4], value);
}

Outcome sys_setsockopt(const Call& call) {
  connected_socket(call);
  const int option = call.integer(2);
  return option == SO_RCVTIMEO || option == SO_SNDTIMEO ? call.unsupported("timeout", ENOPROTOOPT)
                                                        : 0;
}

Outcome sys_sendto(const Call& call) {
  connected_socket(call);
  return transmit(call, {{call[1], call[2]}}, call.integer(3));
}

Outcome sys_recvfrom(const Call& call) {
  connected_socket(call);
  if (call[4] != 0) call.write(call[5], socklen_t{0});
  return receive(call, {{call[1], call[2]}}, call.integer(3));
}

Buffers buffers_of(const Call& call, const msghdr& message) {
  return read_buffers(call, reinterpret_cast<Address>(message.msg_iov), message.msg_iovlen);
}

Outcome sys_sendmsg(const Call& call) {
  connected_socket(call);
  const auto message = call.read<msghdr>(call[1]);
  if (message.msg_controllen > 0) return call.unsupported("ancillary data", EINVAL);
  return transmit(call, buffers_of(call, message), call.integer(2));
}

Outcome sys_recvmsg(const Call& call) {
  connected_socket(call);
  auto message = call.read<msghdr>(call[1]);
  message.msg_namelen = 0;
  message.msg_controllen = 0;
  message.msg_flags = 0;
  call.write(call[1], message);
  return receive(call, buffers_of(call, message), call.integer(2));
}

}  // namespace

Family socket_calls() {
  return {{"socket", sys_socket},           {"connect", sys_connect},
          {"socketpair", sys_socketpair},   {"shutdown", sys_shutdown},
          {"getsockname", sys_getsockname}, {"getpeername", sys_getpeername},
          {"getsockopt", sys_getsockopt},   {"setsockopt", sys_setsockopt},
          {"sendto", sys_sendto},           {"recvfrom", sys_recvfrom},
          {"sendmsg", sys_sendmsg},         {"recvmsg", sys_recvmsg}};
}

}  // namespace seedbed::guest
