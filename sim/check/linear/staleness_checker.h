// StalenessChecker: no answer may be older than a bound. For services that may answer from a cache,
// or from a replica that is behind; staleness.h has the measure.
#pragma once

#include <string>
#include <utility>

#include "sim/check/history_checker.h"
#include "sim/core/time.h"

namespace seedbed {

// Applies to key-value histories.
class StalenessChecker final : public HistoryChecker {
 public:
  StalenessChecker(std::string name, Duration bound)
      : HistoryChecker(std::move(name)), bound_(bound) {}

 private:
  void judge(const History& history) override;

  Duration bound_;
};

}  // namespace seedbed
