#include "sim/os/supervisor/net/packet.h"

#include <fmt/format.h>
#include <netinet/in.h>

#include "sim/os/supervisor/net/raw_bytes.h"

namespace seedbed::guest::net {

std::string dotted(IpAddress address) {
  return fmt::format("{}.{}.{}.{}", address >> 24, address >> 16 & 0xff, address >> 8 & 0xff,
                     address & 0xff);
}

std::string Endpoint::address_bytes(int family) const {
  if (family == AF_INET) return raw_bytes(htonl(address));
  return raw_bytes(
      std::array{htonl(prefix[0]), htonl(prefix[1]), htonl(prefix[2]), htonl(address)});
}

Packet refusal_of(const Packet& packet) {
  const bool is_datagram = packet.kind == Packet::Kind::kDatagram;
  return {.kind = is_datagram ? Packet::Kind::kPortUnreachable : Packet::Kind::kReset,
          .from = packet.to,
          .to = packet.from,
          .connection = packet.connection,
          .from_opener = !packet.from_opener,
          .acceptance = packet.acceptance};
}

}  // namespace seedbed::guest::net
