// FaultCommands: how the commands ended on which faults depend, which are a role's `leader` and a
// dose's `command`. One that never succeeds in a hunt is a gap. The simulation and the nodes share
// one instance through Setup::views, and it emits no event.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/core/event.h"
#include "sim/run/gaps/gaps.h"

namespace seedbed {

class FaultCommands final : public EventSink {
 public:
  // No text has a control character.
  struct Failure {
    std::string end;     // "exited with status 1"
    std::string output;  // its last line
    Time begun{};        // when the command started
    // A shell could not run the program, which no fault explains.
    bool is_not_runnable = false;
  };

  // `command` is as in the scenario, on one line. Without a `failure`, it has succeeded.
  void note(CommandUse use, const std::string& command, std::optional<Failure> failure);

  // Adds the counts that failed_fault_commands() reads. `data` is the run's resolved scenario.
  void add_evidence(const run::Scenario& data, RunEvidence& evidence) const;

  EventKinds interests() const override;
  void on_event(const TraceEvent& event) override;

 private:
  struct Outcomes {
    bool has_succeeded = false;
    uint64_t weight = 0;  // of the failures
    Failure last;
  };

  std::map<std::pair<CommandUse, std::string>, Outcomes> commands_;
  uint64_t faults_in_effect_ = 0;  // without commands
  Time recovered_ = kStart;        // from the last fault that has ended
};

// A gap for each fault whose command never succeeded, although it had a fair chance.
std::vector<Gap> failed_fault_commands(const GapEvidence& evidence);

}  // namespace seedbed
