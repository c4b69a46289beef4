// A shrunk run that reproduces a failure, with its events, for the report.
#pragma once

#include <memory>

#include "sim/explore/reproducer/reproducer.h"
#include "sim/report/event_log.h"
#include "sim/report/report.h"
#include "tools/cli/common/context.h"

namespace seedbed {

class SmallRun {
 public:
  // Runs `reproducer`. Its protocol must outlive this object.
  SmallRun(Reproducer reproducer, const Context& context);
  SmallRun(const SmallRun&) = delete;
  SmallRun& operator=(const SmallRun&) = delete;

  // The reference is valid for the lifetime of this object.
  const ReportInput& input() const { return *input_; }
  // False if the search left more operations or faults than a reader can follow.
  bool is_small() const;

 private:
  Reproducer reproducer_;
  EventLog log_;
  RunResult result_;
  std::unique_ptr<ReportInput> input_;
};

// Searches briefly for a smaller failing run. Returns nullptr if none is needed or found.
std::unique_ptr<SmallRun> explain(const Scenario& scenario, const RunResult& result,
                                  const Context& context);

}  // namespace seedbed
