// What the stateless service promises, held against the disks of its parts.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "protocols/outbox/states.h"
#include "protocols/parts/storage/invariants_checkpoint_audit.h"
#include "protocols/parts/storage/invariants_log_view.h"
#include "protocols/parts/storage/invariants_replay.h"
#include "sim/check/checker.h"
#include "sim/core/hash.h"

namespace seedbed::outbox {

// Which server is what.
struct Parts {
  NodeId database{};
  NodeId cache{};
  NodeId queue{};
  NodeId consumer{};
  std::vector<NodeId> front_ends;
  bool complete = true;  // a script may have left out some; then nothing gets done
};

// What the three disks hold, followed through the `durable` events of a run.
class PartDisks : public storage::CheckpointAudit {
 public:
  explicit PartDisks(const Parts& parts) : parts_(parts) {}

  static EventKinds interests() { return EventKinds(EventKind::kDurable, EventKind::kStart); }
  // Takes in a `durable` or `start` event; ignores other nodes, and events that it has seen.
  void follow(const TraceEvent& event);

  const Parts& parts() const { return parts_; }
  const DatabaseState& database() const { return database_.state; }
  const QueueState& queue() const { return queue_.state; }
  const ConsumerState& consumer() const { return consumer_.state; }
  // Transactions that changed something, by their causes, and how often.
  const std::map<EventId, uint64_t>& committed() const { return committed_; }
  // Where the last transaction of that cause stands in the database's log; 0: nowhere.
  uint64_t place_of(const EventId& cause) const;
  // The first commit, and the first effect, of that cause; nothing if there was none.
  std::vector<Fact> firsts(const EventId& cause) const;
  // The name of that cause in messages, and the key that it changed: for Contrast::keys.
  std::vector<std::string> keys_of(const EventId& cause) const;
  // When it came into the queue, if it still is there.
  std::optional<Fact> queued(const EventId& cause) const;
  // So far that log goes now, by what would be recovered.
  uint64_t database_end() const { return database_.log.end(); }
  // How often the consumer has acted on an event, whatever its inbox remembers.
  const std::map<EventId, uint64_t>& effects() const { return effects_; }
  // What that amounts to: how many events of each key.
  const std::map<std::string, uint64_t>& seen() const { return seen_by_key_; }
  // An event on which the consumer has acted for another key than the transaction changed, if there
  // is one.
  const std::optional<Event>& mistaken() const { return mistaken_; }
  // Whether any key has ever held that value on the database's disk.
  bool has_held(std::string_view value) const { return held_.contains(hash_bytes(value)); }
  // Causes of transactions on whose event the consumer has not yet acted.
  const std::set<EventId>& open() const { return open_; }
  // The causes whose transaction, outbox row, queue entry or effect the last event has changed.
  const std::set<EventId>& changed() const { return changed_; }
  // Whether the database's disk held that value for `key` at some time from `since` until now. Null
  // stands for no value.
  bool held_since(const std::string& key, const std::string* value, Time since) const;
  // Whether the outbox or the queue holds the event of that cause.
  bool is_pending(const EventId& cause) const {
    return database_.held.contains(cause) || queue_.held.contains(cause);
  }
  // Whether the queue's disk has ever held that event under that number.
  bool was_queued(uint64_t number, const Event& event) const;
  // Whether the database's disk has ever held the transaction of that event.
  bool was_committed(const Event& event) const;

 private:
  template <class State>
  struct Disk {
    explicit Disk(std::string_view directory) : log(directory) {}
    storage::LogView log;
    State state;
    storage::Replay<State> replay;
    uint64_t lsn = 0;             // of the last record that was counted
    std::multiset<EventId> held;  // the events in the outbox, or in the queue
  };
  // `on_record` is told what the state says of a record, and of its payload if it is a new one.
  template <class State, class OnRecord>
  void follow(Disk<State>& disk, const TraceEvent& event, OnRecord on_record);
  // Applies one record, and keeps `held` and changed_ up to date. Returns what the state says of
  // it.
  template <class State>
  auto apply(Disk<State>& disk, const storage::RecordView& record);

  Parts parts_;
  Disk<DatabaseState> database_{kDatabase};
  Disk<QueueState> queue_{kQueue};
  Disk<ConsumerState> consumer_{kConsumer};
  struct Place {
    uint64_t lsn = 0;
    EventIndex event{};  // that made the first one durable
    Time time{};
  };
  std::map<EventId, uint64_t> committed_;
  std::map<EventId, Place> places_;
  std::map<EventId, Place> acted_;  // by the consumer
  std::vector<Place> published_;    // by their numbers in the queue, from 1
  std::set<uint64_t> held_;         // hashes of values
  std::map<EventId, uint64_t> effects_;
  std::map<EventId, std::string> keys_;  // that transactions changed
  std::map<std::string, uint64_t> seen_by_key_;
  std::optional<Event> mistaken_;
  std::set<EventId> open_;
  std::set<EventId> changed_;
  struct Version {
    Time durable{};
    std::optional<uint64_t> hash;  // of the value; nothing: the key was deleted
  };
  std::map<std::string, std::vector<Version>> versions_;  // by key, oldest first
  std::map<uint64_t, Event> ever_queued_;                 // by number
  EventIndex seen_ = kNoEvent;
};

using Disks = std::shared_ptr<PartDisks>;

// The consumer acts on an event if and only if its transaction was committed, and once: nothing is
// on the consumer's disk that is not on the database's; nothing is there twice, or for another key;
// what it keeps amounts to that; and what is on the database's and not yet there is in the outbox
// or in the queue. Evaluates transactions.
std::unique_ptr<Checker> make_outbox(Disks disks, const Parts& parts);

// What was acknowledged is on the database's disk, then, whenever it starts, and in the end; and
// whatever the database shows has been there. Evaluates acknowledged changes, and reads.
std::unique_ptr<Checker> make_durability(Disks disks);

// CheckpointOK: a checkpoint of any part holds what the records had made that it replaces, and
// gives that back. Evaluates transactions, and checkpoints.
std::unique_ptr<Checker> make_checkpoint_ok(Disks disks);

// PublishedDurable: the database shows a relay, and a relay publishes, only events of transactions
// that are durable; the queue delivers only events that are durable there. Evaluates transactions,
// and events that are sent.
std::unique_ptr<Checker> make_published_durable(Disks disks);

// CacheFresh: a get returns what the database's disk held for its key at most `bound` before the
// get began, or later. Unlike BoundedStaleness it needs no unique values. Evaluates gets.
std::unique_ptr<Checker> make_cache_fresh(Disks disks, Duration bound);

// PermitsOnce: the cache gives no permit twice, in whatever life. A reader that is slow enough
// would fill it with the permit of another. Evaluates permits.
std::unique_ptr<Checker> make_permits_once(NodeId cache);

// Some time after healing, the consumer has acted on all that was committed. Not promised if the
// database, the queue or the consumer does not come back: there is one of each. Evaluates
// transactions.
std::unique_ptr<Checker> make_drained(Disks disks, const Parts& parts);

// sim/check/replicas/progress.h, not promised if the database does not come back.
std::unique_ptr<Checker> make_progress(const Parts& parts, const std::vector<NodeId>& clients,
                                       Duration bound, Duration patience = {});

}  // namespace seedbed::outbox
