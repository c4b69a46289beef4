// Sequencer: what clients have asked of one server, until it stands in the log of its partition
// (section 3.1). Every server of every replica has one. Those of one partition agree on one batch
// for each epoch: whoever leads them proposes it, and the others hand in what they have.
//
//   sequencer.add(now, request);
//   log.propose({.epoch = 7, .requests = sequencer.close(now)});      // on the leader, be it empty
//   for (const Request& request : sequencer.to_hand_in(now)) ...      // on the others
//   sequencer.in_order(batch);                                        // it has come by the log
#pragma once

#include <optional>
#include <vector>

#include "protocols/calvin/core/flat_map.h"
#include "protocols/calvin/core/rules.h"
#include "protocols/calvin/core/types.h"
#include "sim/core/time.h"

namespace seedbed::calvin {

struct SequencerOptions {
  Duration again = 100ms;  // then a request is handed in once more that is not in the log
  Duration patience = 2s;  // then it is dropped: nobody waits for it any more
  Rules rules = Rules();

  bool operator==(const SequencerOptions&) const = default;
};

class Sequencer {
 public:
  explicit Sequencer(SequencerOptions options) : options_(options) {}

  // Whether that very request is here, or is in order and not yet done.
  bool knows(const RequestName& name) const;
  // Nothing happens if it knows the request.
  void add(NodeTime now, const Request& request);
  // The leader's: what belongs to the epoch that ends now. Nothing is proposed twice in a term.
  Batch close(NodeTime now);
  // The others': what the leader has not been told, or has not put in order for long.
  Batch to_hand_in(NodeTime now);
  bool has_new() const;
  // Whether nothing has to come into the log.
  bool is_empty() const { return waiting_.empty(); }
  // Another term begins: what was on its way may be lost. Restarts are the next leader's affair,
  // which finds them in its store.
  void begin_again();

  // These stand in the log: there is nothing to do for them any more.
  void in_order(Epoch epoch, const Batch& batch);
  // All through that epoch is done.
  void done_through(Epoch epoch);

  bool operator==(const Sequencer&) const = default;

 private:
  struct Waiting {
    Request request;
    NodeTime since{};
    std::optional<NodeTime> sent;
    bool operator==(const Waiting&) const = default;
  };

  // Those that were not sent yet, or not since then.
  Batch take(NodeTime now, NodeTime sent_before);

  SequencerOptions options_;
  std::vector<Waiting> waiting_;           // in the order in which they came
  FlatMap<RequestName, Epoch> under_way_;  // in order, and not done
};

}  // namespace seedbed::calvin
