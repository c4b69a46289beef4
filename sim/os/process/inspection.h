// Inspection: a command of the user's own, which runs on a node at one moment of a replay. The run
// is the recorded one up to that moment. It then goes on only for the command, and ends with it.
//
//   Inspection inspection{.node = NodeId{1}, .event = EventIndex{412}, .line = "ls /data"};
//   own_inputs(reproducer.scenario).inspection = &inspection;
//   replay(runner, reproducer);
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/core/ids.h"
#include "sim/core/time.h"
#include "sim/os/process/host/program_inputs.h"

namespace seedbed {

struct Inspection {
  static constexpr std::chrono::minutes kTimeLimit{2};  // virtual

  // True from the moment on. Neither a failure nor the end of the scenario then ends the run.
  static bool holds_run() {
    const Inspection* const own = ProgramScope::inputs().inspection;
    return own != nullptr && own->due_at.has_value();
  }

  NodeId node{};
  std::optional<EventIndex> event = {};  // the moment is right after it, or else at `time`
  Time time{};
  std::string line = {};

  // What has happened.
  std::optional<Time> due_at = {};
  std::optional<Time> started_at = {};  // later than `due_at` if the node was down or paused
  std::vector<std::pair<int, std::string>> output = {};  // in order, with the descriptors
  std::optional<int> status = {};                        // as wait(2) reports it
  std::string obstacle = {};                             // a verb phrase, if it has none
};

}  // namespace seedbed
