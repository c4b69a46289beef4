// What explains a run that failed: the same in a small run, with its events, for the report.
#pragma once

#include <memory>

#include "sim/explore/reproducer/reproducer.h"
#include "sim/report/event_log.h"
#include "sim/report/report.h"
#include "tools/cli/common/context.h"

namespace seedbed {

class SmallRun {
 public:
  // Runs it. `scenario` must outlive it.
  SmallRun(Reproducer reproducer, const Context& context);
  SmallRun(const SmallRun&) = delete;
  SmallRun& operator=(const SmallRun&) = delete;

  // Valid as long as this.
  const ReportInput& input() const { return *input_; }
  // False if the search left more operations or faults than a reader can follow.
  bool is_small() const;

 private:
  Reproducer reproducer_;
  EventLog log_;
  RunResult result_;
  std::unique_ptr<ReportInput> input_;
};

// Takes a moment. nullptr if the run is one that explains itself, or nothing smaller was found.
std::unique_ptr<SmallRun> explain(const Scenario& scenario, const RunResult& result,
                                  const Context& context);

}  // namespace seedbed
