// Decides by their paths which executables and libraries code coverage includes.
//
//   is_covered_by_default("/usr/bin/etcd")                  // true; false for /usr/bin/sleep
//   BinaryPattern("libssl*").matches("/lib/libssl.so.3")    // true
#pragma once

#include <string>

namespace seedbed::guest {

// False for the system's libraries, shells and shell tools, and the libraries of interpreters.
bool is_covered_by_default(const std::string& path);

// A user's name for some binaries: a file, a program on the PATH, or a pattern with wildcards. A
// pattern with a slash applies to the whole path, and any other to the file's name.
class BinaryPattern {
 public:
  explicit BinaryPattern(std::string text);

  bool matches(const std::string& path) const;
  const std::string& text() const { return text_; }

 private:
  std::string text_;
  std::string resolved_;  // absolute, without symbolic links
};

}  // namespace seedbed::guest
