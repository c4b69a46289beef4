#include "sim/os/supervisor/net/names.h"

#include <fmt/format.h>

#include <map>

#include "sim/os/supervisor/net/name_server.h"
#include "sim/os/supervisor/net/stack.h"

namespace seedbed::guest::net {

std::optional<std::string> resolver_file(const NetworkStack& stack, std::string_view path) {
  if (!path.starts_with("/etc/")) return std::nullopt;
  if (path == kHostsFile) {
    // Only the name server has IPv6 addresses, so a program that takes either version gets IPv4.
    std::string text = "127.0.0.1 localhost\n";
    const StackOptions& options = stack.options();
    std::map<std::string_view, int> holders;
    for (const Host& host : options.hosts) ++holders[host.name];
    for (const Host& host : options.hosts) {
      const bool is_own = host.address == options.address && host.name == options.host_name;
      if (is_own || holders[host.name] == 1)
        text += fmt::format("{} {}\n", dotted(host.address), host.name);
    }
    return text;
  }
  if (path == "/etc/hostname") {
    if (!stack.options().host_name.empty()) return stack.options().host_name + "\n";
    for (const Host& host : stack.options().hosts) {
      if (host.address == stack.options().address) return host.name + "\n";
    }
  }
  if (path == "/etc/nsswitch.conf") {
    return "passwd: files\ngroup: files\nhosts: files dns\nnetworks: files\nprotocols: files\n"
           "services: files\n";
  }
  if (path == "/etc/resolv.conf")
    return fmt::format("nameserver {}\noptions timeout:1 attempts:1\n",
                       dotted(kNameServer.address));
  if (path == "/etc/gai.conf") return "precedence ::ffff:0:0/96 100\n";  // IPv4 first
  if (path == "/etc/host.conf") return "";
  return std::nullopt;
}

}  // namespace seedbed::guest::net
