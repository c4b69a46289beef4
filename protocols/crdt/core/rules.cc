#include "protocols/crdt/core/rules.h"

#include <algorithm>
#include <utility>

namespace seedbed::crdt {
namespace {

clocks::VersionVector three_largest(clocks::VersionVector::Entries entries) {
  std::stable_sort(entries.begin(), entries.end(),
                   [](const auto& a, const auto& b) { return a.second > b.second; });
  entries.resize(std::min<size_t>(entries.size(), 3));
  return clocks::VersionVector(std::move(entries));
}

}  // namespace

bool Rules::may_take_in(bool has_causes) const {
  // CRDT-B06: the version says then that the updates before it were seen, too. They never come, and
  // what they put there counts as taken away.
  return has_causes || mutant_ == Mutant::kB06;
}

bool Rules::edits_wait() const {
  // CRDT-B11: the edit lands at the start or the end here, and in its place everywhere else.
  return mutant_ != Mutant::kB11;
}

bool Rules::has_all(const clocks::VersionVector& mine, const clocks::VersionVector& theirs) const {
  // CRDT-B02: whoever has seen more need not have seen the same. What the other has taken away
  // stays.
  if (mutant_ == Mutant::kB02) return mine.updates() >= theirs.updates();
  return mine.contains(theirs);
}

bool Rules::dot_is_key() const {
  // CRDT-B03: one update may have changed many fields.
  return mutant_ == Mutant::kB03;
}

bool Rules::tells_what_was_taken() const {
  // CRDT-B15: it is gone here, and stays everywhere else.
  return mutant_ != Mutant::kB15;
}

bool Rules::adds_again() const {
  // CRDT-B10: what was removed once can never be there again.
  return mutant_ != Mutant::kB10;
}

bool Rules::replaces_all_siblings() const {
  // VC-B10: the client had read both, and one comes back.
  return mutant_ != Mutant::kOneSibling;
}

bool Rules::counts_one_by_one() const {
  // CRDT-B04: the sum that a replica keeps has in it what a removal had seen. One more increment at
  // the same time brings all of it back.
  return mutant_ != Mutant::kB04;
}

bool Rules::stamps_after_what_it_read() const {
  // VC-B05: what a fast clock has written cannot be overwritten until the others have caught up.
  return mutant_ != Mutant::kWallClock;
}

bool Rules::loses_tie(const clocks::Dot& write, const clocks::Dot& other) const {
  // CRDT-B09: ties are common, as all who overwrite a value from a fast clock add one to its stamp.
  if (mutant_ == Mutant::kB09 && is_own(write) != is_own(other)) return is_own(other);
  return write < other;
}

bool Rules::overrides_other_carts(const clocks::Dot& cart) const {
  // VC-B06: merge(mine, theirs) is not merge(theirs, mine).
  return mutant_ == Mutant::kOwnCartWins && is_own(cart);
}

bool Rules::hashed_first(const clocks::Dot& entry) const {
  // CRDT-B05: replicas that compare hashes exchange the same objects again and again.
  return mutant_ == Mutant::kB05 && is_own(entry);
}

bool Rules::durable_before_told() const {
  // CRDT-B07: after a crash the same number stands for another update, which others take for the
  // one they know.
  return mutant_ != Mutant::kB07;
}

bool Rules::confirms_durable() const {
  // Nobody tells it again what it forgets in a crash.
  return mutant_ != Mutant::kConfirmsHeard;
}

bool Rules::checkpoints_sessions() const {
  // After a restart, a duplicate of a request from before the checkpoint is carried out again.
  return mutant_ != Mutant::kCheckpointOmitsSessions;
}

size_t Rules::told_at_once() const {
  // CRDT-B12: the latest are sent, and wait for those before them, which are never sent.
  return mutant_ == Mutant::kB12 ? 4 : 0;
}

bool Rules::falls_back_to_summary() const {
  // CRDT-B08: whoever was away for long is told the rest, and waits for what nobody has any more.
  return mutant_ != Mutant::kB08;
}

text::Rules Rules::of_text() const {
  switch (mutant_) {
    case Mutant::kTextByName: return text::Rules(text::Mutant::kNoRightOrigin);
    case Mutant::kTextByArrival: return text::Rules(text::Mutant::kArrival);
    case Mutant::kTextByPosition: return text::Rules(text::Mutant::kByPosition);
    case Mutant::kB11: return text::Rules(text::Mutant::kNoWaiting);
    default: return text::Rules();
  }
}

bool Rules::one_takes_orders() const {
  // Both sides of a partition order the same cart. No merge takes an order back.
  return mutant_ != Mutant::kOrdersAnywhere;
}

bool Rules::carries_out(uint64_t last_operation, uint64_t operation) const {
  // CRDT-B14: updates may arrive twice, as they have names. Requests have none but their number.
  return operation > last_operation || mutant_ == Mutant::kB14;
}

clocks::ReplicaId Rules::clock_entry(NodeId node, Incarnation incarnation) const {
  // VC-B04: what it does after a restart looks older than what it did before.
  return clocks::replica_of(node, mutant_ == Mutant::kClockRestarts ? 1 : number(incarnation));
}

clocks::VersionVector Rules::learned(const clocks::VersionVector& sent,
                                     clocks::ReplicaId sender) const {
  // VC-B08: what the sender had heard from others happened before, too.
  if (mutant_ == Mutant::kSenderOnly) return clocks::VersionVector({{sender, sent.of(sender)}});
  // VC-B07: what the processes of the dropped entries did looks concurrent.
  if (mutant_ == Mutant::kPrunesLive) return three_largest(sent.entries());
  clocks::VersionVector learned = sent;
  // VC-B02: the receiver claims to know the sender's next event.
  if (mutant_ == Mutant::kReceiptCountedTwice) learned.add(sent.next(sender));
  return learned;
}

clocks::Order Rules::order(const clocks::VersionVector& first,
                           const clocks::VersionVector& second) const {
  // VC-B01: {n1: 1} is before {n1: 1, n2: 1}.
  if (mutant_ == Mutant::kAbsentIsNotZero && first.size() != second.size()) {
    return clocks::Order::kConcurrent;
  }
  // VC-B03: no conflict is ever noticed.
  if (mutant_ == Mutant::kComparedBySum) {
    return first.updates() < second.updates() ? clocks::Order::kBefore : clocks::Order::kAfter;
  }
  return compare(first, second);
}

}  // namespace seedbed::crdt
