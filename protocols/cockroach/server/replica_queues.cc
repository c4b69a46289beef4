// The background work of a leaseholder: closing timestamps, cleaning up after transactions,
// collecting garbage, splitting the range and transferring the lease.
#include <algorithm>
#include <string>
#include <utility>

#include "protocols/cockroach/server/intent_resolver.h"
#include "protocols/cockroach/server/replica.h"

namespace seedbed::cockroach {
namespace {

// A lease goes only to a member that has sent a request within this time.
constexpr Duration kRecently = 300ms;

constexpr Site kTransfers("cockroach.transfers_lease", ChoiceClass::kAmbient);
constexpr Site kSuccessor("cockroach.next_leaseholder", ChoiceClass::kAmbient);
constexpr Site kSlowCleanup("cockroach.slow_cleanup", ChoiceClass::kFault);

}  // namespace

void Replica::run_queues() {
  const NodeTime split_at = env_.now() + settings_.split_after;
  for (;;) {
    env_.sleep(kQueueInterval + settings_.extra_time);  // each round may write to the log
    std::erase_if(cleaned_, [this](TxnId txn) { return state().record(txn) == nullptr; });
    if (!group_.serves() || latches_.covers_whole_range()) continue;
    advance_closed_timestamp();
    cache_.raise_low_water(closed_);
    // The side transport: on a range without writes, an empty command carries the closed timestamp.
    if (settings_.follower_reads && state().closed_timestamp() + kQueueInterval / 2 < closed_) {
      propose({});
    }
    expire_abandoned_records();
    collect_garbage();
    if (env_.now() >= split_at) split();
    if (group_.lease().sequence > settings_.transfers) continue;
    const auto interval = static_cast<uint64_t>(settings_.transfer_interval.count());
    if (std::cmp_less(env_.random(kTransfers, interval), kQueueInterval.count())) {
      transfer_lease();
    }
  }
}

// A transaction whose coordinator is gone ends even if no request meets its intents.
void Replica::expire_abandoned_records() {
  const Timestamp now = node_.clock.now();
  for (const auto& [id, record] : state().records()) {
    if (record.is_finalized() || !is_expired(record, now, settings_.txn_liveness_threshold())) {
      continue;
    }
    run_once(expiring_, id, [this, txn = record.txn] {
      push_transaction(node_, TxnMeta(), {txn.anchor, txn, PushType::kAbort, {}, {}},
                       env_.now() + settings_.attempt_timeout());
    });
  }
}

// A record may go only after its intents: one that was left behind would be taken for aborted.
void Replica::collect_garbage() {
  CollectGarbage garbage{.threshold = node_.clock.now() - settings_.max_offset - settings_.gc_ttl,
                         .records = {}};
  if (garbage.threshold < state().store().threshold() + settings_.gc_ttl / 2) return;
  for (const auto& [id, record] : state().records()) {
    if (!record.is_finalized() || record.txn.min_timestamp > garbage.threshold) continue;
    if (cleaned_.contains(id) || record.lock_spans.empty()) {
      garbage.records.push_back(id);
    } else {
      clean_up(record);
    }
  }
  if (!garbage.records.empty()) node_.env.reached("cockroach.record_collected");
  propose({std::move(garbage)});
}

// The latch on the whole range stops reads until the split is applied.
void Replica::split() {
  const std::optional<ranges::RangeId> child = settings_.layout.child_of(state().range().id);
  if (!child || state().child()) return;
  const std::vector<std::string> keys = state().store().keys();
  if (keys.size() < 2) return;
  const Split at{.key = keys[keys.size() / 2], .child = *child, .highest_read = node_.clock.now()};
  if (propose({at}) != nullptr) node_.env.reached("cockroach.split");
}

// The lease follows the workload. That also keeps it from a member that is down or cut off.
void Replica::transfer_lease() {
  std::vector<NodeId> others = settings_.layout.members_of(state().range().id);
  std::erase_if(others, [this, now = env_.now()](NodeId member) {
    const auto last = last_request_.find(member);
    return member == env_.self() || last == last_request_.end() || last->second + kRecently < now;
  });
  if (others.empty()) return;
  node_.env.reached("cockroach.lease_transferred");
  const NodeId successor = others[env_.random(kSuccessor, others.size())];
  group_.transfer(successor, node_.clock.now());
}

// The command that finalized the record has resolved the intents on this range.
void Replica::clean_up(const TxnRecord& finalized) {
  if (cleaned_.contains(finalized.txn.id) || finalized.lock_spans.empty()) return;
  std::vector<std::string> keys = finalized.lock_spans;
  std::erase_if(keys, [this](const std::string& key) { return state().range().contains(key); });
  if (keys.empty()) {
    cleaned_.insert(finalized.txn.id);
    return;
  }
  run_once(cleaning_, finalized.txn.id, [this, finalized, keys = std::move(keys)] {
    if (const uint64_t steps = env_.buggify(kSlowCleanup, 10)) env_.sleep(steps * kQueueInterval);
    if (resolve_intents(node_, finalized, keys)) cleaned_.insert(finalized.txn.id);
  });
}

void Replica::recover(const TxnRecord& staging) {
  run_once(recovering_, staging.txn.id, [this, staging] { recover_transaction(node_, staging); });
}

void Replica::run_once(std::set<TxnId>& running, TxnId txn, std::function<void()> task) {
  if (!running.insert(txn).second) return;
  env_.spawn("intent resolver", [&running, txn, task = std::move(task)] {
    task();
    running.erase(txn);
  });
}

}  // namespace seedbed::cockroach
