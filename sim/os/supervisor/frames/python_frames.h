// The Python calls of a stopped thread, read from the structures of CPython 3.9 to 3.15.
//
//   for (const ScriptFrame& frame : python_frames_of(tracee, call_stack_of(tracee, 16), 8)) ...
#pragma once

#include <cstddef>
#include <memory>
#include <string_view>
#include <vector>

#include "sim/os/supervisor/code/call_stack.h"
#include "sim/os/supervisor/frames/line_follower.h"
#include "sim/os/supervisor/frames/script_frame.h"
#include "sim/os/supervisor/trace/tracee.h"

namespace seedbed::guest {

// True if the file of `frame` holds CPython.
bool is_in_python(const Frame& frame);
// True if the file at `path` belongs to Python's standard library or to an installed package.
bool is_python_library(std::string_view path);

// The innermost frame comes first. Empty unless one of the thread's `native` frames is in a CPython
// of a known version. The result ends where the structures are not as expected.
std::vector<ScriptFrame> python_frames_of(const Tracee& tracee, const std::vector<Frame>& native,
                                          size_t max_frames);

// Null unless the process of `tracee` has loaded a CPython of a known version.
std::unique_ptr<LineFollower> follow_python_lines(const Tracee& tracee);

// "Python 3.16" if one of the `native` frames is in a CPython whose frames cannot be read.
// Otherwise empty.
std::string unreadable_python(const Tracee& tracee, const std::vector<Frame>& native);

}  // namespace seedbed::guest
