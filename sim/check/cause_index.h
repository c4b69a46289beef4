// CauseIndex: the possible causes of a weakness, by key and time, for ExcusedChecker::excuse().
//
//   CauseIndex<Fact> losses;
//   losses.add({"a1", "a2"}, loss.event, loss);
//   const Fact* cause = losses.latest_before(violation);   // null: the violation has no excuse
#pragma once

#include <cstddef>
#include <deque>
#include <iterator>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/check/checker.h"
#include "sim/core/ids.h"

namespace seedbed {

template <class Cause>
class CauseIndex {
 public:
  // Adds a cause that touched `keys` at the event `at`. Causes may be added in any order.
  void add(const std::vector<std::string>& keys, EventIndex at, Cause cause) {
    if (keys.empty()) return;
    causes_.push_back(std::move(cause));
    all_.try_emplace(at, causes_.size() - 1);
    for (const std::string& key : keys) by_key_[key].try_emplace(at, causes_.size() - 1);
  }

  // The latest cause that is not later than `finding` and touched one of its Contrast::keys; null
  // if there is none. A finding without keys is about all data.
  const Cause* latest_before(const CheckResult& finding) const {
    const typename Timeline::value_type* latest = nullptr;
    const auto search = [&](const Timeline& timeline) {
      const auto later = timeline.upper_bound(finding.event);
      if (later == timeline.begin()) return;
      const auto& candidate = *std::prev(later);
      if (latest == nullptr || candidate.first > latest->first) latest = &candidate;
    };
    if (finding.contrast.keys.empty()) search(all_);
    for (const std::string& key : finding.contrast.keys) {
      const auto timeline = by_key_.find(key);
      if (timeline != by_key_.end()) search(timeline->second);
    }
    return latest == nullptr ? nullptr : &causes_[latest->second];
  }

 private:
  using Timeline = std::map<EventIndex, size_t>;  // positions in causes_

  std::deque<Cause> causes_;
  Timeline all_;
  std::map<std::string, Timeline> by_key_;
};

}  // namespace seedbed
