// Bytes in hexadecimal and in base64 (RFC 4648), by the headers of Boost.
//
//   to_hex("\x01\xff")   // "01ff"
//   to_base64("ann")     // "YW5u"
#pragma once

#include <boost/algorithm/hex.hpp>
#include <boost/beast/core/detail/base64.hpp>
#include <iterator>
#include <optional>
#include <string>
#include <string_view>

namespace seedbed {

template <class Bytes>
std::string to_hex(const Bytes& bytes) {
  std::string text;
  boost::algorithm::hex_lower(bytes.begin(), bytes.end(), std::back_inserter(text));
  return text;
}

// Nothing unless `text` has two digits for each byte.
inline std::optional<std::string> from_hex(const std::string& text) try {
  return boost::algorithm::unhex(text);
} catch (const boost::algorithm::hex_decode_error&) {
  return std::nullopt;
}

inline std::string to_base64(std::string_view bytes) {
  namespace base64 = boost::beast::detail::base64;
  std::string text(base64::encoded_size(bytes.size()), '\0');
  base64::encode(text.data(), bytes.data(), bytes.size());
  return text;
}

// Skips blanks and line ends, and ends at the first other character that is not of the alphabet.
inline std::string from_base64(std::string text) {
  std::erase_if(text, [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; });
  std::string bytes(text.size(), '\0');
  bytes.resize(boost::beast::detail::base64::decode(bytes.data(), text.data(), text.size()).first);
  return bytes;
}

}  // namespace seedbed
