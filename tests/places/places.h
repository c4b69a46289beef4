// Paths of the repository and of the programs that tests run. They are compiled only
// into places.cc, so that clones in different folders share the compiler cache.
#pragma once

#include <string>

namespace seedbed {

// The repository's root, without a trailing slash.
std::string repository();
// The path of a program of this build: "seedbed", "cli_program".
std::string program(const std::string& name);

}  // namespace seedbed
