// A netlink socket that lists the node's interfaces, addresses and routes (rtnetlink(7)), or its
// sockets (sock_diag(7)). Nothing can be changed.
#include <fmt/format.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <linux/sock_diag.h>
#include <linux/unix_diag.h>
#include <netinet/in.h>
#include <poll.h>

#include <algorithm>
#include <utility>

#include "sim/os/supervisor/net/interfaces.h"
#include "sim/os/supervisor/net/message_queue.h"
#include "sim/os/supervisor/net/raw_bytes.h"
#include "sim/os/supervisor/net/socket.h"

namespace seedbed::guest::net {
namespace {

std::string route_attribute(uint16_t type, const std::string& value) {
  std::string bytes =
      raw_bytes(rtattr{static_cast<uint16_t>(RTA_LENGTH(value.size())), type}) + value;
  bytes.resize(RTA_ALIGN(bytes.size()));
  return bytes;
}

std::string describe_link(const Interface& interface) {
  const ifinfomsg link{.ifi_type = interface.hardware_type,
                       .ifi_index = interface.index,
                       .ifi_flags = interface.flags};
  return raw_bytes(link) + route_attribute(IFLA_IFNAME, std::string(interface.name) + '\0') +
         route_attribute(IFLA_MTU, raw_bytes(interface.mtu)) +
         route_attribute(IFLA_ADDRESS, raw_bytes(interface.hardware_address));
}

std::string describe_address(const Interface& interface) {
  const ifaddrmsg header{.ifa_family = AF_INET,
                         .ifa_prefixlen = static_cast<uint8_t>(interface.prefix_bits),
                         .ifa_flags = IFA_F_PERMANENT,
                         .ifa_scope = static_cast<uint8_t>(Endpoint{interface.address}.is_loopback()
                                                               ? RT_SCOPE_HOST
                                                               : RT_SCOPE_UNIVERSE),
                         .ifa_index = static_cast<uint32_t>(interface.index)};
  const std::string address = raw_bytes(htonl(interface.address));
  return raw_bytes(header) + route_attribute(IFA_ADDRESS, address) +
         route_attribute(IFA_LOCAL, address) +
         route_attribute(IFA_LABEL, std::string(interface.name) + '\0');
}

std::string describe_ipv6_address(const Interface& interface) {
  const ifaddrmsg header{.ifa_family = AF_INET6,
                         .ifa_prefixlen = static_cast<uint8_t>(interface.ipv6_prefix_bits),
                         .ifa_flags = IFA_F_PERMANENT,
                         .ifa_scope = static_cast<uint8_t>(
                             interface.ipv6.is_loopback() ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE),
                         .ifa_index = static_cast<uint32_t>(interface.index)};
  return raw_bytes(header) + route_attribute(IFA_ADDRESS, interface.ipv6.address_bytes(AF_INET6));
}

std::string describe_route(const Interface& interface, uint8_t family) {
  const bool is_ipv6 = family == AF_INET6;
  const rtmsg header{.rtm_family = family,
                     .rtm_dst_len = static_cast<uint8_t>(is_ipv6 ? interface.ipv6_prefix_bits
                                                                 : interface.prefix_bits),
                     .rtm_table = RT_TABLE_MAIN,
                     .rtm_protocol = RTPROT_KERNEL,
                     .rtm_scope = static_cast<uint8_t>(is_ipv6 ? RT_SCOPE_UNIVERSE : RT_SCOPE_LINK),
                     .rtm_type = RTN_UNICAST};
  const Endpoint subnet = is_ipv6 ? Endpoint{.prefix = interface.ipv6.prefix}
                                  : Endpoint{interface.address & interface.netmask()};
  return raw_bytes(header) + route_attribute(RTA_DST, subnet.address_bytes(family)) +
         route_attribute(RTA_OIF, raw_bytes(interface.index));
}

std::string describe_internet_socket(const Socket& socket) {
  const SocketStatus status = socket.status();
  const Endpoint local = socket.local_address().endpoint;
  const Endpoint peer = socket.remote_end();
  const int family = socket.kind.family;
  const auto inode = static_cast<uint32_t>(socket.id.number);
  inet_diag_msg entry{.idiag_family = static_cast<uint8_t>(family),
                      .idiag_state = status.state,
                      .id = {.idiag_sport = htons(local.port),
                             .idiag_dport = htons(peer.port),
                             .idiag_cookie = {inode, 0}},
                      .idiag_rqueue = static_cast<uint32_t>(status.receive_queue),
                      .idiag_wqueue = static_cast<uint32_t>(status.send_queue),
                      .idiag_uid = socket.owner.uid,
                      .idiag_inode = inode};
  local.address_bytes(family).copy(reinterpret_cast<char*>(entry.id.idiag_src), sizeof(in6_addr));
  peer.address_bytes(family).copy(reinterpret_cast<char*>(entry.id.idiag_dst), sizeof(in6_addr));
  if (family == AF_INET) return raw_bytes(entry);
  return raw_bytes(entry) +
         route_attribute(INET_DIAG_SKV6ONLY, raw_bytes(socket.options.ipv6_only != 0));
}

std::string describe_unix_socket(const Socket& socket) {
  const SocketStatus status = socket.status();
  const auto inode = static_cast<uint32_t>(socket.id.number);
  const unix_diag_msg entry{.udiag_family = AF_UNIX,
                            .udiag_type = static_cast<uint8_t>(socket.kind.type),
                            .udiag_state = status.state,
                            .udiag_ino = inode,
                            .udiag_cookie = {inode, 0}};
  const unix_diag_rqlen queues{static_cast<uint32_t>(status.receive_queue),
                               static_cast<uint32_t>(status.send_queue)};
  const std::string path = socket.local_address().path;
  return raw_bytes(entry) + (path.empty() ? "" : route_attribute(UNIX_DIAG_NAME, path)) +
         route_attribute(UNIX_DIAG_RQLEN, raw_bytes(queues));
}

// `operand` is an inet_diag_hostcond: a family, a prefix length, a port or -1, and an address.
bool meets_host_condition(std::string_view operand, Endpoint end, int socket_family) {
  struct Condition {
    uint8_t family;
    uint8_t prefix_bits;
    int port;
  };
  const auto wanted = from_raw_bytes<Condition>(operand);
  if (wanted.port != -1 && wanted.port != end.port) return false;
  if (wanted.family == AF_UNSPEC) return true;
  if (wanted.family == AF_INET ? end.is_ipv6() : wanted.family != socket_family) return false;
  const std::string address = end.address_bytes(wanted.family);
  if (operand.size() < sizeof(wanted) + address.size()) return false;
  for (size_t bit = 0; bit < std::min<size_t>(wanted.prefix_bits, 8 * address.size()); ++bit) {
    if (((address[bit / 8] ^ operand[sizeof(wanted) + bit / 8]) & (0x80 >> bit % 8)) != 0)
      return false;
  }
  return true;
}

// Runs the code of INET_DIAG_REQ_BYTECODE, which accepts by jumping exactly to its end. Returns
// nothing for a condition on anything but addresses and ports.
std::optional<bool> passes_socket_filter(std::string_view code, const Socket& socket) {
  const Endpoint local = socket.local_address().endpoint;
  const Endpoint peer = socket.remote_end();
  while (code.size() >= sizeof(inet_diag_bc_op)) {
    const auto step = from_raw_bytes<inet_diag_bc_op>(code);
    const std::string_view operand = code.substr(sizeof(step));
    const uint16_t port = from_raw_bytes<inet_diag_bc_op>(operand).no;
    bool holds = false;
    switch (step.code) {
      case INET_DIAG_BC_JMP: break;
      case INET_DIAG_BC_S_GE: holds = local.port >= port; break;
      case INET_DIAG_BC_S_LE: holds = local.port <= port; break;
      case INET_DIAG_BC_D_GE: holds = peer.port >= port; break;
      case INET_DIAG_BC_D_LE: holds = peer.port <= port; break;
      case INET_DIAG_BC_S_COND:
        holds = meets_host_condition(operand, local, socket.kind.family);
        break;
      case INET_DIAG_BC_D_COND:
        holds = meets_host_condition(operand, peer, socket.kind.family);
        break;
      default: return std::nullopt;
    }
    const size_t jump = holds ? step.yes : step.no;
    if (jump == 0 || jump > code.size()) return false;
    code.remove_prefix(jump);
  }
  return code.empty();
}

bool asks_for_list(const nlmsghdr& request) { return (request.nlmsg_flags & NLM_F_DUMP) != 0; }

class NetlinkSocket final : public Socket {
 public:
  NetlinkSocket(const NetworkStack& stack, const Kind& socket_kind,
                std::function<SocketList()> list_sockets)
      : Socket(socket_kind),
        interfaces_(interfaces_of(stack)),
        list_sockets_(std::move(list_sockets)) {}

