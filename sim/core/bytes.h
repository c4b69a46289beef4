// Little-endian integers and length-prefixed strings: the one way in which protocols turn values
// into bytes. The encoding is canonical: equal values have equal bytes.
//
//   ByteWriter out;                          ByteReader in(bytes);
//   out.u64(7);                              uint64_t seven = in.u64();
//   out.string("key");                       std::string key = in.string();
//                                            if (!in.finished()) ...   // too short, or too long
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <utility>

namespace seedbed {

static_assert(std::endian::native == std::endian::little, "integers are copied as they are");

class ByteWriter {
 public:
  ByteWriter() = default;
  ByteWriter(const ByteWriter&) = default;
  ByteWriter(ByteWriter&& other) noexcept
      : room_(std::move(other.room_)), size_(std::exchange(other.size_, 0)) {}
  ByteWriter& operator=(ByteWriter other) noexcept {
    room_.swap(other.room_);
    size_ = other.size_;
    return *this;
  }

  [[gnu::always_inline]] void u8(uint8_t value) { append(&value, sizeof value); }
  [[gnu::always_inline]] void u32(uint32_t value) { append(&value, sizeof value); }
  [[gnu::always_inline]] void u64(uint64_t value) { append(&value, sizeof value); }
  void raw(std::string_view bytes) {
    if (!bytes.empty()) append(bytes.data(), bytes.size());
  }
  void string(std::string_view bytes) {
    u32(static_cast<uint32_t>(bytes.size()));
    raw(bytes);
  }

  // So many more bytes will be written: they take one allocation.
  void reserve(size_t count) {
    if (count > room_.size() - size_) room_.resize(size_ + count);
  }

  // What has been written so far.
  std::string_view bytes() const { return {room_.data(), size_}; }
  size_t size() const { return size_; }
  // Replaces four bytes that were written at `position`.
  void patch_u32(size_t position, uint32_t value) {
    std::memcpy(&room_[position], &value, sizeof value);
  }

  std::string take() {
    room_.erase(std::exchange(size_, 0));
    return std::exchange(room_, {});
  }
  // Begins anew, in the memory that it has.
  void clear() { size_ = 0; }

 private:
  // Unlike std::string::append, this is a single store for an integer.
  [[gnu::always_inline]] void append(const void* bytes, size_t count) {
    if (count > room_.size() - size_) [[unlikely]]
      return grow_and_append(bytes, count);
    std::memcpy(room_.data() + size_, bytes, count);
    size_ += count;
  }
  [[gnu::noinline]] void grow_and_append(const void* bytes, size_t count) {
    constexpr size_t kFirstRoom = 100;
    constexpr size_t kRoomAhead = 4096;  // a string clears the room that it makes
    room_.erase(size_);
    if (size_ == 0) room_.reserve(kFirstRoom);
    room_.append(static_cast<const char*>(bytes), count);
    size_ += count;
    room_.resize(std::min(room_.capacity(), size_ + kRoomAhead));
  }

  std::string room_;  // of which the first size_ bytes are written
  size_t size_ = 0;
};

// Reads what ByteWriter wrote. Reading behind the end gives zeros and makes ok() false for good.
class ByteReader {
 public:
  explicit ByteReader(std::string_view bytes) : rest_(bytes) {}

  [[gnu::always_inline]] uint8_t u8() { return integer<uint8_t>(); }
  [[gnu::always_inline]] uint32_t u32() { return integer<uint32_t>(); }
  [[gnu::always_inline]] uint64_t u64() { return integer<uint64_t>(); }
  std::string string() { return std::string(string_view()); }
  // The same without a copy; valid as long as what is read from.
  [[gnu::always_inline]] std::string_view string_view() { return raw(u32()); }
  // The next `size` bytes; valid as long as what is read from.
  [[gnu::always_inline]] std::string_view raw(size_t size) {
    if (size > rest_.size()) [[unlikely]] {
      ok_ = false;
      rest_ = {};
      return {};
    }
    const std::string_view bytes(rest_.data(), size);
    rest_.remove_prefix(size);
    return bytes;
  }
  std::string_view rest() { return raw(rest_.size()); }

  bool ok() const { return ok_; }
  bool finished() const { return ok_ && rest_.empty(); }

 private:
  template <class Integer>
  [[gnu::always_inline]] Integer integer() {
    const std::string_view bytes = raw(sizeof(Integer));
    Integer value = 0;
    if (!bytes.empty()) std::memcpy(&value, bytes.data(), sizeof value);
    return value;
  }
  std::string_view rest_;
  bool ok_ = true;
};

}  // namespace seedbed
