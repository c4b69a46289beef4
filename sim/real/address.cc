#include "sim/real/address.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <optional>

#include "sim/core/check.h"
#include "sim/core/strings.h"

namespace seedbed::real {
namespace {

std::optional<Address> parse_address(std::string_view text) {
  const size_t colon = text.rfind(':');
  if (colon == std::string_view::npos) return std::nullopt;
  std::string_view host = text.substr(0, colon);
  if (host.starts_with('[') && host.ends_with(']')) {
    host = host.substr(1, host.size() - 2);
  } else if (host.find(':') != std::string_view::npos) {
    return std::nullopt;
  }
  if (host.empty() || host.find_first_of(" []/") != std::string_view::npos) return std::nullopt;
  Address address{.host = std::string(host)};
  const char* const end = text.data() + text.size();
  const auto [rest, error] = std::from_chars(text.data() + colon + 1, end, address.port);
  if (error != std::errc() || rest != end || address.port == 0) return std::nullopt;
  return address;
}

}  // namespace

std::vector<Address> parse_addresses(std::string_view option, std::string_view text) {
  std::vector<Address> addresses;
  for (size_t begin = 0; begin <= text.size();) {
    const size_t end = std::min(text.find(',', begin), text.size());
    const std::string_view item = without_blanks(text.substr(begin, end - begin));
    begin = end + 1;
    const std::optional<Address> address = parse_address(item);
    if (!address) {
      throw ConfigError(fmt::format(
          "{}: '{}' is not HOST:PORT with a port from 1 to 65535, such as 127.0.0.1:7001", option,
          item));
    }
    const auto is_same = [&](const Address& other) {
      return other.host == address->host && other.port == address->port;
    };
    if (std::any_of(addresses.begin(), addresses.end(), is_same)) {
      throw ConfigError(
          fmt::format("{}: {} is listed twice; each server needs its own address", option, item));
    }
    addresses.push_back(*address);
  }
  return addresses;
}

std::string address_text(const Address& address) {
  if (address.host.find(':') == std::string::npos) {
    return fmt::format("{}:{}", address.host, address.port);
  }
  return fmt::format("[{}]:{}", address.host, address.port);
}

std::string addresses_text(const std::vector<Address>& addresses) {
  std::string text;
  for (const Address& address : addresses) {
    text += (text.empty() ? "" : ",") + address_text(address);
  }
  return text;
}

}  // namespace seedbed::real
