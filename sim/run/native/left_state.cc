#include "sim/run/native/left_state.h"

#include <fmt/format.h>

#include <set>
#include <utility>
#include <vector>

#include "sim/core/join.h"
#include "sim/run/evidence/probe_codec.h"
#include "sim/run/native/globals.h"

namespace seedbed {
namespace {

// Each costs a run.
constexpr size_t kMaxTestedGlobals = 32;

bool is_failure(Verdict verdict) {
  return verdict == Verdict::kViolation || verdict == Verdict::kLiveness;
}

// A line that tells runs apart.
std::string outcome_of(const RunResult& result) {
  return fmt::format("{} {:x}\n", verdict_name(result), result.trace_hash);
}

// "the global `a`", "the globals `a`, `b`"
std::string globals_text(const std::set<std::string>& names) {
  return fmt::format("the global{} `{}`", names.size() == 1 ? "" : "s", join_with(names, "`, `"));
}

// Convicts each variable whose present value makes the run differ from `first_outcome`.
void find_culprits(Globals& globals, const std::string& first_outcome,
                   const std::function<RunResult()>& run) {
  const std::set<std::string> suspects = globals.suspects();
  size_t tested = 0;
  for (const std::string& name : globals.changed()) {
    if (suspects.contains(name) || ++tested > kMaxTestedGlobals) continue;
    if (globals.with_first_values([&] { return outcome_of(run()); }, name) != first_outcome)
      globals.convict(name);
  }
}

void withdraw(RunResult& result, Verdict verdict, std::string reason) {
  result.verdict = verdict;
  result.reason = std::move(reason);
  result.reason_check.clear();
  result.diagnosis = {};
  std::erase_if(result.checks, [](const CheckResult& check) {
    return check.status == CheckStatus::kViolation || check.status == CheckStatus::kLiveness;
  });
}

}  // namespace

void withdraw_if_globals_matter(RunResult& result, const std::optional<RunResult>& rehearsal,
                                const std::function<RunResult()>& run) {
  // The guard refuses a call in a static's initialiser only once, and that is no left state.
  if (result.run_end == RunEnd::kRefused) return;
  Globals& globals = Globals::of_process();
  const std::string outcome = outcome_of(result);
  if (rehearsal ? outcome_of(*rehearsal) == outcome && !is_failure(result.verdict)
                : !is_failure(result.verdict))
    return;
  if (globals.changed().empty()) return;
  // A new process rehearses, and then makes the run that it reports.
  const std::string fresh = globals.with_first_values([&] {
    const std::string rehearsed = outcome_of(run());
    return rehearsed + outcome_of(run());
  });
  if (fresh == outcome + outcome) return;
  const std::string first = fresh.substr(0, fresh.find('\n') + 1);
  find_culprits(globals, first, run);
  // Without a suspect the runs differ for another reason, which running twice reports.
  if (globals.suspects().empty()) return;
  const bool passes = first.starts_with("pass ") && fresh.substr(first.size()).starts_with("pass ");
  if (passes && is_failure(result.verdict)) withdraw(result, Verdict::kPass, "");
  if (passes || (!is_failure(result.verdict) && !is_failure(rehearsal->verdict))) return;
  withdraw(result, Verdict::kInconclusive,
           fmt::format("the run depends on what an earlier run has left in {}: keep that state in "
                       "your Process or Client",
                       globals_text(globals.suspects())));
}

void note_changed_globals(RunResult& result) {
  for (const std::string& name : Globals::of_process().suspects())
    result.probes.emplace_back(name_with_detail(kChangedGlobalProbe, name), 1);
}

std::string changed_globals_text(const Tally& probes) {
  std::set<std::string> names;
  for (const auto& [name, count] : counts_by_detail(probes, kChangedGlobalProbe))
    names.insert(name);
  return names.empty() ? "" : globals_text(names);
}

}  // namespace seedbed
