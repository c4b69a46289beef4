// A run with its events, for a report, and the search for a small one that shows the same failure.
#pragma once

#include <memory>
#include <string_view>

#include "sim/explore/reproducer/reproducer.h"
#include "sim/report/event_log.h"
#include "sim/report/report.h"

namespace seedbed {

class ShownRun {
 public:
  // Runs `reproducer`, or without `has_script` only its seed. Its protocol must outlive this
  // object. The report is about `check`, if that fails.
  ShownRun(Reproducer reproducer, bool has_script, std::string_view check);
  ShownRun(const ShownRun&) = delete;
  ShownRun& operator=(const ShownRun&) = delete;

  const Reproducer& reproducer() const { return reproducer_; }
  // It has only what follows from the run. The caller may add commands and remarks.
  ReportInput& input() { return *input_; }
  const ReportInput& input() const { return *input_; }
  // False if the search left more operations or faults than a reader can follow.
  bool is_small() const;

 private:
  Reproducer reproducer_;
  EventLog log_;
  RunResult result_;
  std::unique_ptr<ReportInput> input_;
};

// These search briefly for a smaller failing run. They return nullptr if none is needed or found.
std::unique_ptr<ShownRun> small_run_of(const Scenario& scenario, const RunResult& result);
std::unique_ptr<ShownRun> small_run_of(const Reproducer& whole, const RunResult& result);

}  // namespace seedbed