  int64_t bind(const SocketAddress& address) override { return connect(address); }
  int64_t connect(const SocketAddress& address) override {
    return address.family == AF_NETLINK ? 0 : -EINVAL;
  }

  int64_t send(std::string_view bytes, const Envelope& /*envelope*/) override {
    if (bytes.size() <= sizeof(nlmsghdr)) return -EINVAL;
    if (inbox_.cost() >= static_cast<size_t>(options.receive_buffer)) return -ENOBUFS;
    for (std::string_view rest = bytes; !rest.empty();) {
      const auto request = from_raw_bytes<nlmsghdr>(rest);
      if (request.nlmsg_len < sizeof(request) || request.nlmsg_len > rest.size()) break;
      serve(request, rest.substr(sizeof(request), request.nlmsg_len - sizeof(request)));
      rest.remove_prefix(std::min<size_t>(rest.size(), NLMSG_ALIGN(request.nlmsg_len)));
    }
    return std::ssize(bytes);
  }

  int64_t receive(size_t max_bytes, bool peeks, Message& message) override {
    return inbox_.empty() ? -EAGAIN : inbox_.take_datagram(max_bytes, peeks, message);
  }

  SocketAddress local_address() const override { return {AF_NETLINK, {.address = port_id()}}; }
  std::optional<SocketAddress> peer_address() const override { return SocketAddress{AF_NETLINK}; }
  size_t unread_bytes() const override { return inbox_.first_size(); }
  SocketStatus status() const override { return {.receive_queue = inbox_.bytes()}; }
  std::string take_unsupported_request() override { return std::exchange(unsupported_, {}); }
  uint32_t events(const Thread& /*poller*/) const override {
    return POLLOUT | (inbox_.empty() ? 0 : POLLIN);
  }
  uint64_t wakeups() const override { return answers_; }

