// CommitLog: the transactions that are committed, in their order, by what stands on the server's
// disk. The invariants look here, never at what the server says of itself. They share one
// (sim/check/shared_views.h).
//
//   auto log = setup.views->get<CommitLog>(server);
//   log->follow(event);
//   for (; next < log->commits().size(); ++next) judge(log->commits()[next]);
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "protocols/isolation/records.h"
#include "protocols/parts/storage/invariants_checkpoint_audit.h"
#include "protocols/parts/storage/invariants_log_view.h"
#include "protocols/parts/storage/invariants_replay.h"
#include "sim/check/checker.h"
#include "sim/core/event.h"

namespace seedbed::isolation {

// The life of the server, and a number in it.
using TransactionName = std::pair<uint64_t, uint64_t>;
// "2.17"
std::string to_string(const TransactionName& name);

class CommitLog : public storage::CheckpointAudit {
 public:
  explicit CommitLog(NodeId server) : server_(server) {}

  static EventKinds interests() { return EventKinds(EventKind::kDurable, EventKind::kStart); }
  // Takes in a `durable` or `start` event; ignores other nodes, and events that it has seen.
  void follow(const TraceEvent& event);

  const std::vector<Committed>& commits() const { return commits_; }
  // Where it stands in the log; 0: nowhere.
  storage::Lsn place_of(const TransactionName& name) const;
  // Whether the key has ever held that value on the disk.
  bool has_held(const std::string& key, const std::string& value) const;
  // So far the log goes now, by what would be recovered.
  storage::Lsn end() const { return log_.end(); }

 private:
  // What records make of the values of keys.
  struct Values {
    Writes writes;
    bool take(uint8_t type, std::string_view payload);
  };

  void take(const storage::RecordView& record);
  Contrast difference(const storage::CheckpointView& checkpoint);

  NodeId server_;
  storage::LogView log_{kDirectory};
  storage::Replay<Values> replay_;
  std::vector<Committed> commits_;
  std::map<TransactionName, storage::Lsn> places_;
  std::set<uint64_t> held_;  // hashes of keys with values
};
using CommitLogPtr = std::shared_ptr<CommitLog>;

}  // namespace seedbed::isolation
