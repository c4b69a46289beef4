// Starts programs and loads their executables, so that they begin the same in every run.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "sim/guest/kernel.h"

namespace seedbed::guest {

// Starts the command of `kernel` as its first process. Throws ChildFailure.
void start_program(Kernel& kernel);
// Starts a process with the streams of `command`. Throws ChildFailure.
void start_command(Kernel& kernel, const ChildCommand& line,
                   const std::shared_ptr<Command>& command);

// Makes `thread` execute `call`, an execve of `file`. Returns a negative errno, or 0 if the thread
// is ready to run the first instruction of the new executable.
int64_t load_image(Kernel& kernel, Thread& thread, const SystemCall& call, const Location& file);

}  // namespace seedbed::guest