 private:
  uint32_t port_id() const { return owner.pid; }

  void serve(const nlmsghdr& request, std::string_view body) {
    const int error = !asks_for_list(request)          ? find_link(request, body)
                      : kind.protocol == NETLINK_ROUTE ? list_routing(request, body)
                                                       : list_sockets(request, body);
    if (error == -EOPNOTSUPP)
      unsupported_ =
          fmt::format("netlink protocol {}, request {}", kind.protocol, request.nlmsg_type);
    if (error == 0 && asks_for_list(request)) {
      answer(request, NLMSG_DONE, raw_bytes(0));
    } else if (error != 0 || (request.nlmsg_flags & NLM_F_ACK) != 0) {
      answer(request, NLMSG_ERROR, raw_bytes(nlmsgerr{error, request}));
    }
  }

  int find_link(const nlmsghdr& request, std::string_view body) {
    if (kind.protocol != NETLINK_ROUTE || request.nlmsg_type != RTM_GETLINK) return -EOPNOTSUPP;
    for (const Interface& interface : interfaces_) {
      const std::string name = route_attribute(IFLA_IFNAME, std::string(interface.name) + '\0');
      if (from_raw_bytes<ifinfomsg>(body).ifi_index != interface.index &&
          body.find(name) == std::string_view::npos)
        continue;
      answer(request, RTM_NEWLINK, describe_link(interface));
      return 0;
    }
    return -ENODEV;
  }

