// FileContent: the bytes of a simulated file, as the page cache has them and as the platter does.
//
//   content.write(0, "abc");            // cached() is "abc", durable() is empty
//   content.write_durable(0, "ab");
//   content.lose_cache();               // both are "ab"
//
// Most files only grow at their end, so that what is durable is a prefix of what is cached. As long
// as that holds, the bytes are kept once.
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
  // cached() becomes what is durable.
  void lose_cache();

 private:
  // From now on the durable bytes are a copy.
  std::string& durable_copy();

  std::string cached_;
  std::optional<std::string> durable_;  // without it, they are
  size_t prefix_ = 0;                   // so many of cached_
};

}  // namespace seedbed
