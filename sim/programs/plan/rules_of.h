// The rules that a scenario names.
#pragma once

#include "sim/os/process/program_rules.h"
#include "sim/programs/supervision.pb.h"

namespace seedbed::programs {

inline const ProgramRules& rules_of(maelstrom::wire::Supervision::Rules name) {
  switch (name) {
    case maelstrom::wire::Supervision::FIRST: return kFirstRules;
    case maelstrom::wire::Supervision::SECOND: return kSecondRules;
    case maelstrom::wire::Supervision::THIRD: return kThirdRules;
    default: return kFourthRules;
  }
}

inline const ProgramRules& rules_of(const maelstrom::wire::Supervision& settings) {
  return rules_of(settings.rules());
}

}  // namespace seedbed::programs
