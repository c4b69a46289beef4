// CommitLog: the committed transactions in commit order, read from the server's
// disk. The checks use this, never the server's own account, and share one
// instance (sim/check/shared_views.h).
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

// The server's incarnation, and a sequence number within it.
using TransactionName = std::pair<uint64_t, uint64_t>;
// "2.17"
std::string to_string(const TransactionName& name);

class CommitLog : public storage::CheckpointAudit {
 public:
  explicit CommitLog(NodeId server) : server_(server) {}

  static EventKinds interests() { return EventKinds(EventKind::kDurable, EventKind::kStart); }
  // Processes a `durable` or `start` event. Ignores other nodes, and events already processed.
  void follow(const TraceEvent& event);

  const std::vector<Committed>& commits() const { return commits_; }
  // The position of the transaction in the log; 0 if it is not logged.
  storage::Lsn place_of(const TransactionName& name) const;
  // True if `key` has ever held `value` on the disk.
  bool has_held(const std::string& key, const std::string& value) const;
  // The end of the log that recovery would find now.
  storage::Lsn end() const { return log_.end(); }

 private:
  // The values of the keys after applying the records.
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
