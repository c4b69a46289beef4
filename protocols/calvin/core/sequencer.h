// Sequencer: holds a server's client requests until they are in its partition's log (section 3.1).
// Every server has one. The servers of a partition agree on one batch per epoch: the leader
// proposes it, and the followers forward their requests to the leader.
//
//   sequencer.add(now, request);
//   log.propose({.epoch = 7, .requests = sequencer.close(now)});      // on the leader
//   for (const Request& request : sequencer.to_hand_in(now)) ...      // on a follower
//   sequencer.in_order(epoch, batch);                                 // the batch is committed
#pragma once

#include <optional>
#include <vector>

#include "protocols/calvin/core/flat_map.h"
#include "protocols/calvin/core/rules.h"
#include "protocols/calvin/core/types.h"
#include "sim/core/time.h"

namespace seedbed::calvin {

struct SequencerOptions {
  Duration again = 100ms;  // an unlogged request is forwarded again after this time
  Duration patience = 2s;  // an unlogged request is dropped after this time
  Rules rules = Rules();

  bool operator==(const SequencerOptions&) const = default;
};

class Sequencer {
 public:
  explicit Sequencer(SequencerOptions options) : options_(options) {}

  // True if the request is pending, or is logged and its epoch is not yet complete.
  bool knows(const RequestName& name) const;
  // Adds a pending request, unless knows() is true for it.
  void add(NodeTime now, const Request& request);
  // On the leader: returns the batch of the epoch that ends now. No request is returned twice in
  // one term.
  Batch close(NodeTime now);
  // On a follower: returns the requests to forward, which are the new ones and those due for a
  // retry.
  Batch to_hand_in(NodeTime now);
  bool has_new() const;
  // True if no request is pending.
  bool is_empty() const { return waiting_.empty(); }
  // Marks all pending requests as unsent, because a change of term may have lost them. Pending
  // restarts are dropped: the next leader finds them in its store.
  void begin_again();

  // Records that `batch` is logged for `epoch`. Its requests are no longer pending.
  void in_order(Epoch epoch, const Batch& batch);
  // Forgets the logged requests of all epochs through `epoch`, which are complete.
  void done_through(Epoch epoch);

  bool operator==(const Sequencer&) const = default;

 private:
  struct Waiting {
    Request request;
    NodeTime since{};
    std::optional<NodeTime> sent;
    bool operator==(const Waiting&) const = default;
  };

  // Returns the requests that were never sent, or last sent no later than `sent_before`, and marks
  // them as sent.
  Batch take(NodeTime now, NodeTime sent_before);

  SequencerOptions options_;
  std::vector<Waiting> waiting_;           // pending requests, in order of arrival
  FlatMap<RequestName, Epoch> in_flight_;  // logged requests of incomplete epochs
};

}  // namespace seedbed::calvin
