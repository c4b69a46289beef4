// Reads numbers and strings from bytes that may be malformed. Whatever lies past the end is zero.
//
//   ByteReader reader(bytes);
//   while (!reader.rest.empty()) sum += reader.uleb128();
#pragma once

#include <cstdint>
#include <cstring>
#include <string_view>

namespace seedbed::guest::code {

inline std::string_view bytes_from(std::string_view bytes, uint64_t offset) {
  return offset < bytes.size() ? bytes.substr(offset) : std::string_view();
}

template <class T>
T value_at(std::string_view bytes, uint64_t offset = 0) {
  T value{};
  if (offset < bytes.size() && sizeof(T) <= bytes.size() - offset)
    std::memcpy(&value, bytes.data() + offset, sizeof(T));
  return value;
}

// The bytes from `offset` up to the next NUL.
inline std::string_view string_at(std::string_view bytes, uint64_t offset) {
  bytes = bytes_from(bytes, offset);
  return bytes.substr(0, bytes.find('\0'));
}

struct ByteReader {
  explicit ByteReader(std::string_view bytes) : rest(bytes) {}

  template <class T>
  T read() {
    const T value = value_at<T>(rest);
    rest = bytes_from(rest, sizeof(T));
    return value;
  }

  uint64_t uleb128() {
    uint64_t value = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      const uint64_t byte = read<uint8_t>();
      value |= (byte & 0x7f) << shift;
      if (byte < 0x80) break;
    }
    return value;
  }

  std::string_view rest;
};

}  // namespace seedbed::guest::code
