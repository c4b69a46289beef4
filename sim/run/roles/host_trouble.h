// A run during which the host ran short of something (sim/core/host/shortage.h) says nothing about
// its programs. Any finding may follow from the shortage, and so may a pass.
#pragma once

#include <algorithm>
#include <string>

#include "sim/core/host/shortage.h"
#include "sim/run/verdict.h"

namespace seedbed {

// Makes the decided `result` inconclusive if one of its checks has met a shortage, or if `noted`
// is one.
inline void withdraw_after_shortage(RunResult& result, Shortage noted) {
  const auto met = std::ranges::find_if(result.checks, [](const CheckResult& check) {
    return check.contrast.diagnosis.cause == Cause::kHostExhausted;
  });
  if (met != result.checks.end()) {
    result.reason = met->message;
    result.reason_check = met->name;
    result.diagnosis = met->contrast.diagnosis;
  } else if (noted != Shortage::kNone) {
    result.reason = std::string("the run was cut short, because ") + describe_shortage(noted);
    result.reason_check.clear();
    result.diagnosis = {.cause = Cause::kHostExhausted};
  } else {
    return;
  }
  if (noted == Shortage::kMemory) result.reason.insert(0, "out of memory: ");
  result.verdict = Verdict::kInconclusive;
  result.run_end = RunEnd::kStopped;
  result.stale.clear();  // a whole run might have reached those lines
  for (CheckResult& check : result.checks) {
    if (check.status == CheckStatus::kPass || check.status == CheckStatus::kInconclusive) continue;
    check = {.name = check.name, .evaluated = check.evaluated, .message = result.reason};
  }
}

}  // namespace seedbed
