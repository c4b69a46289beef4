// Tenure: what a history proves about the period in which a client had a lease or a job to itself.
#pragma once

#include <cstddef>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/history/history.h"

namespace seedbed {

// Later than every event of a history.
inline constexpr EventIndex kAfterAllEvents{UINT64_MAX};

// Relates durations to the order of a history's events.
class EventTimes {
 public:
  explicit EventTimes(const History& history);

  // False if the history has no times.
  bool known() const { return !events_.empty(); }
  // The last event that is less than `duration` after the invocation of `entry`. Returns that
  // invocation if there is no later one, or if the times are not known.
  EventIndex last_within(const Entry& entry, Duration duration) const;

 private:
  std::vector<std::pair<EventIndex, Time>> events_;  // in order, each with the highest time so far
};

// `to - from`, clamped to the range of Duration, because a file may have any times.
Duration time_between(Time from, Time to);

// The period had begun at the event since(), and had not ended at the event `until`. If `until` is
// the earlier of the two, the period may be any instant between them.
struct Tenure {
  // The period in which the ok operation `entry` took effect.
  static Tenure of(const Entry& entry) {
    return {.first = &entry, .last = &entry, .until = entry.invoked};
  }

  EventIndex since() const { return first->returned; }
  // Records that the period had not ended at `event`, as `proof` shows.
  void extend(EventIndex event, const Entry& proof);

  const Entry* first = nullptr;  // the operation that proves since()
  const Entry* last = nullptr;   // the operation that proves `until`
  EventIndex until{};
  std::string_view owner;
};

// Finds tenures of which neither can have ended before the other began.
class TenureIndex {
 public:
  explicit TenureIndex(std::vector<Tenure> tenures);

  // Pairs each tenure that overlaps an earlier one with such a one, which comes first.
  std::vector<std::pair<Tenure, Tenure>> overlaps() const;
  // Returns a tenure that overlaps `other`, or nullptr.
  const Tenure* overlapping(const Tenure& other) const { return among(tenures_.size(), other); }

 private:
  const Tenure* among(size_t count, const Tenure& other) const;

  std::vector<Tenure> tenures_;  // ordered by since()
  std::vector<size_t> longest_;  // at i: which of the tenures 0..i has the latest `until`
};

}  // namespace seedbed
