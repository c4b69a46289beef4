#include "sim/run/progress/timing.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "sim/core/event_stream.h"
#include "sim/run/components/components.h"
#include "sim/run/defaults.h"
#include "sim/run/progress/reason.h"

namespace seedbed {
namespace {

constexpr ProbeName kUnmetTiming = "timing assumption broken";

std::optional<Objection> unmet_timing_of(const ProtocolSpec& protocol, const Setup& setup) {
  if (protocol.unmet_timing) return protocol.unmet_timing(setup);
  for (const auto& component : setup.components) {
    const auto& unmet_timing = component->scenario.protocol->unmet_timing;
    std::optional<Objection> unmet = unmet_timing ? unmet_timing(component->setup) : std::nullopt;
    if (!unmet) continue;
    unmet->field = fmt::format("component[{}].{}", component->name, unmet->field);
    return unmet;
  }
  return std::nullopt;
}

// "2 round trips of 150.4 ms"
std::string delays_text(int count, std::string_view delay, int64_t microseconds) {
  return fmt::format("{} {}{} of {}.{} ms", count, delay, count == 1 ? "" : "s",
                     microseconds / 1000, microseconds % 1000 / 100);
}

}  // namespace

std::optional<Objection> first_unfit_timeout(const Setup& setup,
                                             const std::vector<TimeoutNeed>& needs) {
  const run::Network& network = setup.scenario->network();
  const int64_t latency_us =
      std::max(VALUE_OR_DEFAULT(network, latency_mean_us), network.latency_min_us());
  const int64_t round_trip_us = 2 * latency_us;
  const int64_t sync_us = VALUE_OR_DEFAULT(setup.scenario->disk(), sync_mean_us).max();
  const int64_t bound_ms = setup.liveness_bound / 1ms;
  for (const TimeoutNeed& need : needs) {
    if (need.expiries > 0 && need.expiries * need.value_ms >= bound_ms) {
      return Objection{
          .field = fmt::format("options.{}", need.option),
          .what = fmt::format("is {}, but must be below {} for limits.progress_ms = {}",
                              need.value_ms, bound_ms / need.expiries, bound_ms)};
    }
    const int64_t needed_ms = (need.round_trips * round_trip_us + need.syncs * sync_us) / 1000;
    if (need.value_ms >= needed_ms) continue;
    return Objection{
        .field = fmt::format("options.{}", need.option),
        .what = fmt::format("is {}, but must be at least {} for {} and {}", need.value_ms,
                            needed_ms, delays_text(need.round_trips, "round trip", round_trip_us),
                            delays_text(need.syncs, "sync", sync_us))};
  }
  return std::nullopt;
}

void announce_unmet_timing(const Scenario& scenario, const Setup& setup, EventStream& stream) {
  if (!unmet_timing_of(*scenario.protocol, setup)) return;
  stream.emit(
      {.kind = EventKind::kReached, .id = kUnmetTiming.hash(), .name = kUnmetTiming.text()});
}

void excuse_by_timing(RunResult& result, const Scenario& scenario, const Setup& setup) {
  // No timeout explains why virtual time stands still.
  const bool lacks_progress =
      result.verdict == Verdict::kLiveness && result.run_end != RunEnd::kStepLimit;
  if (!lacks_progress && result.verdict != Verdict::kInconclusive) return;
  const auto is_announcement = [](const auto& probe) { return probe.first == kUnmetTiming.text(); };
  if (std::ranges::none_of(result.probes, is_announcement)) return;
  const std::optional<Objection> unmet = unmet_timing_of(*scenario.protocol, setup);
  if (!unmet) return;
  add_to_reason(result, fmt::format("{} {}", unmet->field, unmet->what));
  if (!lacks_progress) return;
  result.verdict = Verdict::kAssumptionBroken;
  for (CheckResult& check : result.checks) {
    if (check.status != CheckStatus::kLiveness) continue;
    check.status = CheckStatus::kAssumptionBroken;
    check.excused = CheckStatus::kLiveness;
  }
}

}  // namespace seedbed
