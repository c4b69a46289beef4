// Stalls in code that a program generates, such as Node's. Such code may change or move at any
// time, so it gets no breakpoints. A thread is stepped into it after a system call instead.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "sim/os/supervisor/kernel.h"
#include "sim/os/supervisor/stalls/stalls.h"

namespace seedbed::guest {

// May step `thread`, which is at `place`, and stall it. Returns the stop if one comes first.
std::optional<Stop> stall_in_generated_code(Stalls& stalls, Thread& thread, std::string_view place,
                                            const std::function<std::optional<Stop>()>& take_step);

// If the host's file at `path` holds a runtime whose scripts have only such stalls: a sentence that
// says what they miss.
std::optional<std::string> unseen_in_scripts(const std::string& path);

}  // namespace seedbed::guest
