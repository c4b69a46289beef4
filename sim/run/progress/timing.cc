#include "sim/run/progress/timing.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "sim/core/event_stream.h"
#include "sim/run/components/components.h"
#include "sim/run/defaults.h"
#include "sim/run/progress/reason.h"
#include "sim/run/step_time.h"

namespace seedbed {
namespace {

constexpr ProbeName kUnmetTiming = "timing assumption broken";

// Its own, or else that of a component which it uses.
std::optional<Objection> unmet_timing_of(const Component& component) {
  const auto& unmet_timing = component.scenario.protocol->unmet_timing;
  if (auto unmet = unmet_timing ? unmet_timing(component.setup) : std::nullopt) {
    unmet->field = fmt::format("component[{}].{}", component.name, unmet->field);
    return unmet;
  }
  for (const auto& used : component.setup.components) {
    if (auto unmet = unmet_timing_of(*used)) return unmet;
  }
  return std::nullopt;
}

// One that can explain a failure of `check`. Without a check, that of any component does.
std::optional<Objection> unmet_timing_of(const ProtocolSpec& protocol, const Setup& setup,
                                         std::string_view check = {}) {
  if (protocol.unmet_timing) return protocol.unmet_timing(setup);
  const ComponentSpec* owner = component_of(protocol, check);
  for (const auto& component : setup.components) {
    if (owner != nullptr && owner->name != component->name) continue;
    if (auto unmet = unmet_timing_of(*component)) return unmet;
  }
  return std::nullopt;
}

// "2 round trips of 150.4 ms"
std::string delays_text(int count, std::string_view delay, int64_t microseconds) {
  return fmt::format("{} {}{} of {}.{} ms", count, delay, count == 1 ? "" : "s",
                     microseconds / 1000, microseconds % 1000 / 100);
}

}  // namespace

Duration excess_delay(const Setup& setup) {
  constexpr Duration kAllowed = 50ms;
  if (setup.scenario == nullptr) return {};
  return std::max(step_time(*setup.scenario), kAllowed) - kAllowed;
}

std::optional<Objection> first_unfit_timeout(const Setup& setup,
                                             const std::vector<TimeoutNeed>& needs) {
  if (setup.scenario == nullptr) return std::nullopt;
  const int64_t round_trip_us = round_trip_time(*setup.scenario) / 1us;
  const int64_t sync_us = sync_time(*setup.scenario) / 1us;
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

std::optional<Objection> timeout_below_period(const TimeoutNeed& timeout, const Period& period) {
  if (timeout.value_ms > period.value_ms) return std::nullopt;
  return Objection{.field = fmt::format("options.{}", timeout.option),
                   .what = fmt::format("is {}, but must be above options.{} = {}", timeout.value_ms,
                                       period.option, period.value_ms)};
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
  const std::optional<Objection> unmet =
      unmet_timing_of(*scenario.protocol, setup, result.reason_check);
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
