// TrialFeed: how a search gives a trial to the client of a run, and gets its result. Both find it
// in Setup::views.
//
// A trial has stages. Stage 0 ends when the client is ready, stage k with the k-th request of
// Trial::before, and the last one with the look at the databases that precedes the tested requests.
// The client pauses after each. The search may then take a snapshot, and continue it with any trial
// that has the same stages so far. A run is the same whether or not it does.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "sim/core/time.h"
#include "sim/programs/requests/trial_result.pb.h"

namespace seedbed::examples {

// What the client of a run offers for recording files that have runners. Both functions block.
class ExampleChannel {
 public:
  virtual ~ExampleChannel() = default;
  // `request` has no variables.
  virtual Reply send(const Request& request) = 0;
  // Gives seedbed_proxy.py a line, and returns its next one. That program starts anew after it has
  // ended.
  virtual std::string ask_runner(const std::string& line) = 0;
};
using FileRecorder = std::function<void(ExampleChannel&, TrialResult&)>;

struct TrialFeed {
  // A search that looks this often notices each pause.
  static constexpr Duration kStep = std::chrono::milliseconds(5);
  static constexpr Duration kPause = 2 * kStep;

  std::optional<Trial> trial;              // none: that of the scenario, if it has one
  const FileRecorder* recorder = nullptr;  // it runs in place of any trial
  bool sends_each_once = false;            // whatever the scenario has
  std::optional<uint32_t> paused_after_stage;
  TrialResult result;
};

}  // namespace seedbed::examples
