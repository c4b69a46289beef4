// A program of the host can replace a container image only in part. These rules keep its failures,
// and the user's shell, from being taken for the application's.
#pragma once

#include <string>
#include <vector>

#include "sim/programs/node/breakdown.h"
#include "sim/programs/plan/program_plan.h"

namespace seedbed::programs {

class Machine;

inline constexpr const char* kAdviceOfImages = ". To run the service in its image, add --images";

inline bool is_stand_in(const RolePlan& role) {
  return role.container && role.container->is_stand_in;
}

// The inherited variables that the role's programs must not get, as changes that remove them.
std::vector<std::string> variables_kept_from(const RolePlan& role);

// Returns `failure` of the machine's program, as inconclusive if a missing module or a difference
// from its image may explain it. `status` is that of wait(2), or 0.
Breakdown blame_stand_in(const Machine& machine, Breakdown failure, int status);

}  // namespace seedbed::programs
