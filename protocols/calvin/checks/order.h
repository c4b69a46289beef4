// Order: the global order of transactions, read from the servers' disks. A partition's log consists
// of the entries that are committed on a majority of its group. An Interpreter executes the order
// serially, which gives the expected state after each epoch. The checks use this, not a server's
// own account of the log, and share one instance (sim/check/shared_views.h).
//
//   auto order = setup.views->get<Order>(layout);
//   order->follow(event);
//   order->find(id);                               // the transaction at that position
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

// A transaction in the global order, with the result of its serial execution.
struct Placed {
  // A key of the transaction's read or write set.
  struct Use {
    std::string key;
    uint32_t number = 0;  // a dense index of the key, from 0
    Partition partition{};
    bool writes = false;
  };

  TxnId id;
  size_t number = 0;  // its index in Order::transactions()
  Request request;
  Participants participants;
  std::vector<Use> uses;  // each key once; the write set comes first
  Values changes;         // its writes
  bool answered = false;
  // True for a restart that was not required, or that has been logged before.
  bool undue = false;
};

class Order {
 public:
  explicit Order(const Layout& layout);

  static EventKinds interests() { return EventKinds(EventKind::kDurable, EventKind::kProbe); }
  static bool needs(Topic topic);
  // Processes a `durable` or `probe` event. Ignores other kinds, and events processed already.
  void follow(const TraceEvent& event) {
    if (!interests().contains(event.kind)) return;
    if (event.index > seen_ || event.index == kNoEvent) take_in(event);
  }

  const Layout& layout() const { return layout_; }
  // The last epoch for which all partitions have committed a batch.
  Epoch through() const { return through_; }
  // True if a committed batch with requests waits for the batches of other partitions.
  bool has_unordered_requests() const;
  // The transaction at position `id`. Null if there is none through epoch through().
  const Placed* find(const TxnId& id) const;
  // The transactions of `epoch` in which `partition` participates.
  std::span<const TxnId> of(Epoch epoch, Partition partition) const;
  // The first epoch after `behind` with a transaction for `partition`; nothing if there is none
  // yet.
  std::optional<Epoch> next_for(Partition partition, Epoch behind) const;
  const std::deque<Placed>& transactions() const { return transactions_; }
  // The position at which the client's operation was first executed; nothing if it was not.
  std::optional<TxnId> done_at(uint32_t client, uint64_t operation) const;

  // The election of the server that led `partition` when `epoch` was logged. Null if none is known.
  const Fact* leader(Partition partition, Epoch epoch) const;

  // The time at which the last batch of `epoch` was committed; nothing if one is still missing.
  std::optional<Time> complete_at(Epoch epoch) const;
  // The leader that logged transaction `id`, and the time of the commit; nothing if no leader is
  // known.
  std::optional<Fact> logged(const TxnId& id) const;

  // A batch whose epoch does not follow that of the previous batch in its log. misnumbered()
  // returns the first one, and batches() the number of committed batches.
  struct Misnumbered {
    Partition partition{};
    Epoch epoch = 0;
    Epoch expected = 0;
  };
  uint64_t batches() const { return batches_; }
  const std::optional<Misnumbered>& misnumbered() const { return misnumbered_; }

  // The digest of the order through `epoch`, as servers compute it (core/scheduler.h).
  uint64_t digest(Epoch epoch) const { return epoch <= through_ ? ends_[epoch].digest : 0; }
  // The digest of the state of `partition` after `epoch`.
  uint64_t hash(Epoch epoch, Partition partition) const;
  // The last epoch that changed the state of `partition` and was committed by time `by`; 0 if none.
  Epoch last_change(Partition partition, Time by) const;

  // The correct answers to a client's operation, which may be logged more than once. Empty if it is
  // logged but has not been executed. Null if it is in no log.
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
  // A partition's state at the end of an epoch.
  struct PartEnd {
    uint64_t hash = 0;
    size_t concerning = 0;  // the length of Log::concerning
  };
  struct Log {
    raft::SettledLog settled;
    Epoch last = 0;
    std::deque<Ahead> ahead;        // batches of epochs after through_
    std::vector<TxnId> concerning;  // the transactions in which the partition participates
    std::vector<PartEnd> ends;      // by epoch
  };
  // The state of the order at the end of an epoch.
  struct End {
    uint64_t digest = 0;
    size_t transactions = 0;  // the length of transactions_
    Time time{};              // when the epoch's last batch was committed
  };
  // The commit of a batch that is not empty.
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
  HashMap<std::string, uint32_t> keys_;                  // Placed::Use::number, by key
  std::map<std::pair<Partition, Epoch>, Fact> leaders_;  // elections, by first epoch
  uint64_t batches_ = 0;
  std::optional<Misnumbered> misnumbered_;
  HashMap<std::pair<uint32_t, uint64_t>, std::set<std::string>> answers_;
  std::map<uint32_t, uint64_t> last_operations_;  // by client
  Interpreter interpreter_;
  std::set<RequestName> due_again_;  // restarts that are required and not yet logged
  std::vector<Logged> logged_;
  EventIndex seen_ = kNoEvent;
};

using OrderPtr = std::shared_ptr<Order>;

}  // namespace seedbed::calvin
