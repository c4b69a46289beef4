// The names of Linux's common constants. A value without a name is shown as a number.
#pragma once

#include <string>

#include "sim/os/supervisor/catalogue/catalogue.h"

namespace seedbed::guest {

// "O_WRONLY|O_CREAT", "SIGTERM".
std::string constant_text(ArgumentKind kind, int value);
// "ENOENT".
std::string errno_text(int error);

}  // namespace seedbed::guest
