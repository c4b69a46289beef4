// Recognises the runs that a limit on a program has ended. Where such a limit strikes depends on
// the machine, so their traces do not repeat.
#pragma once

#include "sim/run/verdict.h"

namespace seedbed {

// True if the machine was too busy for the run, or ran short of something. The run then says
// nothing about its seed.
inline bool was_starved(const RunResult& result) { return lies_with_host(result.diagnosis.cause); }

// True if a program has exceeded its limit on time or on memory.
inline bool exceeded_a_limit(const RunResult& result) {
  return result.run_end == RunEnd::kStopped && is_machine_dependent(result.diagnosis.cause);
}

}  // namespace seedbed
