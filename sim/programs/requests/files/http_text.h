// Prints requests as a .http file that gives the same requests when it is read.
#pragma once

#include <string>

#include "sim/programs/plan/examples.pb.h"

namespace seedbed::examples {

std::string as_http_file(const Examples& examples);

}  // namespace seedbed::examples
