// Confirmation: turns a trial that looks like a failure into an ordinary reproducer. A trial may
// have been stopped early, so only a replay to the end of the run decides.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "sim/explore/explorers/explorer.h"

namespace seedbed {

class Confirmation {
 public:
  // `runner` must outlive this object.
  explicit Confirmation(Runner& runner) : runner_(runner) {}

  // Sets `tried.finding`, and replaces `tried.result`, if the trial has found something.
  void confirm(const Trial& trial, TrialResult& tried);
  // The same for the runner's last run, which was whole and has logged its choices.
  void confirm_logged(const Trial& trial, TrialResult& tried);

 private:
  bool is_suspect(const Scenario& scenario, const RunResult& result) const;
  bool stalls_without_faults(const Reproducer& reproducer);

  Runner& runner_;
  // By check: how often it failed in a stopped run, and not in the whole one.
  std::map<std::string, uint32_t> false_alarms_;
  std::set<std::string> listed_;  // the check and the kinds of faults of each finding so far
};

}  // namespace seedbed
