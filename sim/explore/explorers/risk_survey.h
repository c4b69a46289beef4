// RiskSurvey: watches a calm run of real servers for the moments at which one answers a client or a
// peer while data or names that it has written are unsynced. aimed_cuts.h cuts the power there.
//
//   RiskSurvey survey(resolved);
//   runner.run(survey.watched(), seed, {.watchers = {&survey}, .script = &no_faults});
//   survey.moments();
//
// A correct server has such moments too, for files that it can rebuild. So they are grouped by file
// and call stack, and the groups take turns.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "sim/core/event.h"
#include "sim/explore/controls.pb.h"
#include "sim/os/supervisor/data/disk_callers.h"
#include "sim/run/scenario.h"

namespace seedbed {

class RiskSurvey final : public EventSink {
 public:
  explicit RiskSurvey(Scenario resolved);
  RiskSurvey(const RiskSurvey&) = delete;
  RiskSurvey& operator=(const RiskSurvey&) = delete;

  // The scenario, with the observer that the survey needs.
  const Scenario& watched() const { return scenario_; }
  EventKinds interests() const override;
  void on_event(const TraceEvent& event) override;
  // A sample of those that the scenario's faults may strike, the most promising first.
  std::vector<explore::RiskyMoment> moments() const;

 private:
  // What ties an unsynced change to the answer, the strongest first.
  enum class Tie : uint8_t { kHoldsValue, kMadeForRequest, kPrecedes };
  struct Answer {
    NodeId server{};
    Time sent{};
    std::vector<guest::UnsyncedChange> unsynced;
  };
  struct OpenOperation {
    Time invoked{};
    std::string key;
    std::string value;
  };
  // The role, the path without its digits, the call stack, and the function or the peer's role.
  using Group = std::tuple<Tie, std::string, std::string, uint64_t, std::string>;

  void note_send(const TraceEvent& event);
  void note_success(const TraceEvent& event, const OpenOperation& operation);
  Group group_of(Tie tie, NodeId server, const guest::UnsyncedChange& change, std::string asker);
  void add(const Group& group, NodeId server, Time time, explore::RiskyMoment moment);
  const run::Role& role(NodeId node) const;

  Scenario scenario_;
  guest::DiskCallers callers_;
  std::optional<Duration> origin_;                          // unknown during a set-up that moves it
  std::map<std::pair<NodeId, uint64_t>, uint64_t> stacks_;  // by disk and operation
  std::map<uint64_t, OpenOperation> open_;
  std::map<NodeId, Answer> last_answers_;                // by the clients that record operations
  std::map<std::pair<NodeId, NodeId>, Time> last_sent_;  // by server and peer
  std::map<Group, std::vector<explore::RiskyMoment>> groups_;
};

}  // namespace seedbed
