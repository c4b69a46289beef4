#include "sim/os/supervisor/net/proc_net.h"

#include <fmt/format.h>
#include <netinet/in.h>
#include <netinet/tcp.h>

#include <algorithm>
#include <map>

#include "sim/os/supervisor/kernel.h"
#include "sim/os/supervisor/net/interfaces.h"

namespace seedbed::guest::net {
namespace {

std::string proc_net_endpoint(Endpoint end, int family) {
  std::string text;
  if (family == AF_INET6) {
    for (const uint32_t word : end.prefix) text += fmt::format("{:08X}", htonl(word));
  }
  return text + fmt::format("{:08X}:{:04X}", htonl(end.address), end.port);
}

std::string internet_socket_table(const Kernel& kernel, const Socket::Kind& kind) {
  const bool is_tcp = kind.type == SOCK_STREAM;
  std::string text = kind.family == AF_INET
                         ? "  sl  local_address rem_address   "
                         : fmt::format("  sl  {:38}{:38}", "local_address", "remote_address");
  text += "st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode";
  text += is_tcp ? "\n" : " ref pointer drops\n";
  int row = 0;
  for (const Socket* socket : listed_sockets(kernel)) {
    if (socket->kind.family != kind.family || socket->kind.type != kind.type) continue;
    const SocketStatus status = socket->status();
    text += fmt::format(
        "{:4}: {} {} {:02X} {:08X}:{:08X} 00:00000000 00000000 {:5} {:8} {} 1 {:016} {}\n", row++,
        proc_net_endpoint(socket->local_address().endpoint, kind.family),
        proc_net_endpoint(socket->remote_end(), kind.family), status.state,
        socket->is_listening() ? 0 : status.send_queue, status.receive_queue, socket->owner.uid, 0,
        socket->id.number, 0, is_tcp ? "100 0 0 10 0" : "0");
  }
  return text;
}

std::string unix_socket_table(const Kernel& kernel) {
  constexpr int kAcceptsConnections = 0x10000;
  constexpr int kUnconnected = 1;
  constexpr int kConnected = 3;
  std::string text = "Num       RefCount Protocol Flags    Type St Inode Path\n";
  for (const Socket* socket : listed_sockets(kernel)) {
    if (socket->kind.family != AF_UNIX) continue;
    std::string path = socket->local_address().path;
    std::replace(path.begin(), path.end(), '\0', '@');
    text += fmt::format("{:016}: 00000002 00000000 {:08X} {:04X} {:02X} {:5}{}{}\n", 0,
                        socket->is_listening() ? kAcceptsConnections : 0, socket->kind.type,
                        socket->peer_address() ? kConnected : kUnconnected, socket->id.number,
                        path.empty() ? "" : " ", path);
  }
  return text;
}

// Traffic is not counted.
std::string network_device_table(const NetworkStack& stack) {
  std::string text =
      "Inter-|   Receive                                                |  Transmit\n"
      " face |bytes    packets errs drop fifo frame compressed multicast"
      "|bytes    packets errs drop fifo colls carrier compressed\n";
  for (const Interface& interface : interfaces_of(stack)) {
    text += fmt::format("{:>6}:", interface.name);
    for (const int width : {8, 8, 5, 5, 5, 6, 11, 10, 9, 8, 5, 5, 5, 6, 8, 11})
      text += fmt::format("{:{}}", 0, width);
    text += '\n';
  }
  return text;
}

std::string ipv6_address_table(const NetworkStack& stack) {
  constexpr int kHostScope = 0x10;
  std::string text;
  for (const Interface& interface : interfaces_of(stack)) {
    if (!interface.lists_ipv6) continue;
    for (const uint32_t word : interface.ipv6.prefix) text += fmt::format("{:08x}", word);
    text += fmt::format("{:08x} {:02x} {:02x} {:02x} 80 {:>8}\n", interface.ipv6.address,
                        interface.index, interface.ipv6_prefix_bits,
                        interface.ipv6.is_loopback() ? kHostScope : 0, interface.name);
  }
  return text;
}

std::string ipv4_route_table(const NetworkStack& stack) {
  const Interface link = interfaces_of(stack).back();
  return fmt::format(
      "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT\n"
      "{}\t{:08X}\t00000000\t0001\t0\t0\t0\t{:08X}\t0\t0\t0\n",
      link.name, htonl(link.address & link.netmask()), htonl(link.netmask()));
}

}  // namespace

SocketList listed_sockets(const Kernel& kernel) {
  std::map<uint64_t, const Socket*> by_inode;
  for (const auto& process : kernel.processes) {
    for (const auto& [number, descriptor] : process->descriptors.entries()) {
      if (const auto* socket = dynamic_cast<const Socket*>(descriptor.description.get()))
        by_inode[socket->id.number] = socket;
    }
  }
  SocketList sockets;
  for (const auto& [inode, socket] : by_inode) {
    const bool is_in_use = socket->kind.type == SOCK_STREAM
                               ? socket->status().state != TCP_CLOSE
                               : socket->local_address().endpoint.port != 0;
    if (is_in_use || socket->kind.family == AF_UNIX) sockets.push_back(socket);
  }
  return sockets;
}

std::optional<std::string> proc_net_file(const Kernel& kernel, std::string_view name) {
  if (kernel.options.network == nullptr) return std::nullopt;
  if (name == "tcp") return internet_socket_table(kernel, {AF_INET, SOCK_STREAM});
  if (name == "tcp6") return internet_socket_table(kernel, {AF_INET6, SOCK_STREAM});
  if (name == "udp") return internet_socket_table(kernel, {AF_INET, SOCK_DGRAM});
  if (name == "udp6") return internet_socket_table(kernel, {AF_INET6, SOCK_DGRAM});
  if (name == "unix") return unix_socket_table(kernel);
  if (name == "dev") return network_device_table(*kernel.options.network);
  if (name == "if_inet6") return ipv6_address_table(*kernel.options.network);
  if (name == "route") return ipv4_route_table(*kernel.options.network);
  return std::nullopt;
}

}  // namespace seedbed::guest::net
