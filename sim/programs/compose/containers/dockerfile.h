// Reads a Dockerfile into its instructions, as https://docs.docker.com/reference/dockerfile
// describes them. It builds nothing.
//
//   for (const BuildStep& step : read_dockerfile(text)) ...
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/os/process/variables.h"
#include "sim/programs/compose/command_words.h"

namespace seedbed::compose_file {

struct BuildStep {
  size_t line = 1;
  std::string name;       // in capitals
  Words flags;            // such as "--from=build"
  std::string arguments;  // on one line, without here-documents
};

// Accepts any text.
std::vector<BuildStep> read_dockerfile(std::string_view text);

// Splits at blanks, removes quotes, and replaces $NAME, ${NAME}, ${NAME:-TEXT} and ${NAME:+TEXT}.
// A variable that is not set is empty. Nothing for any other form, or for more than 64 KiB.
std::optional<Words> expanded_words(std::string_view arguments, const Variables& variables);

// The words of ["a", "b"]; nothing if `arguments` are no such list.
std::optional<Words> listed_words(const std::string& arguments);

}  // namespace seedbed::compose_file
