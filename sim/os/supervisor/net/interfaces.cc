#include "sim/os/supervisor/net/interfaces.h"

#include <net/if.h>
#include <net/if_arp.h>

#include "sim/os/supervisor/net/stack.h"

namespace seedbed::guest::net {

std::array<Interface, 2> interfaces_of(const NetworkStack& stack) {
  const IpAddress own = stack.options().address;
  const auto byte = [&](int index) { return static_cast<uint8_t>(own >> 8 * index); };
  return {{{.index = 1,
            .name = "lo",
            .address = kLoopbackAddress,
            .prefix_bits = 8,
            .ipv6 = kIpv6Loopback,
            .ipv6_prefix_bits = 128,
            .flags = IFF_UP | IFF_RUNNING | IFF_LOOPBACK,
            .hardware_type = ARPHRD_LOOPBACK,
            .mtu = 65536},
           {.index = 2,
            .name = "eth0",
            .address = own,
            .prefix_bits = kSubnetBits,
            .ipv6 = {.address = own, .prefix = kNodePrefix},
            .ipv6_prefix_bits = 64,
            .lists_ipv6 = stack.options().lists_ipv6_address,
            .flags = IFF_UP | IFF_RUNNING,
            .hardware_type = ARPHRD_ETHER,
            .hardware_address = {2, 0, byte(3), byte(2), byte(1), byte(0)},
            .mtu = 1500}}};
}

}  // namespace seedbed::guest::net
