#include "protocols/spanner/outcomes.h"

#include <algorithm>

namespace seedbed::spanner {

bool Watermarks::is_finished(const locks::TxnId& id) const {
  const auto found = finished_below.find({id.coordinator, id.incarnation});
  return found != finished_below.end() && id.n < found->second;
}

void Watermarks::note_client(const locks::TxnId& first_open) {
  uint64_t& mark = finished_below[{first_open.coordinator, first_open.incarnation}];
  mark = std::max(mark, first_open.n);
}

void Watermarks::note_participant(ranges::RangeId group, Timestamp resolved) {
  resolved_below[group] = std::max(resolved_below[group], resolved);
}

const Outcome* Outcomes::find(const locks::TxnId& id) const {
  static constexpr Outcome kPresumedAbort;
  const auto found = entries.find(id);
  if (found != entries.end()) return &found->second.outcome;
  return watermarks.is_finished(id) ? &kPresumedAbort : nullptr;
}

// No prepare timestamp is above the commit timestamp.
void Outcomes::forget_below(Watermarks marks, const Rules& rules) {
  watermarks = std::move(marks);
  std::erase_if(entries, [&](const auto& known) {
    const Entry& entry = known.second;
    const auto is_resolved = [&](ranges::RangeId group) {
      const auto mark = watermarks.resolved_below.find(group);
      return mark != watermarks.resolved_below.end() && entry.outcome < mark->second;
    };
    return rules.may_forget(
        watermarks.is_finished(known.first),
        std::all_of(entry.participants.begin(), entry.participants.end(), is_resolved));
  });
}

}  // namespace seedbed::spanner
