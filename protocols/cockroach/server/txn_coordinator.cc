// Invariants:
// 1. read timestamp <= write timestamp, and every read so far is valid at the read timestamp.
// 2. A transaction stages at most once in an epoch. If that does not commit it, it commits
//    explicitly, restarts or aborts, so that status recovery never judges an earlier attempt.
// 3. Once a commit was sent, the transaction is reported as aborted or restarted only if its
//    record says so.
#include "protocols/cockroach/server/txn_coordinator.h"

#include <algorithm>
#include <utility>

namespace seedbed::cockroach {
namespace {

constexpr Duration kEndTxnTimeout = 1s;  // in the background

constexpr Site kSkipsExplicitCommit("cockroach.skips_explicit_commit", ChoiceClass::kFault);

}  // namespace

TxnCoordinator::TxnCoordinator(Node& node, TxnId id, TxnKind kind)
    : node_(node), rules_(node.settings.rules), began_(node.env.now()) {
  Timestamp start = node.clock.now();
  if (kind == TxnKind::kFollowerRead) {
    routing_ = Routing::kNearest;
    start = start - node.settings.follower_read_lag();
    header_.global_uncertainty_limit = start;
  } else {
    header_.global_uncertainty_limit = node.clock.upper_bound(start);
    header_.observed_timestamps[node.env.self()] = start;
  }
  header_.read_timestamp = start;
  header_.txn = {.id = id, .anchor = "", .min_timestamp = start, .write_timestamp = start};
  if (kind == TxnKind::kHighPriority) header_.txn.set_high_priority();
}

BatchResponse TxnCoordinator::send(const Batch& batch, NodeTime deadline) {
  BatchResponse response = node_.sender.send(batch, deadline, routing_);
  header_.txn.write_timestamp = std::max(header_.txn.write_timestamp, response.write_timestamp);
  header_.observed_timestamps.merge(response.observed_timestamps);
  if (!response.ok()) error_ = response.error;
  return response;
}

// --- Pipeliner ---

bool TxnCoordinator::write(const Rows& writes, NodeTime deadline) {
  if (writes.empty()) return true;
  Batch batch;
  add_puts(writes, batch);
  batch.header.async_consensus = node_.settings.pipelined_writes;
  if (!send(batch, deadline).ok()) {
    rollback();
    return false;
  }
  if (!batch.header.async_consensus || !rules_.proves_pipelined_writes()) in_flight_writes_.clear();
  return true;
}

// Also sets the batch's header. The first write anchors the transaction record.
void TxnCoordinator::add_puts(const Rows& writes, Batch& batch) {
  for (const auto& [key, value] : writes) {
    if (header_.txn.anchor.empty()) {
      header_.txn.anchor = key;
      node_.env.spawn("heartbeat", [self = shared_from_this()] { self->heartbeat_loop(); });
    }
    if (!rules_.writes_at_provisional_timestamp()) header_.txn.write_timestamp = node_.clock.now();
    lock_spans_.insert(key);
    in_flight_writes_[key] = ++sequence_;
    batch.requests.emplace_back(Put{.key = key, .sequence = sequence_, .value = value});
  }
  batch.header = header_;
}

// A write that the batch overwrites needs no proof.
void TxnCoordinator::add_proofs(const Rows& overwritten, Batch& batch) const {
  for (const auto& [key, sequence] : in_flight_writes_) {
    if (!overwritten.contains(key)) batch.requests.emplace_back(QueryIntent{key, sequence});
  }
}

// --- Span refresher ---

std::optional<TxnCoordinator::Rows> TxnCoordinator::read(const std::vector<std::string>& keys,
                                                         NodeTime deadline) {
  Batch batch;
  for (const std::string& key : keys) batch.requests.emplace_back(Get{key});
  std::optional<Rows> rows = send_reads(std::move(batch), deadline);
  if (rows) refresh_keys_.insert(keys.begin(), keys.end());
  return rows;
}

std::optional<mvcc::Page> TxnCoordinator::scan(const Scan& scan, NodeTime deadline) {
  std::optional<Rows> rows = send_reads({.header = {}, .requests = {scan}}, deadline);
  if (!rows) return std::nullopt;
  mvcc::Page page{.span = span_read(scan, *rows)};
  page.rows = *std::move(rows);
  if (page.span.end != scan.end) node_.env.reached("cockroach.resume_span");
  for (const mvcc::KeySpan& span : rules_.spans_to_refresh(page)) refresh_spans_.push_back(span);
  return page;
}

std::optional<TxnCoordinator::Rows> TxnCoordinator::send_reads(Batch batch, NodeTime deadline) {
  for (;;) {
    batch.header = header_;
    BatchResponse response = send(batch, deadline);
    if (response.ok()) return std::move(response.values);
    if (response.error != KvError::kReadWithinUncertaintyInterval) break;
    node_.env.reached("cockroach.uncertain_read");
    if (!refresh(deadline)) break;
  }
  if (!restart()) rollback();
  return std::nullopt;
}

// Moves the read timestamp up to the write timestamp, if nothing that was read has changed.
bool TxnCoordinator::refresh(NodeTime deadline) {
  if (header_.read_timestamp == header_.txn.write_timestamp) return true;
  Batch batch{.header = header_, .requests = {}};
  batch.header.read_timestamp = header_.txn.write_timestamp;
  for (const std::string& key : refresh_keys_) {
    batch.requests.emplace_back(Refresh{.key = key, .from = header_.read_timestamp});
  }
  for (const mvcc::KeySpan& span : refresh_spans_) {
    batch.requests.emplace_back(RefreshRange{span.start, span.end, header_.read_timestamp});
  }
  if (!send(batch, deadline).ok()) {
    node_.env.reached("cockroach.refresh_failed");
    return false;
  }
  if (!batch.requests.empty()) node_.env.reached("cockroach.refreshed");
  header_.read_timestamp = batch.header.read_timestamp;
  return true;
}

bool TxnCoordinator::refresh_for_commit(NodeTime deadline) {
  if (!rules_.refreshes_before_commit()) header_.read_timestamp = header_.txn.write_timestamp;
  return refresh(deadline);
}

// --- Committer ---

// A parallel commit sends the last writes, the proofs of the earlier ones and a STAGING record at
// once. If all succeed at the staged timestamp, the transaction is implicitly committed.
TxnOutcome TxnCoordinator::commit(const Rows& writes, NodeTime deadline) {
  Batch batch;
  add_puts(writes, batch);
  if (lock_spans_.empty()) {
    is_open_ = false;
    return TxnOutcome::kCommitted;
  }
  if (!refresh_for_commit(deadline)) return restart_commit(deadline);
  batch.header = header_;
  add_proofs(writes, batch);
  if (node_.settings.parallel_commits) {
    auto end = std::get<EndTxn>(end_txn(/*commit=*/true).requests.front());
    for (const auto& [key, sequence] : in_flight_writes_) {
      end.in_flight_writes.push_back({key, sequence});
    }
    batch.requests.emplace_back(std::move(end));
    is_commit_sent_ = true;
  }
  const BatchResponse response = send(batch, deadline);
  if (response.error == KvError::kIntentMissing) node_.env.reached("cockroach.intent_missing");
  if (response.record && response.record->is_finalized()) return adopt(*response.record);
  if (!response.ok()) return fail_commit(deadline);
  const Timestamp staged = header_.read_timestamp;
  const bool was_pushed = header_.txn.write_timestamp > staged && rules_.notices_pushed_writes();
  if (!response.record || was_pushed) return commit_explicitly(deadline);
  node_.env.reached("cockroach.implicit_commit");
  header_.txn.write_timestamp = staged;
  end_in_background(/*commit=*/true);
  return TxnOutcome::kCommitted;
}

// All writes are proven. A push may still move the record, and then the reads must follow it.
TxnOutcome TxnCoordinator::commit_explicitly(NodeTime deadline) {
  while (refresh_for_commit(deadline)) {
    is_commit_sent_ = true;
    const BatchResponse response = send(end_txn(/*commit=*/true), deadline);
    if (response.record && response.record->is_finalized()) return adopt(*response.record);
    if (!response.ok()) return fail_commit(deadline);
  }
  return restart_commit(deadline);
}

// Begins a new epoch, if the last request was a refresh that found a change. The intents stay, so
// the transaction cannot lose their keys to another writer again.
bool TxnCoordinator::restart() {
  if (error_ != KvError::kRefreshFailed || epoch() >= node_.settings.max_restarts) return false;
  node_.env.reached("cockroach.restarted");
  header_.txn.set_epoch(epoch() + 1);
  header_.read_timestamp = header_.txn.write_timestamp;
  refresh_keys_.clear();
  refresh_spans_.clear();
  in_flight_writes_.clear();
  error_ = KvError::kNone;
  return true;
}

// A repeated write also seems to be pushed if status recovery has committed its first copy. So a
// commit that was sent is void only once the record has the new epoch.
TxnOutcome TxnCoordinator::restart_commit(NodeTime deadline) {
  if (!restart()) return fail_commit(deadline);
  if (is_commit_sent_) {
    const BatchResponse response = send({header_, {HeartbeatTxn{header_.txn.anchor}}}, deadline);
    if (response.is_finalized()) return adopt(*response.record);
    if (!response.ok()) return fail_commit(deadline);
    is_commit_sent_ = false;
  }
  return TxnOutcome::kRestarted;
}

// The rollback may find that the transaction has committed after all.
TxnOutcome TxnCoordinator::fail_commit(NodeTime deadline) {
  if (!is_commit_sent_ || !rules_.reports_ambiguous_result()) {
    rollback();
    return TxnOutcome::kAborted;
  }
  // A failed commit makes one attempt to learn its outcome, even after its deadline.
  const BatchResponse response =
      node_.sender.send(end_txn(/*commit=*/false),
                        std::max(deadline, node_.env.now() + node_.settings.attempt_timeout()));
  if (response.record && response.record->is_finalized()) return adopt(*response.record);
  node_.env.reached("cockroach.ambiguous_commit");
  rollback();
  return TxnOutcome::kAmbiguous;
}

TxnOutcome TxnCoordinator::adopt(const TxnRecord& finalized) {
  is_open_ = needs_heartbeats_ = false;
  if (finalized.status == TxnStatus::kCommitted) {
    header_.read_timestamp = finalized.txn.write_timestamp;
    return TxnOutcome::kCommitted;
  }
  if (error_ != KvError::kRefreshFailed) error_ = KvError::kTransactionAborted;
  return TxnOutcome::kAborted;
}

void TxnCoordinator::rollback() {
  if (is_open_) end_in_background(/*commit=*/false);
}

Batch TxnCoordinator::end_txn(bool commit) const {
  return {.header = header_,
          .requests = {EndTxn{.key = header_.txn.anchor,
                              .commit = commit,
                              .lock_spans = {lock_spans_.begin(), lock_spans_.end()},
                              .in_flight_writes = {}}}};
}

// If this fails, the record expires, and a push or status recovery has the same result.
void TxnCoordinator::end_in_background(bool commit) {
  is_open_ = false;
  if (lock_spans_.empty()) return;
  node_.env.spawn("end transaction", [self = shared_from_this(), commit] {
    Node& node = self->node_;
    if (!commit || !node.env.buggify(kSkipsExplicitCommit)) {
      node.sender.send(self->end_txn(commit),
                       node.env.now() + kEndTxnTimeout + node.settings.extra_time);
    }
    self->needs_heartbeats_ = false;
  });
}

// --- Heartbeater ---

// A transaction that ends within one interval never has a PENDING record.
void TxnCoordinator::heartbeat_loop() {
  Env& env = node_.env;
  const Duration interval = node_.settings.heartbeat;
  Timestamp recorded;  // by the last heartbeat that was answered
  for (NodeTime due = began_ + interval;; due = env.now() + interval) {
    env.sleep(std::max(due - env.now(), Duration::zero()));
    if (!needs_heartbeats_) return;
    const BatchResponse response =
        node_.sender.send({{.txn = header_.txn}, {HeartbeatTxn{header_.txn.anchor}}},
                          env.now() + node_.settings.attempt_timeout());
    if (response.is_finalized()) return;
    if (!response.ok()) continue;
    INVARIANT(response.record && response.record->last_heartbeat > recorded,
              "a HeartbeatTxn has succeeded without advancing the record's last heartbeat");
    recorded = response.record->last_heartbeat;
  }
}

}  // namespace seedbed::cockroach
