// The last barrier between data and the user's terminal. While a SafeOutput lives, everything that
// is printed to stdout or stderr through stdio (fmt::print, printf) has its control characters
// replaced by escapes and its secrets masked, so that no command has to remember to do so.
//
//   const SafeOutput safe(Terminal::detect());
//   fmt::print(stderr, "{}: cannot be read\n", "\x1b[2J");   // \x1b[2J, with a visible backslash
//
// Newlines and tabs pass. So do the program's own sequences for colour and progress, and only where
// the Terminal allows them.
#pragma once

#include <cstdio>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "tools/cli/common/terminal.h"

namespace seedbed {

// Escapes the control characters of a stream that arrives in pieces.
class ControlFilter {
 public:
  explicit ControlFilter(const Terminal& terminal);

  // Returns the filtered text. An incomplete character or sequence at the end is held back until
  // the next call, unless this piece is the `last`.
  std::string filter(std::string_view piece, bool last);

 private:
  std::vector<std::string_view> allowed_;  // sequences that pass unchanged
  std::string held_;
};

// Replaces the streams `stdout` and `stderr`, and restores them when it is destroyed. The file
// descriptors stay as they are. One at a time.
class SafeOutput {
 public:
  explicit SafeOutput(const Terminal& terminal);
  ~SafeOutput();
  SafeOutput(const SafeOutput&) = delete;
  SafeOutput& operator=(const SafeOutput&) = delete;

 private:
  class Stream;

  std::unique_ptr<Stream> results_;
  std::unique_ptr<Stream> errors_;
};

// Writes the content of a file to stdout: unchanged, unless stdout is a terminal. Throws
// OutputError.
void print_file_content(std::string_view bytes);

// Writes the output of a user's command unchanged. Returns false on an error.
bool pass_output_on(int descriptor, std::string_view bytes);

}  // namespace seedbed
