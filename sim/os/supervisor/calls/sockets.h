// What the files with the system calls of sockets share, and what other calls need of them. These
// functions throw CallError.
#pragma once

#include <netinet/in.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

#include "sim/os/supervisor/call.h"
#include "sim/os/supervisor/calls/io.h"
#include "sim/os/supervisor/net/socket.h"

namespace seedbed::guest {

// The socket in the first argument of `call`.
std::shared_ptr<net::Socket> socket_of(const Call& call);

// True unless the socket or the `flags` of send(2) or recv(2) forbid waiting.
bool may_block(const net::Socket& socket, int flags);
// Waits for `wait.attempt`, but fails with `wait.on_timeout` after `timeout`, unless that is zero.
Outcome wait_on_socket(const Call& call, Duration timeout, Wait wait);

// --- socket_addresses.cc ---

net::Endpoint ipv6_endpoint(const in6_addr& address);
// The address in `buffer`. The file of a Unix socket is not looked up.
net::SocketAddress read_address(const Call& call, const Buffer& buffer);
// The same for an address to connect or send to, whose file must exist.
net::SocketAddress read_destination(const Call& call, const Buffer& buffer);
// Binds `socket` to the address in `buffer`, and creates the file of a Unix socket.
Outcome bind_to_address(const Call& call, const std::shared_ptr<net::Socket>& socket,
                        const Buffer& buffer);
// The bytes of a sockaddr.
std::string encode_address(const net::SocketAddress& address);
// Writes as much of `address` to `into` as the socklen_t at `length` allows, and then its full
// size.
void write_address(const Call& call, const std::string& address, Address into, Address length);

// --- socket_io.cc: read(2) and write(2) of the socket in the first argument ---

Outcome read_socket(const Call& call, const Buffers& buffers);
Outcome write_socket(const Call& call, const Buffers& buffers);

// --- socket_options.cc ---

// The commands of ioctl(2) that only sockets have.
Outcome control_socket(const Call& call);

}  // namespace seedbed::guest
