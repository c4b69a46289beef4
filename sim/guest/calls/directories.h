// Open directories.
#pragma once

#include <memory>

#include "sim/guest/kernel.h"

namespace seedbed::guest {

// A description that lists the entries of `directory` in the order of their names.
std::shared_ptr<Description> open_directory(Location directory);

}  // namespace seedbed::guest
