// The channel of stdin and stdout: a program prints one JSON message on each line.
#pragma once

#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>

#include "sim/core/time.h"
#include "sim/programs/records/json.h"

namespace seedbed::programs {

// A message that a program has printed.
struct Output {
  std::string src;  // may be empty
  std::string dest;
  Json body;
  std::optional<Duration> timeout;  // the program gets a timeout error if no reply comes in time
  std::string extra_field = {};  // a field of the envelope that Maelstrom rejects, with its value
};

// The program's output violates the protocol. what() is a verb phrase, such as "printed ...", and
// due() describes the expected output.
class BadOutput : public std::runtime_error {
 public:
  BadOutput(const std::string& what, const char* due) : std::runtime_error(what), due_(due) {}
  const char* due() const { return due_; }

 private:
  const char* due_;
};

// Parses one line of a program's stdout. Throws BadOutput if it is not a message.
Output parse_output(const std::string& line);
// True for the messages by which a cooperative program begins, and ends a step.
bool is_hello(const Output& output);
bool is_done(const Output& output);
// Throws BadOutput if `rest`, the end of stdout, begins with a whole message without a newline.
void require_newline(std::string_view rest);
// Throws BadOutput unless `milliseconds` is a number from zero to one day.
Duration parse_duration(const Json& milliseconds);

}  // namespace seedbed::programs
