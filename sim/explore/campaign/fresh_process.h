// FreshProcess: confirms a finding of a protocol in C++ in a process that has made no run. A worker
// makes many, so a global variable of the protocol can carry state from one to the next. A failure
// that needs such state would not show under the command that the report prints.
//
//   if (fresh_process.withdraws(report)) ...   // `report` is inconclusive now
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <utility>

#include "sim/explore/campaign.pb.h"
#include "sim/explore/campaign/campaign.h"

namespace seedbed {

// Use it in the parent of the workers.
class FreshProcess {
 public:
  // `options` must outlive it.
  explicit FreshProcess(const CampaignOptions& options) : options_(options) {}

  // Blocks for one run, unless a failure of the same check has been confirmed. If that run has
  // another verdict, makes `report` inconclusive and returns true.
  bool withdraws(explore::Report& report);

 private:
  // Empty if the process has died, or was stopped.
  std::string verdict_of_new_run(const explore::Report& report) const;

  const CampaignOptions& options_;
  std::set<std::pair<size_t, std::string>> confirmed_;  // scenarios and checks
};

}  // namespace seedbed
