#include "protocols/two_phase_commit/spec_balances.h"

#include <map>
#include <utility>
#include <variant>

#include "protocols/parts/storage/written.h"
#include "protocols/two_phase_commit/records.h"
#include "sim/core/stored_values.h"
#include "sim/history/operation.h"

namespace seedbed::two_phase_commit {
namespace {

std::optional<int64_t> balance_in(const Value& value, std::string_view account) {
  return value ? decode_number(*value) : opening_balance(account);
}

class JournalReader {
 public:
  std::vector<BalanceChange> operator()(const TraceEvent& event) {
    std::vector<BalanceChange> changes;
    if (event.kind != EventKind::kDurable) return changes;
    storage::written(event, [&](uint8_t type, std::string_view payload) {
      if (const auto record = decode_participant_record(type, payload))
        apply(event.node, *record, changes);
      return std::string();
    });
    return changes;
  }

 private:
  void apply(NodeId server, const ParticipantRecord& record, std::vector<BalanceChange>& changes) {
    if (const auto* prepared = std::get_if<Prepared>(&record)) {
      in_doubt_[{server, prepared->age.id}] = prepared->writes;
      for (const Write& write : prepared->writes) {
        changes.push_back({.account = write.key,
                           .balance = balance_in(write.before, write.key),
                           .prepared = balance_in(write.after, write.key)});
      }
      return;
    }
    const auto& decided = std::get<Decided>(record);
    const auto writes = in_doubt_.extract({server, decided.id});
    if (writes.empty()) return;
    for (const Write& write : writes.mapped()) {
      const Value& value = decided.committed ? write.after : write.before;
      changes.push_back({.account = write.key, .balance = balance_in(value, write.key)});
    }
  }

  std::map<std::pair<NodeId, TxnId>, std::vector<Write>> in_doubt_;
};

}  // namespace

BalanceReader make_balance_reader() { return JournalReader(); }

}  // namespace seedbed::two_phase_commit
