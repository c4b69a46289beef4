// setsockopt(2), getsockopt(2), and the commands of ioctl(2) for sockets.
#include <fmt/format.h>
#include <linux/netlink.h>
#include <linux/sockios.h>
#include <net/if.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/ioctl.h>
#include <sys/time.h>

#include <algorithm>
#include <climits>
#include <cstring>

#include "sim/os/supervisor/calls/descriptors.h"
#include "sim/os/supervisor/calls/sockets.h"
#include "sim/os/supervisor/calls/table.h"
#include "sim/os/supervisor/net/interfaces.h"
#include "sim/os/supervisor/net/tcp.h"

namespace seedbed::guest {
namespace {

using net::SocketOptions;

// An option whose value is an int.
struct IntegerOption {
  int level = 0;
  int name = 0;
  int SocketOptions::*field = nullptr;  // null: the option changes nothing in a simulation
  int min = 0;
  int max = 1;      // 1: a flag, which any value but 0 sets
  int initial = 0;  // of an option without a field; also what -1 selects, if that is `min`
};

constexpr int kMaxKeepAliveSeconds = 32767;
// The headers of Linux 4.18 lack these.
constexpr int kIpv6MulticastAll = 29;
constexpr int kNetlinkStrictCheck = 12;

constexpr IntegerOption kIntegerOptions[] = {
    {SOL_SOCKET, SO_REUSEADDR, &SocketOptions::reuse_address},
    {SOL_SOCKET, SO_REUSEPORT, &SocketOptions::reuse_port},
    {SOL_SOCKET, SO_KEEPALIVE, &SocketOptions::keep_alive},
    {SOL_SOCKET, SO_SNDBUF, &SocketOptions::send_buffer, INT_MIN, INT_MAX},
    {SOL_SOCKET, SO_RCVBUF, &SocketOptions::receive_buffer, INT_MIN, INT_MAX},
    {SOL_SOCKET, SO_PASSCRED, &SocketOptions::pass_credentials},
    {SOL_SOCKET, SO_INCOMING_CPU, nullptr, INT_MIN, INT_MAX, -1},
    {SOL_SOCKET, SO_BUSY_POLL, nullptr, 0, INT_MAX},
    {SOL_SOCKET, SO_BROADCAST},
    {SOL_SOCKET, SO_DONTROUTE},
    {SOL_SOCKET, SO_OOBINLINE, &SocketOptions::urgent_inline},
    {SOL_SOCKET, SO_PRIORITY, nullptr, 0, 6},
    {IPPROTO_TCP, TCP_KEEPIDLE, &SocketOptions::keep_idle_seconds, 1, kMaxKeepAliveSeconds},
    {IPPROTO_TCP, TCP_KEEPINTVL, &SocketOptions::keep_interval_seconds, 1, kMaxKeepAliveSeconds},
    {IPPROTO_TCP, TCP_KEEPCNT, &SocketOptions::keep_probes, 1, 127},
    {IPPROTO_TCP, TCP_SYNCNT, &SocketOptions::syn_retries, 1, 127},
    {IPPROTO_TCP, TCP_USER_TIMEOUT, &SocketOptions::user_timeout_ms, 0, INT_MAX},
    {IPPROTO_TCP, TCP_NODELAY},
    {IPPROTO_TCP, TCP_CORK},
    {IPPROTO_TCP, TCP_QUICKACK, nullptr, 0, 1, 1},
    {IPPROTO_TCP, TCP_MAXSEG, nullptr, 0, INT_MAX, net::TcpConnection::kMaxSegmentBytes},
    {IPPROTO_TCP, TCP_DEFER_ACCEPT, nullptr, 0, INT_MAX},
    {IPPROTO_TCP, TCP_FASTOPEN, nullptr, 0, INT_MAX},
    {IPPROTO_TCP, TCP_NOTSENT_LOWAT, nullptr, INT_MIN, INT_MAX},
    {IPPROTO_IP, IP_TOS, &SocketOptions::tos, 0, 255},
    {IPPROTO_IP, IP_TTL, &SocketOptions::ttl, -1, 255, net::kDefaultHopLimit},
    {IPPROTO_IP, IP_RECVTOS, &SocketOptions::receives_tos},
    {IPPROTO_IP, IP_RECVTTL, &SocketOptions::receives_ttl},
    {IPPROTO_IP, IP_MTU_DISCOVER, nullptr, 0, 5, IP_PMTUDISC_WANT},
    {IPPROTO_IP, IP_RECVERR},
    {IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT},
    {IPPROTO_IP, IP_MULTICAST_ALL, nullptr, 0, 1, 1},
    {IPPROTO_IP, IP_MULTICAST_TTL, nullptr, -1, 255, 1},
    {IPPROTO_IP, IP_MULTICAST_LOOP, nullptr, 0, 1, 1},
    {IPPROTO_IP, IP_FREEBIND, &SocketOptions::free_bind},
    {IPPROTO_IP, IP_PKTINFO, &SocketOptions::packet_info},
    {IPPROTO_IPV6, IPV6_V6ONLY, &SocketOptions::ipv6_only},
    {IPPROTO_IPV6, IPV6_RECVPKTINFO, &SocketOptions::ipv6_packet_info},
    {IPPROTO_IPV6, IPV6_TCLASS, &SocketOptions::traffic_class, -1, 255},
    {IPPROTO_IPV6, IPV6_UNICAST_HOPS, &SocketOptions::hop_limit, -1, 255, net::kDefaultHopLimit},
    {IPPROTO_IPV6, IPV6_RECVTCLASS, &SocketOptions::receives_traffic_class},
    {IPPROTO_IPV6, IPV6_RECVHOPLIMIT, &SocketOptions::receives_hop_limit},
    {IPPROTO_IPV6, IPV6_MTU_DISCOVER, nullptr, 0, 5, IPV6_PMTUDISC_WANT},
    {IPPROTO_IPV6, IPV6_RECVERR},
    {IPPROTO_IPV6, IPV6_MULTICAST_HOPS, nullptr, -1, 255, 1},
    {IPPROTO_IPV6, IPV6_MULTICAST_LOOP, nullptr, 0, 1, 1},
    {IPPROTO_IPV6, kIpv6MulticastAll, nullptr, 0, 1, 1},
    {SOL_NETLINK, NETLINK_EXT_ACK},
    {SOL_NETLINK, NETLINK_CAP_ACK},
};

// The option in arguments 1 and 2; null if it is not in the table.
const IntegerOption* find_integer_option(const Call& call) {
  for (const IntegerOption& option : kIntegerOptions) {
    if (option.level == call.integer(1) && option.name == call.integer(2)) return &option;
  }
  return nullptr;
}

bool is_option(const Call& call, int level, int name) {
  return call.integer(1) == level && call.integer(2) == name;
}

// An error if the level in argument 1 belongs to another kind of socket; otherwise 0.
int64_t check_level(const Call& call, const net::Socket& socket) {
  const int level = call.integer(1);
  if (level == SOL_SOCKET) return 0;
  if (socket.kind.family == AF_UNIX) return -EOPNOTSUPP;
  if (socket.kind.family == AF_NETLINK) return level == SOL_NETLINK ? 0 : -ENOPROTOOPT;
  if (level == IPPROTO_IPV6) return socket.kind.family == AF_INET6 ? 0 : -ENOPROTOOPT;
  const bool is_known = level == IPPROTO_TCP || level == IPPROTO_UDP || level == SOL_NETLINK;
  return is_known && level != socket.kind.protocol ? -ENOPROTOOPT : 0;
}

int64_t unknown_option(const Call& call) {
  // gRPC tries this on every connection, and does without it as on Linux before 4.18.
  constexpr int kTcpInq = 36;
  if (is_option(call, IPPROTO_TCP, kTcpInq)) return -ENOPROTOOPT;
  // Without this, as on Linux before 4.20, ip(8) filters the lists itself.
  if (is_option(call, SOL_NETLINK, kNetlinkStrictCheck)) return -ENOPROTOOPT;
  return call.unsupported(fmt::format("level {}, option {}", call.integer(1), call.integer(2)),
                          ENOPROTOOPT);
}

template <class T>
T read_option(const Call& call) {
  if (call.integer(4) < static_cast<int>(sizeof(T))) throw CallError{EINVAL};
  return call.read<T>(call[3]);
}

Duration read_timeout_option(const Call& call) {
  const auto time = read_option<timeval>(call);
  if (time.tv_usec < 0 || time.tv_usec >= 1'000'000) throw CallError{EDOM};
  return time.tv_sec < 0 ? Duration(1) : duration_of(time.tv_sec, time.tv_usec * 1000);
}

void set_integer_option(const IntegerOption& option, int value, SocketOptions& options) {
  if (option.max == 1) value = value != 0 ? 1 : 0;
  if (value < option.min || value > option.max) throw CallError{EINVAL};
  if (value == 0 && option.field == &SocketOptions::ttl) throw CallError{EINVAL};
  if (value == -1 && option.min == -1) value = option.initial;
  // socket(7): the kernel doubles the size of a buffer, within bounds.
  if (option.field == &SocketOptions::send_buffer || option.field == &SocketOptions::receive_buffer)
    value = 2 * static_cast<int>(std::clamp<uint32_t>(value, 2304, 208 << 10));
  (option.field != nullptr ? options.*option.field : options.inert[{option.level, option.name}]) =
      value;
}

Outcome sys_setsockopt(const Call& call) {
  const std::shared_ptr<net::Socket> socket = socket_of(call);
  if (const int64_t error = check_level(call, *socket)) return error;
  if (is_option(call, IPPROTO_IPV6, IPV6_V6ONLY) && socket->local_address().endpoint.port != 0)
    return -EINVAL;
  SocketOptions& options = socket->options;
  if (const IntegerOption* option = find_integer_option(call)) {
    const bool is_byte = option->level == IPPROTO_IP && call.integer(4) == 1;
    const int value = is_byte ? read_option<uint8_t>(call) : read_option<int>(call);
    // The byte becomes readable. Linux tells no epoll instance, but the simulated socket does.
    if (is_option(call, SOL_SOCKET, SO_OOBINLINE) && value != 0 && options.urgent_inline == 0 &&
        socket->is_at_mark()) {
      call.unsupported("SO_OOBINLINE at an urgent byte");
    }
    set_integer_option(*option, value, options);
  } else if (is_option(call, SOL_SOCKET, SO_RCVTIMEO)) {
    options.receive_timeout = read_timeout_option(call);
  } else if (is_option(call, SOL_SOCKET, SO_SNDTIMEO)) {
    options.send_timeout = read_timeout_option(call);
  } else if (is_option(call, SOL_SOCKET, SO_LINGER)) {
    const auto setting = read_option<linger>(call);
    options.lingers = setting.l_onoff != 0 ? 1 : 0;
    options.linger_seconds = setting.l_linger;
  } else if (!is_option(call, SOL_SOCKET, SO_RCVLOWAT) || read_option<int>(call) != 1) {
    return unknown_option(call);
  }
  socket->on_options_changed();
  return 0;
}

template <class T>
Outcome write_option(const Call& call, const T& value) {
  const int room = call.read<int>(call[4]);
  if (room < 0) return -EINVAL;
  const std::string_view bytes =
      std::string_view(reinterpret_cast<const char*>(&value), sizeof(value)).substr(0, room);
  call.write_bytes(call[3], bytes);
  call.write(call[4], static_cast<socklen_t>(bytes.size()));
  return 0;
}

Outcome write_timeout_option(const Call& call, Duration timeout) {
  const timespec time = to_timespec(timeout);
  return write_option(call, timeval{time.tv_sec, time.tv_nsec / 1000});
}

Outcome write_tcp_info(const Call& call, const net::Socket& socket) {
  tcp_info info;
  std::memset(&info, 0, sizeof(info));
  const net::SocketStatus status = socket.status();
  info.tcpi_state = status.state;
  if (socket.is_listening()) {
    info.tcpi_unacked = static_cast<uint32_t>(status.receive_queue);
    info.tcpi_sacked = static_cast<uint32_t>(status.send_queue);
  }
  info.tcpi_snd_mss = info.tcpi_rcv_mss = net::TcpConnection::kMaxSegmentBytes;
  return write_option(call, info);
}

Outcome sys_getsockopt(const Call& call) {
  const std::shared_ptr<net::Socket> socket = socket_of(call);
  if (const int64_t error = check_level(call, *socket)) return error;
  const SocketOptions& options = socket->options;
  if (const IntegerOption* option = find_integer_option(call)) {
    if (option->field != nullptr) return write_option(call, options.*option->field);
    const auto set = options.inert.find({option->level, option->name});
    return write_option(call, set == options.inert.end() ? option->initial : set->second);
  }
  if (is_option(call, IPPROTO_TCP, TCP_INFO)) return write_tcp_info(call, *socket);
  if (call.integer(1) != SOL_SOCKET) return unknown_option(call);
  switch (call.integer(2)) {
    case SO_ERROR: return write_option(call, socket->take_error());
    case SO_TYPE: return write_option(call, socket->kind.type);
    case SO_DOMAIN: return write_option(call, socket->kind.family);
    case SO_PROTOCOL: return write_option(call, socket->kind.protocol);
    case SO_ACCEPTCONN: return write_option(call, socket->is_listening() ? 1 : 0);
    case SO_RCVTIMEO: return write_timeout_option(call, options.receive_timeout);
    case SO_SNDTIMEO: return write_timeout_option(call, options.send_timeout);
    case SO_LINGER: return write_option(call, linger{options.lingers, options.linger_seconds});
    case SO_PEERCRED: return write_option(call, socket->peer_credentials());
    case SO_INCOMING_NAPI_ID: return write_option(call, 0);
    case SO_RCVLOWAT:
    case SO_SNDLOWAT: return write_option(call, 1);
    default: return unknown_option(call);
  }
}

// --- Interfaces (netdevice(7)) ---

void set_address(ifreq& request, net::IpAddress address) {
  encode_address({AF_INET, {.address = address}})
      .copy(reinterpret_cast<char*>(&request.ifr_addr), sizeof(request.ifr_addr));
}

void set_name(ifreq& request, const net::Interface& interface) {
  std::memset(request.ifr_name, 0, IFNAMSIZ);
  interface.name.copy(request.ifr_name, IFNAMSIZ - 1);
}

Outcome list_interfaces(const Call& call) {
  auto list = call.read<ifconf>(call[2]);
  std::vector<ifreq> entries;
  for (const net::Interface& interface : net::interfaces_of(*call.kernel.options.network)) {
    const auto needed = static_cast<int>((entries.size() + 1) * sizeof(ifreq));
    if (list.ifc_buf != nullptr && needed > list.ifc_len) break;
    set_name(entries.emplace_back(), interface);
    set_address(entries.back(), interface.address);
  }
  if (list.ifc_buf != nullptr) call.write_array(reinterpret_cast<Address>(list.ifc_buf), entries);
  list.ifc_len = static_cast<int>(entries.size() * sizeof(ifreq));
  call.write(call[2], list);
  return 0;
}

Outcome describe_interface(const Call& call, uint32_t command) {
  auto request = call.read<ifreq>(call[2]);
  const std::string name(request.ifr_name, strnlen(request.ifr_name, IFNAMSIZ));
  for (const net::Interface& interface : net::interfaces_of(*call.kernel.options.network)) {
    if (command == SIOCGIFNAME ? request.ifr_ifindex != interface.index : name != interface.name)
      continue;
    switch (command) {
      case SIOCGIFNAME: set_name(request, interface); break;
      case SIOCGIFINDEX: request.ifr_ifindex = interface.index; break;
      case SIOCGIFFLAGS: request.ifr_flags = static_cast<int16_t>(interface.flags); break;
      case SIOCGIFMETRIC: request.ifr_metric = 0; break;
      case SIOCGIFTXQLEN: request.ifr_qlen = 0; break;
      case SIOCGIFMAP: std::memset(&request.ifr_map, 0, sizeof(request.ifr_map)); break;
      case SIOCGIFMTU: request.ifr_mtu = interface.mtu; break;
      case SIOCGIFDSTADDR:
      case SIOCGIFADDR: set_address(request, interface.address); break;
      case SIOCGIFNETMASK: set_address(request, interface.netmask()); break;
      case SIOCGIFBRDADDR: set_address(request, net::kAnyAddress); break;
      default:
        request.ifr_hwaddr = {.sa_family = interface.hardware_type};
        std::copy_n(interface.hardware_address.begin(), IFHWADDRLEN, request.ifr_hwaddr.sa_data);
    }
    call.write(call[2], request);
    return 0;
  }
  return -ENODEV;
}

}  // namespace

Outcome control_socket(const Call& call) {
  const std::shared_ptr<net::Socket> socket = socket_of(call);
  const auto command = static_cast<uint32_t>(call[1]);
  if (command == FIONREAD || command == SIOCOUTQ) {
    const size_t bytes =
        command == FIONREAD ? socket->unread_bytes() : socket->unacknowledged_bytes();
    call.write(call[2], static_cast<int>(bytes));
    // A program polls until there is something to read, or until all is acknowledged.
    return (bytes == 0) == (command == FIONREAD) ? call.fruitless(0) : 0;
  }
  if (command == SIOCATMARK) {
    call.write(call[2], socket->is_at_mark() ? 1 : 0);
    return 0;
  }
  if (call.kernel.options.network == nullptr) return unknown_ioctl(call);
  switch (command) {
    case SIOCGIFCONF: return list_interfaces(call);
    case SIOCGIFNAME:
    case SIOCGIFINDEX:
    case SIOCGIFFLAGS:
    case SIOCGIFMTU:
    case SIOCGIFMETRIC:
    case SIOCGIFTXQLEN:
    case SIOCGIFMAP:
    case SIOCGIFDSTADDR:
    case SIOCGIFADDR:
    case SIOCGIFNETMASK:
    case SIOCGIFBRDADDR:
    case SIOCGIFHWADDR: return describe_interface(call, command);
    default: return unknown_ioctl(call);
  }
}

Family socket_option_calls() {
  return {{"setsockopt", sys_setsockopt}, {"getsockopt", sys_getsockopt}};
}

}  // namespace seedbed::guest
