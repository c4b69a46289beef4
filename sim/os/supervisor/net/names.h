// The files by which resolvers find the nodes. They replace those of the host, so that a program
// knows the names of the nodes and no others.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace seedbed::guest::net {

class NetworkStack;

inline constexpr const char* kHostsFile = "/etc/hosts";

// The content of the file at the absolute `path`; nothing if it is no such file.
std::optional<std::string> resolver_file(const NetworkStack& stack, std::string_view path);

}  // namespace seedbed::guest::net
