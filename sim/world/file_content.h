// FileContent: the bytes of a simulated file, in the page cache and on stable storage.
//
//   content.write(0, "abc");            // cached() is "abc", durable() is empty
//   content.write_durable(0, "ab");
//   content.lose_cache();               // both are "ab"
//
// Most files are append-only, so the durable bytes are a prefix of the cached bytes. While that
// holds, only one copy is stored.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace seedbed {

class FileContent {
 public:
  // Both are valid until the next change.
  std::string_view cached() const { return cached_; }
  std::string_view durable() const { return durable_ ? *durable_ : cached().substr(0, prefix_); }

  // These change cached() alone. A gap is filled with zeros.
  void write(uint64_t offset, std::string_view bytes);
  void resize(uint64_t size);
  // These change durable() alone.
  void write_durable(uint64_t offset, std::string_view bytes);
  void resize_durable(uint64_t size);
  // Resets cached() to the durable bytes.
  void lose_cache();

 private:
  // Stores the durable bytes separately from now on, and returns them.
  std::string& durable_copy();

  std::string cached_;
  std::optional<std::string> durable_;  // unset while the durable bytes are a prefix of cached_
  size_t prefix_ = 0;                   // the length of that prefix
};

}  // namespace seedbed
