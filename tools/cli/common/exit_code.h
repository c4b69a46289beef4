// What a command tells its caller, beside what it prints. Where several apply, the first of
// internal, nondeterminism, finding, incomplete, inconclusive wins; an interrupt always shows.
#pragma once

#include <cstdint>
#include <string_view>

namespace seedbed {

enum ExitCode : int {
  kExitExpected = 0,        // the verdict that the scenario expects, and its probes were reached
  kExitFinding = 1,         // another definite verdict; for diff: the traces differ
  kExitInconclusive = 2,    // nothing can be said
  kExitInternal = 3,        // Seedbed failed, or could not write what it found
  kExitUsage = 4,           // wrong arguments or bad input
  kExitNothing = 5,         // nothing matched
  kExitNondeterminism = 6,  // the same run, twice, was not the same
  kExitIncomplete = 7,      // a hunt found nothing, and did not reach all that it should
  kExitInterrupted = 130,   // by Ctrl-C; what was found until then has been printed
};

// "error" if a hunt failed because a worker ran out of memory, and otherwise "internal error".
const char* kind_of_failure(std::string_view failure);

struct Judgement;  // sim/explore/expectation.h

// For one run.
ExitCode exit_code(const Judgement& judgement);

enum class SearchOutcome : uint8_t;  // sim/driver/outcome.h
ExitCode exit_code(SearchOutcome outcome);

}  // namespace seedbed
