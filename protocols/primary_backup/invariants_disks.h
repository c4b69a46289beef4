// ReplicaDisks: what the disks of all replicas hold, followed through the `durable` events of a
// run. The invariants look here, never at what a replica says of its disk. They share one
// (sim/check/shared_views.h).
//
// A log is named by the id of its last entry: whatever stood before it, when it was written, stands
// there still. So a disk whose entries were replaced by a state still says which they were.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/parts/storage/invariants_log_view.h"
#include "protocols/primary_backup/records.h"
#include "sim/check/checker.h"
#include "sim/core/event.h"
#include "sim/core/hash_map.h"

namespace seedbed::primary_backup {

// An operation of a client, as one number: (client, its number of the operation).
constexpr uint64_t operation_key(uint64_t client, uint64_t sequence) {
  return (client << 32) | sequence;
}

// The state in a checkpoint, or one that was installed.
struct StateOnDisk {
  EntryId applied;
  uint64_t hash = 0;
  uint64_t number = 0;  // changes whenever there is another one; 0: there is none
};

// What a disk says of one entry: whether it is there, and where the log ends.
struct LogEnd {
  NodeId node{};
  EntryId last;
  bool holds = false;
};
// Whether the best of any `fences` of these logs has the entry: then every later primary has it.
bool outlives_all(const std::vector<LogEnd>& logs, size_t fences);

// Whether `copies` of these logs have the entry and end in the same epoch. Then the entry is in the
// log of every later primary, whatever is still on its way to the other disks.
bool is_committed(const std::vector<LogEnd>& logs, size_t copies);

class ReplicaDisks {
 public:
  explicit ReplicaDisks(const std::vector<NodeId>& replicas);

  // Takes in a `durable` or `start` event; ignores other nodes, and events that it has seen.
  void follow(const TraceEvent& event);

  // What the replica would recover if it lost power now.
  Epoch promised(NodeId replica) const;
  EntryId last(NodeId replica) const;
  StateOnDisk state(NodeId replica) const;
  // Of all replicas, for that entry.
  std::vector<LogEnd> ends_for(const EntryId& id) const;
  // Whether its history has the operation.
  bool holds(NodeId replica, uint64_t operation) const;
  std::vector<NodeId> holders(uint64_t operation) const;
  // The entries that it became, each with the time at which it was first durable on some disk.
  struct Kept {
    EntryId id;
    Time since{};
  };
  std::vector<Kept> entries_of(uint64_t operation) const;

  // The command of that entry; empty if no disk ever held the entry.
  std::string command_of(const EntryId& id) const;

  // A sentence, once a log was found that contradicts another.
  const std::string& contradiction() const { return contradiction_; }
  // The two entries that contradict each other, with when they were written.
  const std::vector<Fact>& contradicting() const { return contradicting_; }
  // Entries that were compared.
  uint64_t compared() const { return compared_; }

 private:
  struct Disk {
    NodeId node{};
    storage::LogView log{kDirectory};
    Epoch promised{};
    std::vector<Epoch> history;  // of the entry at each index
    StateOnDisk state;
  };
  struct Known {
    Epoch previous{};  // of the entry before it
    std::string command;
    NodeId first_on{};
    Time since{};
    EventIndex event{};
  };

  const Disk* find(NodeId node) const;
  static EntryId last_of(const Disk& disk);
  static bool has(const Disk& disk, const EntryId& id);
  static std::string in_words(const LogEntry& entry);
  std::string in_words(NodeId node, const EntryId& id) const;
  void begin_anew(Disk& disk, const std::optional<storage::CheckpointView>& checkpoint);
  void take(Disk& disk, const Record& record);
  void add(Disk& disk, const LogEntry& entry);
  void restore(Disk& disk, const EntryId& id, std::string_view data);

  std::vector<Disk> disks_;
  HashMap<std::pair<Index, Epoch>, Known> entries_;
  HashMap<uint64_t, std::vector<EntryId>> operations_;
  std::string contradiction_;
  std::vector<Fact> contradicting_;
  uint64_t compared_ = 0;
  uint64_t states_ = 0;
  EventIndex seen_ = kNoEvent;
  Time now_{};
};

}  // namespace seedbed::primary_backup
