// The draw that decides whether a run of programs has stalls. Explorers make it in advance.
#pragma once

#include <cstdint>

#include "sim/core/choice.h"

namespace seedbed {

// The ordinal 1 belongs to draws_stalls(), and the later ones to the plan of the stalls.
inline constexpr Site kStallPlanSite("program.stall_plan", ChoiceClass::kAmbient);

inline bool draws_stalls(Choices& choices, int stall_percent) {
  return below(choices.ambient_again(kStallPlanSite, choices.scope("run"), 1), 100) <
         static_cast<uint64_t>(stall_percent);
}

}  // namespace seedbed
