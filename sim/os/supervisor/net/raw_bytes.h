// Converts between the structures of the socket interface and their bytes.
#pragma once

#include <string>
#include <string_view>

namespace seedbed::guest::net {

template <class T>
std::string raw_bytes(const T& value) {
  return {reinterpret_cast<const char*>(&value), sizeof(value)};
}

// The value at the start of `bytes`. Missing bytes count as zeros.
template <class T>
T from_raw_bytes(std::string_view bytes) {
  T value{};
  bytes.copy(reinterpret_cast<char*>(&value), sizeof(value));
  return value;
}

}  // namespace seedbed::guest::net
