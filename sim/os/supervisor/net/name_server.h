// The name server (RFC 1035) that each node's stack runs for its own programs, over UDP. It knows
// the A, AAAA and PTR records of the nodes and of localhost, and no other name exists.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/os/supervisor/net/stack.h"

namespace seedbed::guest::net {

// 127.0.0.53. The server holds no port, and yields to a socket that binds exactly this address.
inline constexpr Endpoint kNameServer{0x7f000035, 53};

// The answer, of at most 512 bytes. Nothing if `query` lacks a header, or is itself an answer.
// `order` decides which of several addresses comes first.
std::optional<std::string> answer_dns_query(const std::vector<Host>& hosts, std::string_view query,
                                            uint64_t order = 0);

// The name, in small letters, whose IPv4 address `query` asks for in vain. Nothing for any other
// query, since resolvers try those beside it, and for the reserved names of the loopback address.
std::optional<std::string> unknown_host_in(const std::vector<Host>& hosts, std::string_view query);

}  // namespace seedbed::guest::net
