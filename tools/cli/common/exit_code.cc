#include "tools/cli/common/exit_code.h"

#include "sim/driver/outcome.h"
#include "sim/explore/expectation.h"

namespace seedbed {

const char* kind_of_failure(std::string_view failure) {
  return failure == "out of memory" ? "error" : "internal error";
}

ExitCode exit_code(const Judgement& judgement) {
  if (judgement.inconclusive) return kExitInconclusive;
  return judgement.as_expected() ? kExitExpected : kExitFinding;
}

ExitCode exit_code(SearchOutcome outcome) {
  switch (outcome) {
    case SearchOutcome::kPass: return kExitExpected;
    case SearchOutcome::kInconclusive: return kExitInconclusive;
    case SearchOutcome::kIncomplete: return kExitIncomplete;
    case SearchOutcome::kFinding: return kExitFinding;
    case SearchOutcome::kNondeterminism: return kExitNondeterminism;
    case SearchOutcome::kInterrupted: return kExitInterrupted;
    case SearchOutcome::kError: break;
  }
  return kExitInternal;
}

}  // namespace seedbed
