#include "sim/check/services/tenure.h"

#include <algorithm>

namespace seedbed {

EventTimes::EventTimes(const History& history) {
  if (!history.has_times()) return;
  for (const Entry& entry : history.entries()) {
    events_.emplace_back(entry.invoked, entry.invoked_at);
    if (entry.returned != kNoEvent) events_.emplace_back(entry.returned, entry.returned_at);
  }
  std::sort(events_.begin(), events_.end());
  for (size_t i = 1; i < events_.size(); ++i)
    events_[i].second = std::max(events_[i].second, events_[i - 1].second);
}

EventIndex EventTimes::last_within(const Entry& entry, Duration duration) const {
  const auto end = std::partition_point(events_.begin(), events_.end(), [&](const auto& event) {
    return time_between(entry.invoked_at, event.second) < duration;
  });
  return end == events_.begin() ? entry.invoked : std::max(entry.invoked, std::prev(end)->first);
}

Duration time_between(Time from, Time to) {
  int64_t span = 0;
  if (!__builtin_sub_overflow(nanoseconds(to), nanoseconds(from), &span)) return Duration(span);
  return to > from ? Duration::max() : Duration::min();
}

void Tenure::extend(EventIndex event, const Entry& proof) {
  if (event <= until) return;
  until = event;
  last = &proof;
}

TenureIndex::TenureIndex(std::vector<Tenure> tenures) : tenures_(std::move(tenures)) {
  std::sort(tenures_.begin(), tenures_.end(),
            [](const Tenure& a, const Tenure& b) { return a.since() < b.since(); });
  size_t longest = 0;
  for (size_t i = 0; i < tenures_.size(); ++i) {
    if (tenures_[i].until > tenures_[longest].until) longest = i;
    longest_.push_back(longest);
  }
}

std::vector<std::pair<Tenure, Tenure>> TenureIndex::overlaps() const {
  std::vector<std::pair<Tenure, Tenure>> pairs;
  for (size_t i = 0; i < tenures_.size(); ++i) {
    if (const Tenure* earlier = among(i, tenures_[i])) pairs.emplace_back(*earlier, tenures_[i]);
  }
  return pairs;
}

// Searches the first `count` tenures.
const Tenure* TenureIndex::among(size_t count, const Tenure& other) const {
  const Tenure* begin = tenures_.data();
  const Tenure* end = std::partition_point(
      begin, begin + count, [&](const Tenure& one) { return one.since() <= other.until; });
  if (end == begin) return nullptr;
  const Tenure& longest = tenures_[longest_[static_cast<size_t>(end - begin) - 1]];
  return longest.until >= other.since() ? &longest : nullptr;
}

}  // namespace seedbed
