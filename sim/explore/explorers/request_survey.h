// RequestSurvey: watches a run of real servers, to learn where its start ends and how faults can be
// aimed at its requests. A request is a turn or an operation. Times count from the origin.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "sim/core/asides.h"
#include "sim/core/event.h"
#include "sim/explore/explorers/aimed_faults.h"
#include "sim/run/scenario.pb.h"

namespace seedbed {

class RequestSurvey final : public EventSink, public Asides {
 public:
  explicit RequestSurvey(const run::Scenario& resolved);

  EventKinds interests() const override;
  void on_event(const TraceEvent& event) override;
  void on_near_miss(NodeId /*node*/, uint64_t /*name_hash*/, uint64_t distance) override {
    has_near_misses_ |= distance > 0;  // an assertion that holds reports 0
  }

  // The programs have started by then, and most of their work and of the faults is still to come.
  Time end_of_start() const;
  RequestLoad load_between(Time begin, Time end) const;
  Duration origin() const { return origin_; }
  bool has_near_misses() const { return has_near_misses_; }

 private:
  int64_t servers_;
  Time faults_begin_;
  Time faults_end_;
  Duration origin_{};
  std::vector<Time> requests_;  // from the start of the run
  uint32_t steps_ = 0;
  std::map<uint64_t, uint32_t> steps_before_;  // by open operation
  std::vector<uint32_t> steps_during_;         // of the operations that have ended
  bool has_near_misses_ = false;
};

// A guess at the load of a whole run, before any was watched.
RequestLoad planned_load(const run::Scenario& resolved);

}  // namespace seedbed
