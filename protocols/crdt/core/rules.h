// The rules on which replicated data types rest, each beside the mistake that breaks it (rules.cc).
#pragma once

#include <cstdint>
#include <string_view>

#include "protocols/clocks/version_vector.h"
#include "protocols/crdt/core/mutants.h"
#include "protocols/text/rules.h"

namespace seedbed::crdt {

class Rules {
 public:
  // `here`: where they are applied. Only mistakes depend on that.
  explicit Rules(Mutant mutant = Mutant::kNone, NodeId here = kWorld)
      : mutant_(mutant), here_(here) {}

  // --- What a store takes in ---

  // Whether an update may be taken in, given whether all is there that its maker had seen.
  bool may_take_in(bool has_causes) const;
  // Whether an edit of a text waits for the edits of others that its author had seen.
  bool edits_wait() const;
  // Whether nothing can be learned from a state that has seen `theirs`.
  bool has_all(const clocks::VersionVector& mine, const clocks::VersionVector& theirs) const;
  // Whether what is taken away at one path is taken away at all, if one update put it there.
  bool dot_is_key() const;

  // --- What updates of a type take away ---

  // Whether others are told what a removal takes away.
  bool tells_what_was_taken() const;
  // Whether an addition takes back the removals that it has seen, where removals win.
  bool adds_again() const;
  // Whether what is written replaces all values that were there, or one of them.
  bool replaces_all_siblings() const;
  // Whether what a counter holds below a removed path was counted one by one.
  bool counts_one_by_one() const;

  // Whether a write is stamped later than the values that it replaces, whatever the clock shows.
  bool stamps_after_what_it_read() const;

  // --- What is the same on all replicas ---

  // Of two writes with the same time stamp, whether the first loses.
  bool loses_tie(const clocks::Dot& write, const clocks::Dot& other) const;
  // Whether the quantities in that cart go before those in concurrent ones.
  bool overrides_other_carts(const clocks::Dot& cart) const;
  // Whether an entry is hashed ahead of its place in the order of dots.
  bool hashed_first(const clocks::Dot& entry) const;

  // The rules of texts.
  text::Rules of_text() const;

  // --- What a replica does ---

  // Whether an update is on the disk before anybody hears of it.
  bool durable_before_told() const;
  // Whether a replica confirms what its disk has, and not all that it has heard.
  bool confirms_durable() const;
  // Whether a checkpoint holds the last request of each client.
  bool checkpoints_sessions() const;
  // How many updates a message has at most, of so many; 0: all.
  size_t told_at_once() const;
  // Whether somebody who lacks what the log has forgotten gets a summary instead.
  bool falls_back_to_summary() const;
  // Whether one replica alone takes the orders of a cart.
  bool one_takes_orders() const;
  // Whether a client's request is carried out, given the last of its operations that was.
  bool carries_out(uint64_t last_operation, uint64_t operation) const;

  // --- Vector clocks ---

  // The entry in which that incarnation of a node counts its events.
  clocks::ReplicaId clock_entry(NodeId node, Incarnation incarnation) const;
  // What a vector clock learns from a message that `sender` has sent with that time.
  clocks::VersionVector learned(const clocks::VersionVector& sent, clocks::ReplicaId sender) const;
  // What the first clock is to the second.
  clocks::Order order(const clocks::VersionVector& first,
                      const clocks::VersionVector& second) const;

 private:
  bool is_own(const clocks::Dot& dot) const { return clocks::node_of(dot.replica) == here_; }

  Mutant mutant_;
  NodeId here_;
};

}  // namespace seedbed::crdt
