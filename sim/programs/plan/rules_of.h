// The rules that a scenario names.
#pragma once

#include "sim/child/program_rules.h"
#include "sim/programs/supervision.pb.h"

namespace seedbed::programs {

inline const ProgramRules& rules_of(const maelstrom::wire::Supervision& settings) {
  return settings.rules() == maelstrom::wire::Supervision::FIRST ? kFirstRules : kSecondRules;
}

}  // namespace seedbed::programs
