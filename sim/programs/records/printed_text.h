// What checks keep of the text that a program has printed.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace seedbed::programs {

// `text` on one line, in which long words with digits become "#". Those are mostly identifiers,
// which differ in each run. Statuses and error numbers are shorter.
std::string without_identifiers(std::string_view text);

// Keeps as much of the end of a program's output as a report may take.
class OutputTail {
 public:
  static constexpr size_t kBytes = 64 << 10;

  void append(std::string_view bytes);
  std::string_view last(size_t bytes = kBytes) const;

 private:
  std::string text_;
};

}  // namespace seedbed::programs
