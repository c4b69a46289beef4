// UpdateLog: the updates that a replica retains until all its peers have acknowledged them.
//
//   UpdateLog log(64);
//   log.add(update);                                 // local and remote updates
//   log.beyond(known)                                // the delta for a peer at `known`
//   log.forget(acknowledged_by_all);
//
// A peer that lacks a pruned update cannot be sent a delta, and gets a summary (summary.h).
//
// Almeida, Shoker, Baquero: JPDC 2018, algorithm 2: the sequence D of deltas, which includes those
// received from other replicas. A delta starts at the version that the peer has acknowledged (the
// causal delta-merging condition), so the peer's state stays causally consistent.
#pragma once

#include <cstddef>
#include <deque>
#include <vector>

#include "protocols/crdt/core/store.h"

namespace seedbed::crdt {

class UpdateLog {
 public:
  // Retains at most `most` updates, pruning the oldest; 0: no limit.
  explicit UpdateLog(size_t most = 0) : most_(most) {}

  // Appends `update`. Updates must be added in the order in which they were applied.
  void add(Update update);
  // Records that a replica at version `before` merged a full state with version `seen`. The new
  // updates are not in the log, so they count as pruned.
  void skip(const VersionVector& before, const VersionVector& seen);

  // True if no update that a peer at version `known` lacks has been pruned.
  bool reaches(const VersionVector& known) const { return known.contains(forgotten_); }
  // Returns the updates that are not in `known`, in causal order. The pointers are valid until the
  // log changes.
  std::vector<const Update*> beyond(const VersionVector& known) const;
  void forget(const VersionVector& everybody_has);

  const std::deque<Update>& updates() const { return updates_; }
  const VersionVector& forgotten() const { return forgotten_; }

 private:
  size_t most_;
  std::deque<Update> updates_;
  VersionVector forgotten_;
};

}  // namespace seedbed::crdt
