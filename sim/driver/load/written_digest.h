// The digest by which `regress` tells an edit of a scenario from another default of Seedbed.
#pragma once

#include <cstdint>

#include "sim/driver/load/loader.h"

namespace seedbed {

// Of what the user wrote in the scenario's files and in the request's settings. It depends neither
// on comments and layout, nor on where the project is, nor on a secret. It is never 0. Reads files.
uint64_t digest_of_written(const Draft& draft, const LoadRequest& request);

}  // namespace seedbed
