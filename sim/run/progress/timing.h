// Timing assumptions: timeouts that a design needs to be well above the delays of its network and
// disks, and below the bound on progress. A scenario that breaks one still runs, and its checks of
// safety apply. Only its missing progress is a broken assumption.
//
//   spec.unmet_timing = [](const Setup& setup) {
//     const auto& options = setup.options_as<Options>();
//     return first_unfit_timeout(setup, {election_timeout(options.election_timeout_ms())});
//   };
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "sim/run/protocol.h"

namespace seedbed {

class EventStream;
struct RunResult;
struct Scenario;

// The constants of the built-in systems and their checks allow 50 ms for a round trip and a sync.
// Returns how much longer these take in the scenario, or zero. A bound that is no option adds this
// for each step that it waits for.
Duration excess_delay(const Setup& setup);

// An option in milliseconds, and the delays for which it must leave time. Delays vary, so these
// should be twice the ones that the option waits for.
struct TimeoutNeed {
  std::string_view option;  // "election_timeout_ms"
  int64_t value_ms = 0;
  int round_trips = 0;
  int syncs = 0;
  // How often it may have to expire before the system serves again after a fault. That time must be
  // below the bound on each client's first answer.
  int expiries = 0;
};

// A vote takes a round trip and a sync. A server waits for up to twice the option.
inline TimeoutNeed election_timeout(int64_t value_ms) {
  return {.option = "election_timeout_ms",
          .value_ms = value_ms,
          .round_trips = 2,
          .syncs = 2,
          .expiries = 2};
}

// The first option that is too short for the scenario's mean latency and sync time, or too long for
// its limits.progress_ms.
std::optional<Objection> first_unfit_timeout(const Setup& setup,
                                             const std::vector<TimeoutNeed>& needs);

struct Period {
  std::string_view option;  // "heartbeat_ms"
  int64_t value_ms = 0;
};

// Objects unless `timeout` is longer than the period of the messages that renew it.
std::optional<Objection> timeout_below_period(const TimeoutNeed& timeout, const Period& period);

// Call it before the end of a run. Emits a probe if the scenario breaks a timing assumption. The
// traces of earlier releases lack the probe, and so keep their verdicts.
void announce_unmet_timing(const Scenario& scenario, const Setup& setup, EventStream& stream);

// If the run has that probe, turns its missing progress into a broken assumption. An inconclusive
// run only gets the explanation.
void excuse_by_timing(RunResult& result, const Scenario& scenario, const Setup& setup);

}  // namespace seedbed
