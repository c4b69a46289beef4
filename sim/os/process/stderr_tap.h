// StderrTap: collects the stderr of programs whose output does not enter the trace, for a page. It
// has no effect on the run.
//
//   StderrTap tap;
//   own_inputs(scenario).stderr_tap = &tap;
//   runner.run(scenario, seed);
#pragma once

#include <cstddef>
#include <deque>
#include <string>

#include "sim/core/ids.h"
#include "sim/core/time.h"

namespace seedbed {

struct StderrChunk {
  NodeId node{};
  EventIndex event{};  // the latest one when the chunk was read
  Time time{};
  std::string text;  // may have several lines
};

// Keeps the latest 20 MB of the last run.
class StderrTap {
 public:
  // Hosts of programs call this. It does nothing if the run has no tap.
  static void offer(StderrChunk chunk);

  const std::deque<StderrChunk>& chunks() const { return chunks_; }

 private:
  std::deque<StderrChunk> chunks_;
  size_t bytes_ = 0;
};

}  // namespace seedbed
