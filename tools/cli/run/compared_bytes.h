// How `run` and `replay` report what they compared of two runs of programs.
#pragma once

#include <string>

#include "sim/explore/reproducer/replay/byte_comparison.h"
#include "tools/cli/common/json.h"

namespace seedbed {

struct ComparedBytes {
  // The line `compared`, and a line for a difference that is only a note. Empty without programs.
  std::string text(bool details) const;
  // Adds the field `comparison`, unless there are no programs.
  void add_to(Json& json) const;

  const Scenario& scenario;
  ByteComparison bytes;
  bool has_payloads = false;  // two traces were compared, with the contents of their events
  bool lacks_digest = false;  // the file stores no digest of its programs' output
};

}  // namespace seedbed
