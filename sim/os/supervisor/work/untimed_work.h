// UntimedWork: a loop that reads the clock has used up its processor time, while the clock has
// advanced by less. On a real machine the loop might have ended, so this is no finding.
#pragma once

#include <string>

#include "sim/os/process/child.h"

namespace seedbed::guest {

struct UntimedWork : ChildFailure {
  explicit UntimedWork(const std::string& what) : ChildFailure(what, Cause::kHang) {}
};

}  // namespace seedbed::guest
