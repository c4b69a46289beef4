// The text of the system call in which a thread is stopped. Memory that cannot be read is shown
// by its address.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "sim/os/supervisor/trace/tracee.h"

namespace seedbed::guest {

// The name, and the arguments before the first that the call fills: `read(3`.
std::string call_text_at_entry(const Tracee& tracee);
// The other arguments and the result: `, "abc", 512) = 3`.
std::string call_text_at_exit(const Tracee& tracee, int64_t result);
// `bytes` in printable ASCII, with the escapes of C.
std::string escape_bytes(std::string_view bytes);

}  // namespace seedbed::guest
