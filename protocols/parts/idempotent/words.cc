#include "protocols/parts/idempotent/words.h"

#include <fmt/format.h>

#include <optional>

namespace seedbed::idempotent {

std::string in_words(const Command& command) {
  switch (command.function) {
    case Function::kNothing: return "nothing";
    case Function::kControl: return "a step of a migration";
    case Function::kPut: return fmt::format("put({},\"{}\")", command.key, command.value);
    case Function::kAppend: return fmt::format("append({},\"{}\")", command.key, command.value);
    case Function::kDelete: return fmt::format("delete({})", command.key);
    case Function::kCas:
      return fmt::format("cas({},{},\"{}\")", command.key,
                         command.expected ? fmt::format("\"{}\"", *command.expected) : "nothing",
                         command.value);
  }
  return "";
}

std::string command_in_words(std::string_view bytes) {
  const std::optional<Command> command = decode_command(bytes);
  return command ? in_words(*command) : "";
}

}  // namespace seedbed::idempotent
