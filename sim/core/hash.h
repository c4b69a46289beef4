// Mixing of 64-bit words: the one hash behind choices, scopes and the trace hash. It multiplies to
// 128 bits and folds (the idea of wyhash and of Murmur's finaliser); it is not cryptographic. The
// same words give the same hash on every compiler and machine.
#pragma once

#include <bit>
#include <cstdint>
#include <cstring>
#include <string_view>
#include <type_traits>

namespace seedbed {

// Folds the 128-bit product of two words.
constexpr uint64_t fold_multiply(uint64_t a, uint64_t b) {
#if defined(__x86_64__) && !defined(__clang__)
  // In large functions GCC passes the product through the stack, and every hash waits for that.
  if (!std::is_constant_evaluated()) {
    uint64_t high = 0;
    asm("mulq %2" : "+a"(a), "=d"(high) : "r"(b) : "cc");
    return a ^ high;
  }
#endif
  const unsigned __int128 product = static_cast<unsigned __int128>(a) * b;
  return static_cast<uint64_t>(product) ^ static_cast<uint64_t>(product >> 64);
}

// A bijection that spreads every bit of its input (the finaliser of splitmix64).
constexpr uint64_t scramble(uint64_t x) {
  x ^= x >> 30;
  x *= 0xbf58476d1ce4e5b9ULL;
  x ^= x >> 27;
  x *= 0x94d049bb133111ebULL;
  x ^= x >> 31;
  return x;
}

constexpr uint64_t mix(uint64_t a, uint64_t b) {
  return fold_multiply(a ^ 0x9e3779b97f4a7c15ULL, b ^ 0xd1b54a32d192ed03ULL) ^
         scramble(a + (b << 1));
}

// Up to eight bytes as a little-endian number.
[[gnu::always_inline]] constexpr uint64_t little_endian_word(const char* bytes, size_t count) {
  uint64_t word = 0;
  if (std::endian::native == std::endian::little && !std::is_constant_evaluated()) {
    if (count == 8) {
      std::memcpy(&word, bytes, 8);
      return word;
    }
    if (count >= 4) {  // two halves that overlap
      uint32_t low = 0;
      uint32_t high = 0;
      std::memcpy(&low, bytes, 4);
      std::memcpy(&high, bytes + count - 4, 4);
      return low | uint64_t{high} << (8 * (count - 4));
    }
  }
  for (size_t i = 0; i < count; ++i) {
    word |= static_cast<uint64_t>(static_cast<unsigned char>(bytes[i])) << (8 * i);
  }
  return word;
}

// The hash of bytes; the same at compile time and at run time.
constexpr uint64_t hash_bytes(std::string_view bytes, uint64_t seed = 0) {
  uint64_t hash = mix(seed, bytes.size());
  for (; bytes.size() >= 8; bytes.remove_prefix(8)) {
    hash = mix(hash, little_endian_word(bytes.data(), 8));
  }
  return mix(hash, little_endian_word(bytes.data(), bytes.size()));
}

// Some five times as quick, with one multiplication for 16 bytes. For tables, and for the stored
// digests of programs' output. Choices and traces rest on hash_bytes(). Neither may change.
inline uint64_t quick_hash(std::string_view bytes, uint64_t seed = 0) {
  const auto take = [](uint64_t hash, uint64_t one, uint64_t other) {
    return fold_multiply(one ^ 0xa0761d6478bd642fULL, other ^ hash ^ 0xe7037ed1a0b428dbULL);
  };
  uint64_t hash = (seed + 1) * 0x9e3779b97f4a7c15ULL + bytes.size() * 0xd1b54a32d192ed03ULL;
  const char* next = bytes.data();
  if (bytes.size() < 8) return scramble(take(hash, little_endian_word(next, bytes.size()), 0));
  const char* const last = next + bytes.size() - 8;
  for (; last - next > 8; next += 16) {
    hash = take(hash, little_endian_word(next, 8), little_endian_word(next + 8, 8));
  }
  // The last two words may overlap, or be the same.
  const char* const before = next < last ? next : last;
  return scramble(take(hash, little_endian_word(before, 8), little_endian_word(last, 8)));
}

}  // namespace seedbed
