// The words of a command: from the string of a Compose file, and to the line of a scenario.
#pragma once

#include <string>
#include <vector>

#include "sim/programs/compose/tree.h"

namespace seedbed::compose_file {

using Words = std::vector<std::string>;

// The items of a list, or the words of a string as Docker splits it. A shell operator ends the
// string, with a warning. Throws ConfigError.
Words words_in(const Tree& command, Warnings& warnings);

// The line from which a scenario gets exactly `words`.
std::string command_line(const Words& words);

// The word after the last of `names`, or after its "=". Without one, `value`.
std::string value_of_option(const Words& words, std::initializer_list<std::string> names,
                            std::string value = "");

}  // namespace seedbed::compose_file
