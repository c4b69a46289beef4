#include "sim/report/shown_run.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "sim/core/arena/from_outside.h"
#include "sim/explore/reproducer/shrink.h"
#include "sim/explore/reproducer/small_run.h"
#include "sim/report/run_input.h"
#include "sim/report/text.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/simulation.h"

namespace seedbed {
namespace {

std::string size_text(const Reproducer& reproducer) {
  const Size size = size_of(reproducer);
  // The samples of `availability` are no part of the plan, but the remaining clients take them.
  if (size.operations == 0 && reproducer.scenario.data.availability().samples() > 0)
    return count_text(size.servers, "server") + ", and only the samples of the latency";
  return fmt::format("{}, {}, {}", count_text(size.servers, "server"),
                     count_text(size.clients, "client"), count_text(size.operations, "operation"));
}

std::string absent_text(const Reproducer& reproducer) {
  const std::vector<std::string> names = node_names(reproducer.scenario);
  const std::vector<std::string> parts = node_parts(reproducer.scenario);
  const auto& absent = reproducer.script.absent();
  std::string text;
  for (size_t id = 0; id < parts.size(); ++id) {
    if (parts[id].empty() || std::count(absent.begin(), absent.end(), names[id]) == 0) continue;
    text += fmt::format("{}{} ({})", text.empty() ? "" : ", ", names[id], parts[id]);
  }
  return text;
}

// Makes `check` the reported reason if it failed. Other checks may have failed too.
void tell_of(std::string_view check, RunResult* result) {
  for (const CheckResult& one : result->checks) {
    const bool broken =
        one.status == CheckStatus::kViolation || one.status == CheckStatus::kLiveness;
    if (!broken || one.name != check) continue;
    result->reason_check = one.name;
    result->reason = one.message;
  }
}

// A program that hung or died has stopped its run, and its last step is all there is to show.
bool can_be_smaller(const Scenario& scenario, const RunResult& result) {
  const bool broken = result.verdict == Verdict::kViolation || result.verdict == Verdict::kLiveness;
  return broken && !result.reason_check.empty() && result.reason_check != kCheckerRuns &&
         !scenario.data.real_time() && result.run_end != RunEnd::kStopped;
}

std::unique_ptr<ShownRun> shown_if_alike(std::optional<Reproducer> found, const RunResult& result) {
  if (!found) return nullptr;
  auto small = std::make_unique<ShownRun>(std::move(*found), true, result.reason_check);
  return small->input().result.verdict == result.verdict ? std::move(small) : nullptr;
}

}  // namespace

ShownRun::ShownRun(Reproducer reproducer, bool has_script, std::string_view check)
    : reproducer_(std::move(reproducer)), log_(*reproducer_.scenario.protocol) {
  FromOutside watcher(log_);
  const run::Script* const script = has_script ? &reproducer_.script : nullptr;
  result_ = Runner().run(reproducer_.scenario, reproducer_.seed,
                         {.watchers = {&watcher}, .script = script});
  tell_of(check, &result_);
  input_ = std::make_unique<ReportInput>(
      input_of_run(reproducer_.scenario, result_, log_.events(), script));
  input_->passes_without = reproducer_.passes_without;
  input_->size = size_text(reproducer_);
  input_->absent = absent_text(reproducer_);
}

bool ShownRun::is_small() const {
  constexpr size_t kMaxOperations = 20;
  constexpr size_t kMaxFaults = 12;  // as many as a report lists
  const Size size = size_of(reproducer_);
  return size.operations <= kMaxOperations && size.faults <= kMaxFaults;
}

std::unique_ptr<ShownRun> small_run_of(const Scenario& scenario, const RunResult& result) {
  if (!can_be_smaller(scenario, result)) return nullptr;
  return shown_if_alike(find_small_run(scenario, result.seed, result), result);
}

std::unique_ptr<ShownRun> small_run_of(const Reproducer& whole, const RunResult& result) {
  if (!can_be_smaller(whole.scenario, result)) return nullptr;
  return shown_if_alike(find_small_run(whole, result), result);
}

}  // namespace seedbed
