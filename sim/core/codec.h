// Codec: turns values into bytes and back, by their types. The encoding is canonical: equal values
// have equal bytes.
//
//   struct Vote { uint64_t term; std::optional<NodeId> candidate; };
//   const std::string bytes = Codec::encode(Vote{7, NodeId{2}});
//   const std::optional<Vote> vote = Codec::decode<Vote>(bytes);
//
//   integer, enum   its 1, 4 or 8 bytes, little-endian
//   bool            one byte, 0 or 1
//   string          its length in four bytes, then its bytes; a decoded string_view points into
//                   the input
//   optional        a bool, then the value if there is one
//   variant         the index of the alternative in one byte, then its value
//   container       the number of elements, then each element; a map's are pairs
//   pair, struct    the members, in the order of their declaration
//
// A struct is an aggregate of at most seven members, without base classes. Because the compiler
// lists the members, an encoder cannot forget one; and adding or reordering members changes the
// stored format.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>

#include "sim/core/bytes.h"

namespace seedbed {
namespace codec_internal {

// Converts to the type of any member. It is never evaluated.
struct AnyMember {
  template <class T>
  operator T() const;  // NOLINT(google-explicit-constructor)
};

template <class Struct, class... Members>
constexpr size_t count_members() {
  if constexpr (requires { Struct{Members()..., AnyMember()}; }) {
    return count_members<Struct, Members..., AnyMember>();
  } else {
    return sizeof...(Members);
  }
}

// Calls `visit` once, with all members of `value`.
template <class Struct, class Visit>
void visit_members(Struct& value, Visit visit) {
  constexpr size_t kMembers = count_members<std::remove_const_t<Struct>>();
  if constexpr (kMembers == 1) {
    auto& [a] = value;
    visit(a);
  } else if constexpr (kMembers == 2) {
    auto& [a, b] = value;
    visit(a, b);
  } else if constexpr (kMembers == 3) {
    auto& [a, b, c] = value;
    visit(a, b, c);
  } else if constexpr (kMembers == 4) {
    auto& [a, b, c, d] = value;
    visit(a, b, c, d);
  } else if constexpr (kMembers == 5) {
    auto& [a, b, c, d, e] = value;
    visit(a, b, c, d, e);
  } else if constexpr (kMembers == 6) {
    auto& [a, b, c, d, e, f] = value;
    visit(a, b, c, d, e, f);
  } else {
    static_assert(kMembers == 7, "Codec handles structs of one to seven members");
    auto& [a, b, c, d, e, f, g] = value;
    visit(a, b, c, d, e, f, g);
  }
}

template <class T, template <class...> class Template>
inline constexpr bool kIs = false;
template <template <class...> class Template, class... Arguments>
inline constexpr bool kIs<Template<Arguments...>, Template> = true;

template <class T>
inline constexpr bool kIsNumber = std::is_integral_v<T> || std::is_enum_v<T>;
template <class T>
inline constexpr bool kIsString =
    std::is_same_v<T, std::string> || std::is_same_v<T, std::string_view>;

}  // namespace codec_internal

// `Count` is the integer that holds the size of a container.
template <class Count>
class BasicCodec {
 public:
  template <class... Values>
  static void write(ByteWriter& out, const Values&... values) {
    (write_one(out, values), ...);
  }
  // Reads into default-constructed `values`. They are valid only if `in.ok()` afterwards.
  template <class... Values>
  static void read(ByteReader& in, Values&... values) {
    (read_one(in, values), ...);
  }

  template <class... Values>
  static std::string encode(const Values&... values) {
    ByteWriter out;
    write(out, values...);
    return out.take();
  }
  // Returns false if `bytes` is malformed, too short or too long.
  template <class... Values>
  static bool decode_into(std::string_view bytes, Values&... values) {
    ByteReader in(bytes);
    read(in, values...);
    return in.finished();
  }
  template <class T>
  static std::optional<T> decode(std::string_view bytes) {
    std::optional<T> value(std::in_place);
    if (!decode_into(bytes, *value)) value.reset();
    return value;
  }

