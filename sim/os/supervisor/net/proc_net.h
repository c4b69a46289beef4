// The sockets and interfaces of a node as netstat(8) reads them: the files of proc_net(5).
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "sim/os/supervisor/net/socket.h"

namespace seedbed::guest {
struct Kernel;
}

namespace seedbed::guest::net {

inline constexpr std::array<std::string_view, 8> kProcNetFiles{"dev",  "if_inet6", "route", "tcp",
                                                               "tcp6", "udp",      "udp6",  "unix"};

// The content of /proc/net/`name`. Nothing if there is no such file, or the guest has no network.
std::optional<std::string> proc_net_file(const Kernel& kernel, std::string_view name);

// The sockets that have a descriptor and that Linux would list, in the order of their inodes.
SocketList listed_sockets(const Kernel& kernel);

}  // namespace seedbed::guest::net
