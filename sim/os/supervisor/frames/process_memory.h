// ProcessMemory: reads the structures of a stopped process, which may be malformed or half written.
// Whatever is not accessible is zero. It keeps the pages that it has read, so it must not be used
// after a thread has run.
//
//   const ProcessMemory memory(tracee);
//   const Address next = memory.word(node + 8);
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>

#include "sim/os/supervisor/code/byte_reader.h"
#include "sim/os/supervisor/trace/tracee.h"
#include "sim/os/supervisor/trace/vdso.h"

namespace seedbed::guest {

class ProcessMemory {
 public:
  explicit ProcessMemory(const Tracee& tracee) : tracee_(tracee) {}

  // Returns fewer bytes if the rest is not accessible, and never more than 64 KiB.
  std::string bytes(Address address, uint64_t size) const {
    size = std::min(size, kMaxBytes);
    std::string result;
    while (result.size() < size) {
      const Address next = address + result.size();
      const auto [page, is_new] = pages_.try_emplace(next - next % kPageBytes);
      if (is_new) page->second = tracee_.read_available(page->first, kPageBytes);
      if (page->second.size() < kPageBytes) break;
      result.append(page->second, next % kPageBytes, size - result.size());
    }
    return result;
  }

  template <class T>
  T value(Address address) const {
    return code::value_at<T>(bytes(address, sizeof(T)));
  }
  Address word(Address address) const { return value<Address>(address); }
  // The beginning of a string that ends with NUL.
  std::string c_string(Address address) const {
    return std::string(code::string_at(bytes(address, kMaxStringBytes), 0));
  }

 private:
  static constexpr uint64_t kMaxBytes = 1 << 16;
  static constexpr uint64_t kMaxStringBytes = 100;

  const Tracee& tracee_;
  mutable std::map<Address, std::string> pages_;
};

}  // namespace seedbed::guest
