// TrialFeed: how a search gives a trial to the client of a run, and gets its result. Both find it
// in Setup::views.
//
// A trial has stages. Stage 0 ends when the client is ready, stage k with the k-th request of
// Trial::before, and the last one with the look at the databases that precedes the tested requests.
// The client pauses after each. The search may then take a snapshot, and continue it with any trial
// that has the same stages so far. A run is the same whether or not it does.
#pragma once

#include <cstdint>
#include <optional>

#include "sim/core/time.h"
#include "sim/programs/requests/trial_result.pb.h"

namespace seedbed::examples {

struct TrialFeed {
  // A search that looks this often notices each pause.
  static constexpr Duration kStep = std::chrono::milliseconds(5);
  static constexpr Duration kPause = 2 * kStep;

  std::optional<Trial> trial;    // none: that of the scenario, if it has one
  bool sends_each_once = false;  // whatever the scenario has
  std::optional<uint32_t> paused_after_stage;
  TrialResult result;
};

}  // namespace seedbed::examples
