// Order: the one order of all transactions, as the disks of the servers have it: each partition's
// log is what a majority of its group can never lose any more. And what the state must be behind
// each epoch, by an interpreter that executes the order one transaction after the other. The checks
// look here, never at what a server says of the log. They share one (sim/check/shared_views.h).
//
//   auto order = setup.views->get<Order>(layout);
//   order->follow(event);
//   order->find(id);                               // the request at that place
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/calvin/core/encoding.h"
#include "protocols/calvin/core/partitioning.h"
#include "protocols/calvin/core/types.h"
#include "protocols/calvin/layout.h"
#include "protocols/calvin/procedures/interpreter.h"
#include "protocols/raft/checks/settled.h"
#include "sim/check/checker.h"
#include "sim/core/event.h"
#include "sim/core/hash_map.h"

namespace seedbed::calvin {

// A transaction of the order, and what came of it.
struct Placed {
  // A key of its footprint.
  struct Use {
    std::string key;
    uint32_t number = 0;  // the order numbers its keys, from 0
    Partition partition{};
    bool writes = false;
  };

  TxnId id;
  size_t number = 0;  // of those before it
  Request request;
  Participants participants;
  std::vector<Use> uses;  // each key once, first those that it writes
  Values changes;         // what keys hold by it
  bool answered = false;
  // Whether it is there because it had to restart, and did not have to; or not once more.
  bool undue = false;
};

class Order {
 public:
  explicit Order(const Layout& layout);

  static EventKinds interests() { return EventKinds(EventKind::kDurable, EventKind::kProbe); }
  static bool needs(Topic topic);
  // Takes in a `durable` event, or a `probe`; ignores others, and events that it has seen.
  void follow(const TraceEvent& event) {
    if (!interests().contains(event.kind)) return;
    if (event.index > seen_ || event.index == kNoEvent) take_in(event);
  }

  const Layout& layout() const { return layout_; }
  // All epochs up to this one have all of their batches.
  Epoch through() const { return through_; }
  // Of those epochs. Null: nothing stands there.
  const Placed* find(const TxnId& id) const;
  // Of that epoch, those that concern the partition.
  std::span<const TxnId> of(Epoch epoch, Partition partition) const;
  // The next epoch behind that one which has something for the partition; nothing: none yet.
  std::optional<Epoch> next_for(Partition partition, Epoch behind) const;
  const std::deque<Placed>& transactions() const { return transactions_; }
  // Where that operation was done first; nothing if it was not.
  std::optional<TxnId> done_at(uint32_t client, uint64_t operation) const;

  // Who led the partition's group when that epoch came into its log: when it said so. Null: nobody.
  const Fact* leader(Partition partition, Epoch epoch) const;

  // When the logs had all batches of that epoch; nothing: not yet.
  std::optional<Time> complete_at(Epoch epoch) const;
  // Who put that transaction into its partition's log, and when; nothing if nobody said that he
  // led.
  std::optional<Fact> logged(const TxnId& id) const;

  // How many batches have come into the logs, and the first of them that is not of the epoch behind
  // that of its predecessor.
  struct Misnumbered {
    Partition partition{};
    Epoch epoch = 0;
    Epoch expected = 0;
  };
  uint64_t batches() const { return batches_; }
  const std::optional<Misnumbered>& misnumbered() const { return misnumbered_; }

  // The digest of the order up to the end of that epoch, as servers have it (core/scheduler.h).
  uint64_t digest(Epoch epoch) const { return epoch <= through_ ? ends_[epoch].digest : 0; }
  // Of what the partition holds behind that epoch.
  uint64_t hash(Epoch epoch, Partition partition) const;
  // The last epoch that changed something there, of those that were complete by then; 0: none.
  Epoch last_change(Partition partition, Time by) const;

  // The answers that an operation of a client may have: it may stand in the order more than once.
  // None: its turn has not come, or nothing was done yet. Null: it is in no log.
  const std::set<std::string>* answers(uint32_t client, uint64_t operation) const {
    const auto place = answers_.find({client, operation});
    return place == answers_.end() ? nullptr : &place->second;
  }
  // The highest number of an operation that the order has executed for the client; 0: none.
  uint64_t last_operation(uint32_t client) const {
    const auto place = last_operations_.find(client);
    return place == last_operations_.end() ? 0 : place->second;
  }

 private:
  struct Ahead {
    Batch requests;
    uint64_t digest = 0;
  };
  // Of a partition, at the end of an epoch.
  struct PartEnd {
    uint64_t hash = 0;
    size_t concerning = 0;  // so many transactions so far
  };
  struct Log {
    raft::SettledLog settled;
    Epoch last = 0;
    std::deque<Ahead> ahead;        // of epochs that are not complete
    std::vector<TxnId> concerning;  // of all logs, those in which the partition takes part
    std::vector<PartEnd> ends;      // by epoch
  };
  // Of the order, at the end of an epoch.
  struct End {
    uint64_t digest = 0;
    size_t transactions = 0;  // so many so far
    Time time{};              // when it was complete
  };
  // When a batch that is not empty came into its log.
  struct Logged {
    Partition partition{};
    Epoch epoch = 0;
    EventIndex event{};
    Time time{};
  };

  void take_in(const TraceEvent& event);
  void note_leader(const TraceEvent& event, uint64_t term);
  void take(Partition partition, std::string_view command, const TraceEvent& event);
  void merge(Time now);
  void execute(const TxnId& id, Request request);
  void note_uses(Placed& placed);

  Layout layout_;
  std::vector<Log> logs_;  // by partition
  Epoch through_ = 0;
  std::deque<Placed> transactions_;
  std::vector<End> ends_ = {End()};                      // by epoch
  HashMap<std::string, uint32_t> keys_;                  // their numbers
  std::map<std::pair<Partition, Epoch>, Fact> leaders_;  // from that epoch on
  uint64_t batches_ = 0;
  std::optional<Misnumbered> misnumbered_;
  HashMap<std::pair<uint32_t, uint64_t>, std::set<std::string>> answers_;
  std::map<uint32_t, uint64_t> last_operations_;  // by client
  Interpreter interpreter_;
  std::set<RequestName> due_again_;  // must be put in order once more, and are not yet
  std::vector<Logged> logged_;
  EventIndex seen_ = kNoEvent;
};

using OrderPtr = std::shared_ptr<Order>;

}  // namespace seedbed::calvin
