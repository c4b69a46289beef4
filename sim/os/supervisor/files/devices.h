// The devices that a program can open: /dev/null, zero, full, random and urandom.
#pragma once

#include <memory>

#include "sim/os/supervisor/files/file_system.h"

namespace seedbed::guest {

// Throws CallError for any other device.
std::shared_ptr<FileHandle> open_device(const Call& call, const Location& device);

}  // namespace seedbed::guest
