// The random devices.
#pragma once

#include <memory>

#include "sim/guest/kernel.h"

namespace seedbed::guest {

// A description of /dev/random or /dev/urandom that reads the program's entropy.
std::shared_ptr<Description> open_random_device(Kernel& kernel, Location location);

}  // namespace seedbed::guest
