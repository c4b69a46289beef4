// The call stack of a stopped thread, by .eh_frame, Go's tables or frame pointers.
//
//   for (const Frame& frame : call_stack_of(tracee, 16)) print(source_place_of(frame).text());
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/os/supervisor/code/symbols.h"
#include "sim/os/supervisor/trace/tracee.h"

namespace seedbed::guest {

struct Frame {
  std::string path;     // of the host's file; empty for generated code
  uint64_t offset = 0;  // in that file; for a caller, within its call instruction
  Address address = 0;  // of that offset in the process
};

// The innermost frame comes first. The stack ends early where it cannot be unwound.
std::vector<Frame> call_stack_of(const Tracee& tracee, size_t max_frames);
// A `known_path` names the binary instead of the host's path, which for a private file differs from
// run to run.
SourcePlace source_place_of(const Frame& frame, const std::string& known_path = "");
// The address in the process of a variable that the file of `frame` exports; 0 if there is none.
Address exported_variable(const Frame& frame, std::string_view name);

}  // namespace seedbed::guest
