// Invariants:
//   1. Monotonicity (section 4.1.2): the timestamps that leaders assign increase along the log.
//   2. They lie within the lease, and so do the timestamps of reads that advance s_max.
#include "protocols/spanner/leader.h"

#include <algorithm>

#include "sim/core/codec.h"

namespace seedbed::spanner {

Leader::Leader(const Context& context)
    : context_(context),
      lease_sequence_(context.group.lease().sequence),
      s_max_(std::max(context.group.lease().start, context.tablet().t_safe_paxos())),
      logged_(context.tablet().t_safe_paxos()) {}

bool Leader::is_current() const {
  return context_.group.holds_lease() && context_.group.lease().sequence == lease_sequence_;
}

bool Leader::log(const Record& record) {
  if (!is_current() || !context_.group.propose(Codec::encode(record))) return false;
  logged_ = std::max(logged_, safe_after(record));
  s_max_ = std::max(s_max_, logged_);
  return true;
}

Timestamp Leader::read_timestamp(bool is_single_group) const {
  const Tablet& tablet = context_.tablet();
  const bool has_prepared = !tablet.prepared().empty();
  const bool has_proposed = tablet.t_safe_paxos() < logged_;
  if (!is_single_group || !context_.rules.may_read_at_last_ts(has_prepared, has_proposed)) {
    return context_.tt.now().latest;
  }
  context_.env.reached("spanner.read_at_last_ts");
  // Nothing is written between the two.
  return std::max(tablet.last_ts(), tablet.store().threshold());
}

Timestamp Leader::reserve(Timestamp t) {
  s_max_ = context_.rules.s_max_after_read(s_max_, t);
  return std::min(t, logged_);
}

void Leader::advance_min_next_ts(Timestamp t, Timestamp collect_below) {
  const Timestamp next = std::max(t, s_max_).next();
  const bool is_news = t > logged_ || collect_below > context_.tablet().store().threshold();
  if (is_news && covers(next)) log(MinNextTS{.timestamp = next, .collect_below = collect_below});
}

}  // namespace seedbed::spanner
