// Packet: a TCP segment or a UDP datagram, as the network stacks of two nodes exchange them.
#pragma once

#include <array>
#include <cstdint>
#include <string>

namespace seedbed::guest::net {

// An IPv4 address, in the byte order of the host.
using IpAddress = uint32_t;
inline constexpr IpAddress kAnyAddress = 0;
inline constexpr IpAddress kLoopbackAddress = 0x7f000001;

// For example "10.0.0.1".
std::string dotted(IpAddress address);

// The first 96 bits of an IPv6 address, as words in the byte order of the host.
using Ipv6Prefix = std::array<uint32_t, 3>;
inline constexpr Ipv6Prefix kMappedPrefix{0, 0, 0xffff};  // of IPv4 (RFC 4291, section 2.5.5.2)
inline constexpr Ipv6Prefix kZeroPrefix{};                // of :: and ::1
// The IPv6 address of a node is this prefix and then its IPv4 address.
inline constexpr Ipv6Prefix kNodePrefix{0xfd000000, 0, 0};

// An address of either version, and a port.
struct Endpoint {
  IpAddress address = kAnyAddress;  // with IPv6, the last 32 bits
  uint16_t port = 0;
  Ipv6Prefix prefix = kMappedPrefix;

  bool is_ipv6() const { return prefix != kMappedPrefix; }
  bool is_wildcard() const {
    return address == kAnyAddress && (!is_ipv6() || prefix == kZeroPrefix);
  }
  bool is_loopback() const {
    return is_ipv6() ? prefix == kZeroPrefix && address == 1
                     : address >> 24 == kLoopbackAddress >> 24;
  }
  Endpoint with_port(uint16_t other) const { return {address, other, prefix}; }
  // The address in the byte order of the network: 4 bytes for AF_INET, and 16 for AF_INET6.
  std::string address_bytes(int family) const;

  bool operator==(const Endpoint&) const = default;
};

inline constexpr Endpoint kIpv6Loopback{.address = 1, .prefix = kZeroPrefix};

inline constexpr int kDefaultHopLimit = 64;

struct Packet {
  enum class Kind {
    kSyn,
    kSynAck,
    kData,   // also an acknowledgement or a FIN without bytes
    kProbe,  // asks for an acknowledgement: a keep-alive, or a probe of a closed window
    kReset,
    kDatagram,
    kPortUnreachable,  // answers a datagram
  };

  Kind kind = Kind::kData;
  Endpoint from;
  Endpoint to;
  std::string bytes;
  // Only datagrams carry these. IPv4 calls them TTL and TOS. No router changes them on the way.
  int hop_limit = kDefaultHopLimit;
  int traffic_class = 0;

  // The rest is for TCP. A connection has a number that is never used again, so a late segment
  // cannot enter a later connection between the same ports, and there is no TIME-WAIT.
  uint64_t connection = 0;
  bool from_opener = false;
  // Numbers the acceptance, because a duplicate SYN may be accepted again. 0 in a SYN.
  uint32_t acceptance = 0;
  // Offsets in the two streams, which begin at 0. A FIN takes one offset.
  uint64_t sequence = 0;      // of the first of `bytes`
  uint64_t acknowledged = 0;  // the sender has received everything below
  uint64_t window_end = 0;    // the sender has room for everything below
  bool fin = false;
  uint64_t urgent_end = 0;  // behind the sender's unacknowledged urgent byte; 0 if it has none
};

// The answer to a packet that no socket takes: a reset, or "port unreachable".
Packet refusal_of(const Packet& packet);

}  // namespace seedbed::guest::net
