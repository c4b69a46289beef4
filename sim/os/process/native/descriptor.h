// Descriptor: owns a file descriptor.
//
//   const Descriptor folder(open(path.c_str(), O_PATH | O_CLOEXEC), path);
#pragma once

#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <string>
#include <system_error>
#include <utility>

namespace seedbed {

// Throws std::system_error with errno if the `result` of a system call is negative.
inline void require_success(int64_t result, const std::string& what) {
  if (result < 0) throw std::system_error(errno, std::generic_category(), what);
}

class Descriptor {
 public:
  // Takes the `result` of a call such as open(2), and throws as require_success() does.
  Descriptor(int64_t result, const std::string& what) : number_(static_cast<int>(result)) {
    require_success(result, what);
  }
  Descriptor(Descriptor&& other) noexcept : number_(std::exchange(other.number_, -1)) {}
  ~Descriptor() {
    if (number_ >= 0) close(number_);
  }
  Descriptor& operator=(Descriptor&&) = delete;

  int get() const { return number_; }
  // Names the open file, even if its own path now leads elsewhere.
  std::string path() const { return "/proc/self/fd/" + std::to_string(number_); }

 private:
  int number_;
};

}  // namespace seedbed
