// TrueHistory: the causal order of writes, and what each disk holds. All checks of dynamo share it.
//
// A write follows the writes that its client received in the get of the same operation, and
// whatever those follow. That order comes from deliveries to clients; version vectors play no part
// in it. The versions on each server come from the bytes on its disk.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/dynamo/core/state.h"
#include "protocols/parts/storage/invariants_checkpoint_audit.h"
#include "protocols/parts/storage/invariants_durable_state.h"
#include "sim/check/checker.h"
#include "sim/history/operation.h"

namespace seedbed::dynamo {

// Where and when something happened.
struct Moment {
  EventIndex event{};
  Time time{};
  NodeId node{};

  explicit operator bool() const { return event != kNoEvent; }
  Fact fact(std::string text) const { return {event, time, node, std::move(text)}; }
};
inline Moment moment_of(const TraceEvent& event) { return {event.index, event.time, event.node}; }

struct KeyHistory;

// A put or delete that a client has sent.
struct Write {
  KeyHistory* key = nullptr;
  RequestId id;
  std::optional<std::string> value;
  wire::Quorum quorum;
  size_t index = 0;        // in key->writes
  std::vector<bool> past;  // by index: the writes that it follows

  Moment sent;
  Moment created;  // its coordinator has made `version` durable
  Version version;
  Moment acknowledged;      // a server has first sent OK
  size_t copies = 0;        // disks that had held it by then
  size_t owner_copies = 0;  // of those, the disks of its first n owners in the initial ring
  Moment returned;
  Outcome outcome = Outcome::kInfo;

  bool follows(const Write& other) const { return other.index < past.size() && past[other.index]; }
};
using Writes = std::vector<const Write*>;

// What one disk holds of a key.
struct Holding {
  std::map<size_t, Moment> since;  // by the index of each write that it holds now
  std::vector<NodeId> hints;
  Writes ever;  // the newest writes that it has ever held
};

struct KeyHistory {
  std::string name;
  std::deque<Write> writes;
  std::map<NodeId, Holding> disks;
  // Each has only the newest of its writes.
  Writes acknowledged;                 // to clients
  Writes returned;                     // to clients, by reads
  Writes reaped;                       // tombstones that some server has removed
  std::map<size_t, Moment> reaped_at;  // by index
};

// A get that a client has sent, alone or as the first half of an update.
struct Read {
  KeyHistory* key = nullptr;
  wire::Quorum quorum;
  Moment sent;
  Writes acknowledged_before;  // KeyHistory::acknowledged at that time
  Writes returned_before;      // KeyHistory::returned at that time

  Moment received;  // the client has received `siblings`
  Writes siblings;
  std::vector<std::string> values;  // of the siblings that are not tombstones
  uint64_t round = 0;
  NodeId coordinator{};
};

// One execution of a read by a coordinator.
struct Round {
  struct Reply {
    Moment received;
    Writes versions;
  };
  struct Fetch {
    Moment sent;
    bool to_owner = false;
    std::vector<Reply> replies;  // several if the request was duplicated
  };

  const Read* read = nullptr;
  std::map<NodeId, Fetch> fetches;
  std::vector<NodeId> repaired;

  Moment answered;  // the coordinator has sent `siblings`
  Writes siblings;
  size_t responders = 0;        // servers whose reply the siblings cover
  size_t owner_responders = 0;  // of those, the owners in the initial ring
};

// A durable record that has changed an object.
struct DiskChange {
  NodeId node{};
  const KeyHistory* key = nullptr;
  bool is_reap = false;
  Writes before;
  Writes after;
  std::vector<NodeId> hints_before;
  Writes reaped;                   // the tombstones of a reap record
  Versions versions;               // as the record has them, the created one included
  const Write* created = nullptr;  // the write whose first version the record creates
};

// What the current event has added to the history.
struct Step {
  std::vector<DiskChange> changes;
  const Write* sent_write = nullptr;
  const Write* acknowledged = nullptr;
  const Write* returned_write = nullptr;
  const Round* answered = nullptr;
  const Read* received = nullptr;
};

// The operation that a client is executing.
struct ClientOperation {
  Operation what;
  const Read* read = nullptr;  // its last get
  Write* write = nullptr;
};

class TrueHistory : public storage::CheckpointAudit {
 public:
  using Rounds = std::map<std::pair<NodeId, uint64_t>, Round>;  // by coordinator and number

