// Turns an action of the user into a change of the run's reproducer.
//
//   Edit edit = edit_for({{"kind", "crash"}, {"node", "n1"}}, run, kStart + 2s);
//   PlayedRun next(runner, edit.reproducer, host);
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/play/host.h"
#include "sim/play/played_run.h"

namespace seedbed::play {

inline constexpr int32_t kMaxSkewMs = 3'600'000;

// The event by which the next run shows that an action has fired.
struct ExpectedEvent {
  EventKind kind{};
  uint64_t id = 0;
  std::string otherwise;  // the reason for a refusal if the run lacks it
};

struct Edit {
  Reproducer reproducer;
  Time unchanged_before = kStart;
  Time shown{};  // the moment at which the page goes on
  std::optional<ExpectedEvent> expected = {};

  bool has_fired_in(const ReportInput& run) const {
    return !expected || first_event_about(run, expected->kind, expected->id) != nullptr;
  }
};

// Lets the clients wait for the user's requests, or follow their workload. Throws ConfigError if
// they are programs.
void set_clients_wait(Reproducer& reproducer, bool waits);

// The id that the next request gets.
uint32_t next_request_id(const run::Script& script);

// `action` is an `Action` of web/src/play/requests.ts other than "undo", and `shown` is the moment
// that the page shows. Throws BadRequest, or ConfigError with the reason why it cannot fire.
Edit edit_for(const Json& action, const PlayedRun& run, Time shown);

}  // namespace seedbed::play
