// Recognises the runs that a limit on a program has ended. Where such a limit strikes depends on
// the machine, so their traces do not repeat.
#pragma once

#include <string_view>

#include "sim/run/run.h"

namespace seedbed {

// True if the machine was too busy for the run, which then says nothing about its seed.
bool was_starved(Verdict verdict, std::string_view reason);
inline bool was_starved(const RunResult& result) {
  return was_starved(result.verdict, result.reason);
}

// True if a program has exceeded its limit on time or on memory.
bool exceeded_a_limit(const RunResult& result);

}  // namespace seedbed
