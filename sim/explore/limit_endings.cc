#include "sim/explore/limit_endings.h"

#include <string>

#include "sim/child/usage_clock.h"

namespace seedbed {

bool was_starved(Verdict verdict, std::string_view reason) {
  // The reason for a failure after a refused call quotes the program, which may print anything.
  if (reason.starts_with("Seedbed does not support ")) return false;
  return verdict == Verdict::kInconclusive && reason.find(kRealStepOption) != std::string::npos;
}

bool exceeded_a_limit(const RunResult& result) {
  const auto says = [&](const char* part) { return result.reason.find(part) != std::string::npos; };
  return result.run_end == RunEnd::kStopped && (says(" hung for ") || says(" MiB of memory"));
}

}  // namespace seedbed
