// Socket addresses in the memory of the program, and the files of Unix sockets.
#include <fcntl.h>
#include <fmt/format.h>
#include <linux/netlink.h>
#include <netinet/in.h>
#include <sys/un.h>

#include <cstring>

#include "sim/os/supervisor/calls/names.h"
#include "sim/os/supervisor/calls/paths.h"
#include "sim/os/supervisor/calls/sockets.h"
#include "sim/os/supervisor/files/permissions.h"
#include "sim/os/supervisor/net/raw_bytes.h"

namespace seedbed::guest {
namespace {

bool names_file(const net::SocketAddress& address) {
  return address.family == AF_UNIX && !address.path.empty() && address.path.front() != '\0';
}

// A socket is found by its file, so that renaming or linking the file works.
void set_socket_file(net::SocketAddress& address, FileId file) {
  address.key = fmt::format("{}:{}", static_cast<int>(file.device), file.number);
  address.is_on_disk = file.device == FileId::Device::kDisk;
}

}  // namespace

net::Endpoint ipv6_endpoint(const in6_addr& address) {
  const auto word = [&](int index) { return ntohl(address.s6_addr32[index]); };
  return {.address = word(3), .prefix = {word(0), word(1), word(2)}};
}

net::SocketAddress read_address(const Call& call, const Buffer& buffer) {
  if (buffer.size < sizeof(sa_family_t) || buffer.size > sizeof(sockaddr_storage))
    throw CallError{EINVAL};
  net::SocketAddress address{.family = call.read<sa_family_t>(buffer.address)};
  if (address.family == AF_INET) {
    if (buffer.size < sizeof(sockaddr_in)) throw CallError{EINVAL};
    const auto raw = call.read<sockaddr_in>(buffer.address);
    address.endpoint = {ntohl(raw.sin_addr.s_addr), ntohs(raw.sin_port)};
  } else if (address.family == AF_INET6) {
    if (buffer.size < offsetof(sockaddr_in6, sin6_scope_id)) throw CallError{EINVAL};
    const auto host = call.read<in6_addr>(buffer.address + offsetof(sockaddr_in6, sin6_addr));
    const auto port = call.read<in_port_t>(buffer.address + offsetof(sockaddr_in6, sin6_port));
    address.endpoint = ipv6_endpoint(host).with_port(ntohs(port));
  } else if (address.family == AF_UNIX) {
    if (buffer.size > sizeof(sockaddr_un)) throw CallError{EINVAL};
    const auto path = call.read_array<char>(buffer.address + sizeof(sa_family_t),
                                            buffer.size - sizeof(sa_family_t));
    address.path.assign(path.begin(), path.end());
    if (names_file(address)) address.path.resize(strnlen(path.data(), path.size()));
    address.key = address.path;
  }
  return address;
}

net::SocketAddress read_destination(const Call& call, const Buffer& buffer) {
  net::SocketAddress address = read_address(call, buffer);
  if (address.family == AF_UNIX && call.kernel.options.network == nullptr) throw CallError{ENOENT};
  if (!names_file(address)) return address;
  const Location file = locate_text(call, AT_FDCWD, address.path, Follow::kYes);
  // A socket of the host, such as that of the name service cache, does not exist for a node.
  if (!file.exists() || (S_ISSOCK(file.mode) && file.inode == nullptr)) throw CallError{ENOENT};
  if (!S_ISSOCK(file.mode)) throw CallError{ECONNREFUSED};
  require_access(call, file, W_OK);
  set_socket_file(address, file.id());
  return address;
}

Outcome bind_to_address(const Call& call, const std::shared_ptr<net::Socket>& socket,
                        const Buffer& buffer) {
  net::SocketAddress address = read_address(call, buffer);
  if (address.family != AF_UNIX || socket->kind.family != AF_UNIX) return socket->bind(address);
  if (!socket->local_address().path.empty()) return -EINVAL;
  if (address.path.empty()) {  // unix(7), "Autobind feature"
    address.path = '\0' + fmt::format("{:05x}", call.kernel.random_bits() & 0xfffff);
    address.key = address.path;
  } else if (names_file(address)) {
    Location file = locate_text(call, AT_FDCWD, address.path, Follow::kNo);
    // A socket of the host is hidden, so that the run does not depend on the host's servers.
    if (file.exists() && (file.inode != nullptr || !S_ISSOCK(file.mode))) return -EADDRINUSE;
    return create_file(call, {.path = file.path, .is_virtual = file.is_virtual},
                       S_IFSOCK | socket->permissions, [=](const Location& created) mutable {
                         set_socket_file(address, created.id());
                         return socket->bind(address);
                       });
  }
  return socket->bind(address);
}

std::string encode_address(const net::SocketAddress& address) {
  if (address.family == AF_INET) {
    return net::raw_bytes(sockaddr_in{.sin_family = AF_INET,
                                      .sin_port = htons(address.endpoint.port),
                                      .sin_addr = {htonl(address.endpoint.address)}});
  }
  if (address.family == AF_INET6) {
    return net::raw_bytes(sockaddr_in6{
        .sin6_family = AF_INET6,
        .sin6_port = htons(address.endpoint.port),
        .sin6_addr = net::from_raw_bytes<in6_addr>(address.endpoint.address_bytes(AF_INET6))});
  }
  if (address.family == AF_NETLINK)
    return net::raw_bytes(sockaddr_nl{.nl_family = AF_NETLINK, .nl_pid = address.endpoint.address});
  return net::raw_bytes(static_cast<sa_family_t>(address.family)) + address.path +
         std::string(names_file(address) ? 1 : 0, '\0');
}

void write_address(const Call& call, const std::string& address, Address into, Address length) {
  const int room = call.read<int>(length);
  if (room < 0) throw CallError{EINVAL};
  call.write_bytes(into, std::string_view(address).substr(0, room));
  call.write(length, static_cast<socklen_t>(address.size()));
}

}  // namespace seedbed::guest