  int list_routing(const nlmsghdr& request, std::string_view body) {
    const auto family = from_raw_bytes<uint8_t>(body);
    const auto list = [&](uint16_t type, std::string (*describe)(const Interface&)) {
      for (const Interface& interface : interfaces_) answer(request, type, describe(interface));
    };
    switch (request.nlmsg_type) {
      case RTM_GETLINK: list(RTM_NEWLINK, describe_link); return 0;
      case RTM_GETADDR:
        if (family != AF_INET6) list(RTM_NEWADDR, describe_address);
        for (const Interface& interface : interfaces_) {
          if (family != AF_INET && interface.lists_ipv6)
            answer(request, RTM_NEWADDR, describe_ipv6_address(interface));
        }
        return 0;
      case RTM_GETROUTE:
        if (family != AF_INET6)
          answer(request, RTM_NEWROUTE, describe_route(interfaces_.back(), AF_INET));
        if (family != AF_INET)
          answer(request, RTM_NEWROUTE, describe_route(interfaces_.back(), AF_INET6));
        return 0;
      case RTM_GETNEIGH: return 0;  // there is no ARP
      default: return -EOPNOTSUPP;
    }
  }

  int list_sockets(const nlmsghdr& request, std::string_view body) {
    // A request for Unix sockets begins with the same fields. A longer request has a filter.
    const auto wanted = from_raw_bytes<inet_diag_req_v2>(body);
    if (request.nlmsg_type != SOCK_DIAG_BY_FAMILY || wanted.sdiag_family == AF_NETLINK)
      return -EOPNOTSUPP;
    std::string_view filter;
    if (body.size() > sizeof(wanted) + sizeof(rtattr)) {
      if (from_raw_bytes<rtattr>(body.substr(sizeof(wanted))).rta_type != INET_DIAG_REQ_BYTECODE)
        return -EOPNOTSUPP;
      filter = body.substr(sizeof(wanted) + sizeof(rtattr));
    }
    const auto matches = [](uint16_t port, Endpoint end) {
      return port == 0 || ntohs(port) == end.port;
    };
    for (const Socket* socket : list_sockets_()) {
      if (socket->kind.family != wanted.sdiag_family ||
          socket->kind.protocol != wanted.sdiag_protocol ||
          (wanted.idiag_states >> socket->status().state & 1) == 0)
        continue;
      const std::optional<bool> passes = passes_socket_filter(filter, *socket);
      if (!passes) return -EOPNOTSUPP;
      if (!*passes) continue;
      if (socket->kind.family == AF_UNIX) {
        answer(request, SOCK_DIAG_BY_FAMILY, describe_unix_socket(*socket));
      } else if (matches(wanted.id.idiag_sport, socket->local_address().endpoint) &&
                 matches(wanted.id.idiag_dport, socket->remote_end())) {
        answer(request, SOCK_DIAG_BY_FAMILY, describe_internet_socket(*socket));
      }
    }
    return 0;
  }

  void answer(const nlmsghdr& request, uint16_t type, const std::string& body) {
    const bool is_part = type != NLMSG_ERROR && asks_for_list(request);
    const nlmsghdr header{.nlmsg_len = static_cast<uint32_t>(NLMSG_LENGTH(body.size())),
                          .nlmsg_type = type,
                          .nlmsg_flags = is_part ? uint16_t{NLM_F_MULTI} : uint16_t{0},
                          .nlmsg_seq = request.nlmsg_seq,
                          .nlmsg_pid = port_id()};
    inbox_.push({raw_bytes(header) + body, {.address = peer_address()}});
    ++answers_;
  }

  std::array<Interface, 2> interfaces_;
  std::function<SocketList()> list_sockets_;
  std::string unsupported_;
  MessageQueue inbox_;
  uint64_t answers_ = 0;
};

}  // namespace

std::shared_ptr<Socket> open_netlink_socket(const NetworkStack& stack, const Socket::Kind& kind,
                                            std::function<SocketList()> list_sockets) {
  return std::make_shared<NetlinkSocket>(stack, kind, std::move(list_sockets));
}

}  // namespace seedbed::guest::net
