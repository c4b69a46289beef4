// The two network interfaces of a node: lo and eth0.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "sim/os/supervisor/net/packet.h"

namespace seedbed::guest::net {

class NetworkStack;

struct Interface {
  int index = 0;
  std::string_view name;
  IpAddress address = kAnyAddress;
  int prefix_bits = 0;
  Endpoint ipv6;
  int ipv6_prefix_bits = 0;
  bool lists_ipv6 = true;
  uint32_t flags = 0;          // IFF_UP and others
  uint16_t hardware_type = 0;  // ARPHRD_ETHER or ARPHRD_LOOPBACK
  std::array<uint8_t, 6> hardware_address{};
  int mtu = 0;

  IpAddress netmask() const { return ~IpAddress{0} << (32 - prefix_bits); }
};

std::array<Interface, 2> interfaces_of(const NetworkStack& stack);

}  // namespace seedbed::guest::net