  // Reads the alternative `index` of a variant whose index is stored elsewhere.
  template <size_t kTried = 0, class Variant>
  static void read_alternative(ByteReader& in, size_t index, Variant& value) {
    if constexpr (kTried == std::variant_size_v<Variant>) {
      reject(in);
    } else if (index == kTried) {
      read_one(in, value.template emplace<kTried>());
    } else {
      read_alternative<kTried + 1>(in, index, value);
    }
  }
  // Writes the value of a variant without its index.
  template <class Variant>
  static void write_alternative(ByteWriter& out, const Variant& value) {
    std::visit([&](const auto& alternative) { write_one(out, alternative); }, value);
  }

 private:
  // A reader fails for good once it is asked for more than it has.
  static void reject(ByteReader& in) { in.raw(std::string_view::npos); }

  template <class T>
  static void write_one(ByteWriter& out, const T& value) {
    using codec_internal::kIs;
    if constexpr (codec_internal::kIsNumber<T>) {
      write_number(out, value);
    } else if constexpr (codec_internal::kIsString<T>) {
      out.string(value);
    } else if constexpr (kIs<T, std::optional>) {
      write_one(out, value.has_value());
      if (value) write_one(out, *value);
    } else if constexpr (kIs<T, std::variant>) {
      out.u8(static_cast<uint8_t>(value.index()));
      write_alternative(out, value);
    } else if constexpr (kIs<T, std::pair>) {
      write(out, value.first, value.second);
    } else if constexpr (std::is_aggregate_v<T>) {
      codec_internal::visit_members(value, [&](const auto&... all) { write(out, all...); });
    } else {
      write_number(out, static_cast<Count>(value.size()));
      for (const auto& element : value) write_one(out, element);
    }
  }

  template <class T>
  static void read_one(ByteReader& in, T& value) {
    using codec_internal::kIs;
    if constexpr (codec_internal::kIsNumber<T>) {
      value = read_number<T>(in);
    } else if constexpr (std::is_same_v<T, std::string_view>) {
      value = in.string_view();
    } else if constexpr (std::is_same_v<T, std::string>) {
      if (const std::string_view bytes = in.string_view(); !bytes.empty()) value.append(bytes);
    } else if constexpr (kIs<T, std::optional>) {
      if (read_number<bool>(in)) read_one(in, value.emplace());
    } else if constexpr (kIs<T, std::variant>) {
      read_alternative(in, in.u8(), value);
    } else if constexpr (kIs<T, std::pair>) {
      read(in, value.first, value.second);
    } else if constexpr (std::is_aggregate_v<T>) {
      codec_internal::visit_members(value, [&](auto&... all) { read(in, all...); });
    } else {
      // Nothing is reserved, so a wrong count costs no more memory than the input has bytes.
      for (auto left = read_number<Count>(in); left > 0 && in.ok(); --left) read_element(in, value);
    }
  }

  template <class Container>
  static void read_element(ByteReader& in, Container& container) {
    if constexpr (requires { container.emplace_back(); }) {
      read_one(in, container.emplace_back());
    } else if constexpr (requires { typename Container::mapped_type; }) {
      std::pair<typename Container::key_type, typename Container::mapped_type> entry{};
      read_one(in, entry);
      container.emplace_hint(container.end(), std::move(entry));
    } else if constexpr (requires { container.insert(std::string_view()); }) {
      container.insert(in.string_view());
    } else {
      std::remove_cvref_t<decltype(*container.begin())> element{};
      read_one(in, element);
      container.insert(std::move(element));
    }
  }

  template <class T>
  static void write_number(ByteWriter& out, T value) {
    if constexpr (sizeof(T) == sizeof(uint8_t)) {
      out.u8(static_cast<uint8_t>(value));
    } else if constexpr (sizeof(T) == sizeof(uint32_t)) {
      out.u32(static_cast<uint32_t>(value));
    } else {
      static_assert(sizeof(T) == sizeof(uint64_t));
      out.u64(static_cast<uint64_t>(value));
    }
  }

  template <class T>
  static T read_number(ByteReader& in) {
    if constexpr (sizeof(T) == sizeof(uint8_t)) {
      const uint8_t byte = in.u8();
      if (std::is_same_v<T, bool> && byte > 1) reject(in);
      return static_cast<T>(byte);
    } else if constexpr (sizeof(T) == sizeof(uint32_t)) {
      return static_cast<T>(in.u32());
    } else {
      return static_cast<T>(in.u64());
    }
  }
};

using Codec = BasicCodec<uint32_t>;
// For formats that store the sizes of containers in eight bytes.
using WideCodec = BasicCodec<uint64_t>;

}  // namespace seedbed
