// Fields: values that are decoded in place, without copying.
//
//   write_field(out, std::pair(std::string_view("apples"), int64_t{7}));
//   const auto rows = List<std::pair<std::string_view, int64_t>>::read(in);
//   for (const auto& [name, value] : rows) ...
//
// A field is a string_view, a 64-bit integer, a pair of fields, or a struct with `static T
// read(ByteReader&)` and `void write(ByteWriter&) const`. A decoded view is valid as long as the
// bytes that it was read from.
#pragma once

#include <cstdint>
#include <iterator>
#include <string_view>
#include <type_traits>

#include "sim/core/bytes.h"

namespace seedbed::services {

template <class T>
[[gnu::always_inline]] inline T read_field(ByteReader& in) {
  if constexpr (std::is_same_v<T, std::string_view>) {
    return in.string_view();
  } else if constexpr (std::is_integral_v<T>) {
    return static_cast<T>(in.u64());
  } else if constexpr (requires { typename T::first_type; }) {
    const auto first = read_field<typename T::first_type>(in);
    return {first, read_field<typename T::second_type>(in)};
  } else {
    return T::read(in);
  }
}

template <class T>
void write_field(ByteWriter& out, const T& field) {
  if constexpr (std::is_same_v<T, std::string_view>) {
    out.string(field);
  } else if constexpr (std::is_integral_v<T>) {
    out.u64(static_cast<uint64_t>(field));
  } else if constexpr (requires { typename T::first_type; }) {
    write_field(out, field.first);
    write_field(out, field.second);
  } else {
    field.write(out);
  }
}

// An encoded list: a count, followed by that many fields. It is its own iterator.
template <class T>
class List {
 public:
  List() = default;
  // Reads a list, and advances `in` past it. The result is valid only if `in.ok()` afterwards.
  [[gnu::always_inline]] static List read(ByteReader& in) {
    const uint64_t count = in.u64();
    const char* const first = in.raw(0).data();
    for (uint64_t left = count; left > 0 && in.ok(); --left) (void)read_field<T>(in);
    if (!in.ok()) return {};
    return {{first, in.raw(0).data()}, count};
  }

  bool empty() const { return left_ == 0; }
  uint64_t size() const { return left_; }

  List begin() const { return *this; }
  static std::default_sentinel_t end() { return {}; }
  bool operator==(std::default_sentinel_t /*end*/) const { return empty(); }
  T operator*() const {
    ByteReader in(bytes_);
    return read_field<T>(in);
  }
  List& operator++() {
    if (--left_ == 0) return *this;
    ByteReader in(bytes_);
    (void)read_field<T>(in);
    bytes_ = in.rest();
    return *this;
  }

 private:
  List(std::string_view bytes, uint64_t count) : bytes_(bytes), left_(count) {}

  std::string_view bytes_;
  uint64_t left_ = 0;
};

}  // namespace seedbed::services
