// How reports show what a node has published: `term = 3`, `log = ["a", "b"]`.
#pragma once

#include <string>

#include "sim/world/state_report.pb.h"

namespace seedbed {

// A long list shows only its last elements.
std::string published_text(const world::Published& variable);

}  // namespace seedbed