  explicit TrueHistory(const Cluster& cluster);

  static EventKinds interests();
  static bool needs(Topic topic);
  // The same event again changes nothing.
  void follow(const TraceEvent& event);
  const Step& step() const { return step_; }

  const Cluster& cluster() const { return cluster_; }
  const std::map<std::string, KeyHistory>& keys() const { return keys_; }
  const Rounds& rounds() const { return rounds_; }
  const ClientOperation& operation_of(NodeId client) const { return operations_.at(client); }
  // What `server` would recover if it lost power now.
  const State& disk(NodeId server) const { return disks_.at(server).state(); }
  size_t records() const { return records_; }
  // Null if no client has sent that request.
  const Write* find_write(const RequestId& id) const;
  const Read* find_read(const RequestId& id) const;

  // The initial membership, and each one that the disk of `server` has had since.
  const std::vector<Counters>& memberships(NodeId server) const { return memberships_.at(server); }
  bool ring_has_changed() const { return ring_has_changed_; }
  const ring::Ring& ring(const Counters& membership) const;

  // True if `a` is `b`, or rightly replaces it: it follows `b`, or, where the last writer wins, has
  // a later timestamp.
  bool covers(const Write& a, const Write& b) const;
  // Returns one of `writes` that covers `write`, or null.
  const Write* cover(const Writes& writes, const Write& write) const;
  // The same, but a reaped tombstone counts too.
  const Write* cover_or_reaped(const Writes& writes, const Write& write) const;
  // The writes that a disk holds now.
  static Writes held(const KeyHistory& key, NodeId server);
  bool has_held(NodeId server, const Write& write) const;
  // Leaves out the versions that no client has sent for `key`.
  Writes writes_of(const KeyHistory& key, const WireVersions& versions) const;
  // Returns a write that was acknowledged before `read` began and that it missed, or null.
  const Write* missed_write(const Read& read) const;

 private:
  KeyHistory& key_history(const std::string& name);
  void add_newest(const Write& write, Writes* writes) const;
  Writes siblings_of(const KeyHistory& key, const wire::Get::Response& response) const;
  void on_send(const TraceEvent& event);
  void on_receive(const TraceEvent& event);
  void on_return(const TraceEvent& event);
  void on_put_sent(const TraceEvent& event, const wire::Put::Request& request);
  void on_acknowledgement(const TraceEvent& event, Write& write);
  void on_answer(const TraceEvent& event, const wire::Get::Response& response);
  void on_result(const TraceEvent& event, const wire::Get::Response& response);
  void on_record(const TraceEvent& event, const storage::RecordView& record);
  void on_object_record(const TraceEvent& event, const wire::Object& record, bool is_reap);

  Cluster cluster_;
  EventIndex last_event_ = kNoEvent;
  Step step_;
  std::map<std::string, KeyHistory> keys_;
  std::map<RequestId, Write*> writes_;
  std::map<RequestId, Read> reads_;
  Rounds rounds_;
  std::map<NodeId, ClientOperation> operations_;
  std::map<NodeId, storage::DurableState<State>> disks_;
  size_t records_ = 0;
  std::map<NodeId, std::vector<Counters>> memberships_;
  bool ring_has_changed_ = false;
  mutable std::map<Counters, ring::Ring> rings_;  // a cache
};

// `c6's put "c6.3" (n2:5)`, `c6's delete (n2:6)`; several are joined by " and ".
std::string describe(const Write& write);
std::string describe(const Writes& writes);

}  // namespace seedbed::dynamo
