// EtcdStore: etcd's keys at one revision, as far as a history shows them. Requests are applied in
// the order of their revisions. A revision whose writer is unknown may have changed any key, so a
// key is certain only if it was written or read since the last such revision.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/history/etcd_operation.h"

namespace seedbed {

// True if the response of `operation` shows that it made a new revision. That of a lease revocation
// does not show it.
bool made_revision(const EtcdOperation& operation);

// A response that the store cannot have given.
struct EtcdConflict {
  std::string message;
  const Entry* entry = nullptr;
  const Entry* source = nullptr;  // wrote or read what contradicts it; nullptr: nobody
};

// Refers to the operations that it is given, which must outlive it.
class EtcdStore {
 public:
  struct Record {
    std::optional<std::string_view> value;  // nullopt: unknown
    int64_t mod_revision = 0;
    int64_t version = 0;  // 0: unknown
    int64_t lease = 0;    // 0: none, or unknown
  };
  struct Savepoint {
    int64_t revision = 0;
    size_t changes = 0;
    size_t revocations = 0;
  };

  int64_t revision() const { return revision_; }
  // Advances to `revision` over revisions whose writers are unknown. Cannot be rolled back.
  void skip_to(int64_t revision);

  // Applies an ok operation, and compares its response. If made_revision(operation), the store must
  // be at the revision before the operation's, and otherwise at the one that it read.
  std::optional<EtcdConflict> apply(const EtcdOperation& operation);

  // Executes the request of `operation`, whatever its response was. Returns true if that made a new
  // revision; otherwise the caller must roll back. Requires that no revision was skipped.
  bool execute(const EtcdOperation& operation);

  // The last known record of `key`; nullptr if the key is absent.
  const Record* find(std::string_view key) const;

  Savepoint savepoint() const { return {revision_, changes_.size(), revocations_.size()}; }
  std::vector<std::string_view> keys_changed_since(const Savepoint& savepoint) const;
  void roll_back(const Savepoint& savepoint);

 private:
  struct Cell {
    std::optional<Record> record;  // nullopt: the key is absent
    int64_t known_at = 1;          // the last revision at which the key is known to be so
    const Entry* source = nullptr;
  };

  Cell cell_of(std::string_view key) const;
  bool is_certain(const Cell& cell) const;
  bool was_skipped(int64_t revision) const;
  void set(std::string_view key, const Cell& cell);
  void put(const EtcdStep& step, const Entry* entry);
  bool revoke(const EtcdOperation& operation, int64_t known_at);
  // Returns nullopt if the store does not know.
  std::optional<bool> holds(const EtcdCondition& condition) const;

  // Each returns a conflict if the response of `operation` cannot be right.
  std::optional<EtcdConflict> observe(const EtcdOperation& operation, std::string_view key,
                                      std::optional<Record> seen);
  std::optional<EtcdConflict> check_conditions(const EtcdOperation& operation);
  std::optional<EtcdConflict> check_range(const EtcdOperation& operation, const EtcdStep& step,
                                          const EtcdResult& result);
  std::optional<EtcdConflict> apply_write(const EtcdOperation& operation, const EtcdStep& step,
                                          const EtcdResult& result);
  std::optional<EtcdConflict> apply_revocation(const EtcdOperation& operation);
  EtcdConflict conflict(const EtcdOperation& operation, std::string_view key,
                        std::string_view claim) const;

  int64_t revision_ = 1;  // of an empty store
  std::map<std::string_view, Cell> cells_;
  std::set<std::string_view> present_;                      // the keys of cells with a record
  std::map<int64_t, int64_t> skipped_;                      // last revision of a gap: its first
  std::map<int64_t, const Entry*> revoked_;                 // by lease
  std::vector<std::pair<std::string_view, Cell>> changes_;  // each cell before it was set
  std::vector<int64_t> revocations_;                        // the keys of revoked_, oldest first
};

}  // namespace seedbed
