// The search by crash points: a power cut at each disk operation of each server, between the calm
// run and the controls.
//
//   const CrashSearch found = search_crash_points(cycle, {.scenarios = {scenario}, .seeds = 1});
//   if (classify(found.counts) == SearchOutcome::kFinding) ...
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/driver/cycle.h"

namespace seedbed {

// All runs that have ended with one verdict by one check.
struct CrashEnding {
  uint64_t runs = 0;
  bool is_unexpected = false;
  std::string place;  // of the first
  Reproducer first;
};

struct CrashSearch {
  CampaignResult counts;  // of the points; `planned` grows with each seed
  ControlRecords controls;
  std::string obstacle;  // to a snapshot
  std::map<std::string, uint64_t> points_by_node;
  std::set<uint64_t> stacks;                                           // of the planned points
  std::set<uint64_t> struck_stacks;                                    // of those that were tried
  std::map<std::pair<std::string, std::string>, CrashEnding> endings;  // by verdict and identity
};

// Blocks, and forks. Of `options`, which have one scenario, the seeds and `fail_fast` count.
CrashSearch search_crash_points(Cycle& cycle, CampaignOptions options,
                                guest::BlockWatcher* coverage = nullptr);

}  // namespace seedbed
