#include "protocols/cockroach/server/intent_resolver.h"

#include <utility>

namespace seedbed::cockroach {
namespace {

constexpr Duration kBackgroundTimeout = 1s;

constexpr Site kSlowRecovery("cockroach.slow_recovery", ChoiceClass::kFault);
constexpr Site kLateRecovery("cockroach.late_recovery", ChoiceClass::kFault);

}  // namespace

BatchResponse push_transaction(Node& node, const TxnMeta& pusher, PushTxn push, NodeTime deadline) {
  const Header header{.txn = pusher};
  // A transaction without writes has no waiters.
  if (!pusher.anchor.empty()) {
    BatchResponse own = node.sender.send({header, {QueryTxn{pusher.anchor}}}, deadline);
    if (own.is_finalized()) return {.error = KvError::kTransactionAborted};
    push.dependents = std::move(own.dependents);
  }
  return node.sender.send({header, {std::move(push)}}, deadline);
}

void recover_transaction(Node& node, const TxnRecord& staging) {
  const NodeTime deadline = node.env.now() + kBackgroundTimeout + node.settings.extra_time;
  Batch queries{.header = {.txn = staging.txn}, .requests = {}};
  for (const SequencedWrite& write : staging.in_flight_writes) {
    queries.requests.emplace_back(QueryIntent{.key = write.key, .sequence = write.sequence});
  }
  const BatchResponse found = node.sender.send(queries, deadline);
  const bool is_prevented =
      found.error == KvError::kIntentMissing || found.write_timestamp > staging.txn.write_timestamp;
  if (!is_prevented && !found.ok()) return;
  if (node.env.buggify(kSlowRecovery)) node.env.sleep(kQueueInterval);
  if (node.settings.max_restarts > 0) {
    // About as long as the next epoch needs to stage.
    if (const uint64_t steps = node.env.buggify(kLateRecovery, 12)) node.env.sleep(steps * 5ms);
  }
  // An intent is also missing once it has been resolved. But then the record is finalized already.
  const RecoverTxn recover{.key = staging.txn.anchor, .implicitly_committed = !is_prevented};
  if (!node.sender.send({queries.header, {recover}}, deadline).ok()) return;
  if (is_prevented) {
    node.env.reached("cockroach.recovery_prevented_write");
  } else {
    node.env.reached("cockroach.recovery_committed");
  }
}

bool resolve_intents(Node& node, const TxnRecord& finalized, const std::vector<std::string>& keys) {
  Batch batch{.header = {.txn = finalized.txn}, .requests = {}};
  for (const std::string& key : keys) {
    batch.requests.emplace_back(ResolveIntent{.key = key,
                                              .txn = finalized.txn.id,
                                              .status = finalized.status,
                                              .timestamp = finalized.txn.write_timestamp});
  }
  return node.sender.send(batch, node.env.now() + kBackgroundTimeout + node.settings.extra_time)
      .ok();
}

}  // namespace seedbed::cockroach
