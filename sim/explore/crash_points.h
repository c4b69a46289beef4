// Crash points: a power cut at each disk operation of each server, one run for each. Random crashes
// rarely hit the few operations of a rename or a checkpoint. This tries them all, as ALICE does
// (Pillai et al., "All File Systems Are Not Created Equal", OSDI 2014).
//
//   const Scenario calm = without_doses(scenario, seed);
//   const CrashPoints found = find_crash_points(runner, calm, seed);
//   CrashRuns runs(runner, calm, found);
//   for (const CrashPoint& point : found.points) RunResult result = runs.run(point);
#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/os/supervisor/data/disk_callers.h"
#include "sim/run/branch/brancher.h"
#include "sim/run/run.h"

namespace seedbed {

struct CrashPoint {
  NodeId node{};
  // The operation is in flight at the crash: a write may survive, and a sync has no effect. The
  // last point of a node comes by time instead, shortly after its last operation is complete.
  Trigger trigger;
  std::string path;  // of the operation
  guest::DiskCaller caller{};
  Time time{};  // counted as the times of faults are
};

struct CrashPoints {
  RunResult calm;  // of the run without a crash
  std::vector<CrashPoint> points;
};

// The scenario as `seed` draws it, without the faults that last. Rates stay.
Scenario without_doses(const Scenario& scenario, uint64_t seed);

// The points between the end of the set-up and the end of the faults. A server that the scenario's
// bounds do not let crash has none. The first operation of each call stack comes first, then the
// second of each, and so on. Built-in systems have no stacks: their order is by node and time.
CrashPoints find_crash_points(Runner& runner, const Scenario& calm, uint64_t seed);

// The runs with the crashes of one seed. Servers that are programs continue from snapshots.
class CrashRuns {
 public:
  // `runner` must outlive this object.
  CrashRuns(Runner& runner, const Scenario& calm, const CrashPoints& found);

  // Blocks. The first run with each verdict and identity is made from the start, and
  // runner.script() then has its faults.
  RunResult run(const CrashPoint& point);
  // Why some run could not use a snapshot; as a rule empty.
  const std::string& obstacle() const { return obstacle_; }

 private:
  Runner& runner_;
  Brancher brancher_;
  std::shared_ptr<const Trunk> trunk_;
  std::set<Time> snapshot_times_;
  std::set<std::pair<Verdict, std::string>> endings_;
  std::string obstacle_;
};

}  // namespace seedbed
