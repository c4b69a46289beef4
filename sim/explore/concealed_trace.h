// Traces without private values. Events and the header's scenario get the same made-up values, so
// checkers reach the same verdict on any machine. Notes keep references for a replay.
//
//   std::string pending = bytes_so_far;
//   file.write(take_concealed_frames(pending));
#pragma once

#include <string>
#include <string_view>

#include "sim/trace/reader.h"

namespace seedbed {

// Removes the whole frames with which `pending` begins, and returns them concealed. The first part
// of a trace also has its magic bytes.
std::string take_concealed_frames(std::string& pending);

// The same for a whole trace.
std::string concealed_trace(std::string trace);

// A trace that has only the header of `reader`, with the real values that this process knows.
std::string original_header(const TraceReader& reader);

}  // namespace seedbed
