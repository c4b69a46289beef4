// Creating and connecting sockets. The supervisor serves them all: the kernel never opens one.
#include "sim/os/supervisor/calls/sockets.h"

#include <fmt/format.h>
#include <linux/netlink.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "sim/os/supervisor/calls/table.h"
#include "sim/os/supervisor/net/proc_net.h"

namespace seedbed::guest {
namespace {

constexpr int kSocketFlags = SOCK_CLOEXEC | SOCK_NONBLOCK;
constexpr int kSocketTypeBits = 0xf;
// The default of somaxconn.
constexpr uint32_t kMaxBacklog = 4096;

std::shared_ptr<net::Socket> owned_by_caller(const Call& call,
                                             std::shared_ptr<net::Socket> socket) {
  const Credentials& ids = call.process.credentials;
  socket->owner = {call.process.id, ids.user.effective, ids.group.effective};
  return socket;
}

std::shared_ptr<net::Socket> new_unix_socket(const Call& call) {
  if (call.integer(2) != 0 && call.integer(2) != PF_UNIX) throw CallError{EPROTONOSUPPORT};
  int type = call.integer(1) & ~kSocketFlags;
  if (type == SOCK_RAW) type = SOCK_DGRAM;
  if (type != SOCK_STREAM && type != SOCK_DGRAM && type != SOCK_SEQPACKET)
    throw CallError{ESOCKTNOSUPPORT};
  return owned_by_caller(call, net::open_unix_socket(call.kernel.options.network, type));
}

Outcome open_internet_socket(const Call& call) {
  const auto& network = call.kernel.options.network;
  const int family = call.integer(0);
  const int type = call.integer(1) & ~kSocketFlags;
  const int protocol = call.integer(2);
  if (type == SOCK_STREAM && (protocol == 0 || protocol == IPPROTO_TCP))
    return call.install(owned_by_caller(call, net::open_tcp_socket(network, family)),
                        call.integer(1));
  if (type == SOCK_DGRAM && (protocol == 0 || protocol == IPPROTO_UDP))
    return call.install(owned_by_caller(call, net::open_udp_socket(network, family)),
                        call.integer(1));
  // Go tries multipath TCP first, and then does without.
  if (protocol == IPPROTO_MPTCP) return -EPROTONOSUPPORT;
  return call.unsupported(fmt::format("{}, type {}, protocol {}",
                                      family == AF_INET ? "AF_INET" : "AF_INET6", type, protocol),
                          EPROTONOSUPPORT);
}

Outcome open_netlink(const Call& call) {
  const net::Socket::Kind kind{AF_NETLINK, call.integer(1) & ~kSocketFlags, call.integer(2)};
  if (kind.type != SOCK_RAW && kind.type != SOCK_DGRAM) return -ESOCKTNOSUPPORT;
  if (kind.protocol != NETLINK_ROUTE && kind.protocol != NETLINK_SOCK_DIAG)
    return call.unsupported(fmt::format("AF_NETLINK, protocol {}", kind.protocol), EPROTONOSUPPORT);
  const auto list = [&kernel = call.kernel] { return net::listed_sockets(kernel); };
  const auto socket = net::open_netlink_socket(*call.kernel.options.network, kind, list);
  return call.install(owned_by_caller(call, socket), call.integer(1));
}

Outcome sys_socket(const Call& call) {
  call.flags(1, kSocketTypeBits | kSocketFlags);
  const int family = call.integer(0);
  if (family == AF_UNIX) return call.install(new_unix_socket(call), call.integer(1));
  if (call.kernel.options.network != nullptr) {
    if (family == AF_INET || family == AF_INET6) return open_internet_socket(call);
    if (family == AF_NETLINK) return open_netlink(call);
  }
  return call.unsupported(family == AF_INET    ? "AF_INET"
                          : family == AF_INET6 ? "AF_INET6"
                                               : fmt::format("family {}", family),
                          EAFNOSUPPORT);
}

Outcome sys_socketpair(const Call& call) {
  call.flags(1, kSocketTypeBits | kSocketFlags);
  if (call.integer(0) != AF_UNIX) return -EOPNOTSUPP;
  const std::shared_ptr<net::Socket> first = new_unix_socket(call);
  const std::shared_ptr<net::Socket> second = new_unix_socket(call);
  net::join_unix_sockets(*first, *second);
  // Whatever can fail comes first, so that a failure leaves no descriptor open.
  const int lower = call.free_descriptor();
  call.write_array(call[3], std::vector{lower, call.free_descriptor(lower + 1)});
  call.install(first, call.integer(1));
  call.install(second, call.integer(1));
  return 0;
}

Buffer address_argument(const Call& call) { return {call[1], static_cast<socklen_t>(call[2])}; }

Outcome sys_bind(const Call& call) {
  const std::shared_ptr<net::Socket> socket = socket_of(call);
  if (call.kernel.options.network == nullptr) return call.unsupported();
  return bind_to_address(call, socket, address_argument(call));
}

Outcome sys_listen(const Call& call) {
  return owned_by_caller(call, socket_of(call))
      ->listen(std::min(static_cast<uint32_t>(call[1]), kMaxBacklog));
}

Outcome sys_connect(const Call& call) {
  const std::shared_ptr<net::Socket> socket = owned_by_caller(call, socket_of(call));
  const net::SocketAddress address = read_destination(call, address_argument(call));
  const auto is_pending = [](int64_t result) {
    return result == -EINPROGRESS || result == -EALREADY || result == -EAGAIN;
  };
  const int64_t first = socket->connect(address);
  if (!is_pending(first)) return first;
  if (!may_block(*socket, 0)) return first == -EINPROGRESS ? first : call.fruitless(first);
  const auto attempt = [=]() -> Outcome {
    const int64_t result = socket->connect(address);
    return is_pending(result) ? std::nullopt : Outcome(result);
  };
  return wait_on_socket(call, socket->options.send_timeout,
                        {.attempt = attempt, .on_timeout = first});
}

Outcome sys_accept4(const Call& call) {
  const std::shared_ptr<net::Socket> listener = socket_of(call);
  call.flags(3, kSocketFlags);
  call.free_descriptor();
  const auto attempt = [=]() -> Outcome {
    // At the limit of descriptors, the connection stays in the queue.
    if (listener->status().receive_queue > 0) call.free_descriptor();
    std::shared_ptr<net::Socket> accepted;
    const int64_t result = listener->accept(accepted);
    if (result < 0) return result == -EAGAIN ? std::nullopt : Outcome(result);
    if (call[1] != 0)
      write_address(call, encode_address(accepted->accepted_from()), call[1], call[2]);
    return call.install(owned_by_caller(call, std::move(accepted)), call.integer(3));
  };
  Wait wait{.attempt = attempt, .on_timeout = -EAGAIN};
  if (!may_block(*listener, 0)) wait.deadline = call.kernel.after({});
  return wait_on_socket(call, listener->options.receive_timeout, std::move(wait));
}

Outcome sys_shutdown(const Call& call) {
  const std::shared_ptr<net::Socket> socket = socket_of(call);
  const int how = call.integer(1);
  if (how != SHUT_RD && how != SHUT_WR && how != SHUT_RDWR) return -EINVAL;
  return socket->shut_down(how != SHUT_WR, how != SHUT_RD);
}

Outcome sys_getsockname(const Call& call) {
  write_address(call, encode_address(socket_of(call)->local_address()), call[1], call[2]);
  return 0;
}

Outcome sys_getpeername(const Call& call) {
  const std::optional<net::SocketAddress> peer = socket_of(call)->peer_address();
  if (!peer) return -ENOTCONN;
  write_address(call, encode_address(*peer), call[1], call[2]);
  return 0;
}

}  // namespace

std::shared_ptr<net::Socket> socket_of(const Call& call) {
  const std::shared_ptr<Description>& description = call.description(call.integer(0));
  if (description->type() != S_IFSOCK) throw CallError{ENOTSOCK};
  return std::static_pointer_cast<net::Socket>(description);
}

bool may_block(const net::Socket& socket, int flags) {
  return (socket.flags & O_NONBLOCK) == 0 && (flags & MSG_DONTWAIT) == 0;
}

Outcome wait_on_socket(const Call& call, Duration timeout, Wait wait) {
  // signal(7): a call with a timeout is never restarted after a handler.
  if (timeout == Duration::zero()) {
    wait.on_signal = Wait::OnSignal::kRestart;
  } else if (!wait.deadline) {
    wait.deadline = call.kernel.after(timeout);
  }
  return call.wait(std::move(wait));
}

Family socket_calls() {
  return {{"socket", sys_socket},
          {"socketpair", sys_socketpair},
          {"bind", sys_bind},
          {"listen", sys_listen},
          {"connect", sys_connect},
          {"accept", [](const Call& c) { return sys_accept4(c.with(c[0], c[1], c[2], 0)); }},
          {"accept4", sys_accept4},
          {"shutdown", sys_shutdown},
          {"getsockname", sys_getsockname},
          {"getpeername", sys_getpeername}};
}

}  // namespace seedbed::guest
