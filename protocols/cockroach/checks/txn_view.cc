#include "protocols/cockroach/checks/txn_view.h"

#include "protocols/cockroach/server/txn_id.h"
#include "protocols/cockroach/words.h"
#include "protocols/parts/ranges/convert.h"
#include "sim/check/payload.h"
#include "sim/core/codec.h"

namespace seedbed::cockroach {
namespace {

std::vector<std::string> keys_in(const std::map<std::string, mvcc::Value>& rows) {
  std::vector<std::string> keys;
  keys.reserve(rows.size());
  for (const auto& [key, value] : rows) keys.push_back(key);
  return keys;
}

// Serializability: all reads hold at the commit timestamp, just below the transaction's own writes.
void validate_reads(ranges::Ledger& ledger, const TraceEvent& event, const SeenTxn& txn,
                    Timestamp commit) {
  for (const auto& [key, value] : txn.reads) {
    ledger.read(event,
                {txn.name, key, txn.writes.contains(key) ? commit.previous() : commit, value});
  }
}

}  // namespace

TxnView::TxnView(const ranges::Layout& layout) : directory_(layout) {
  for (const ranges::Descriptor& range : layout.first_descriptors()) {
    ranges_.emplace(range.id, RangeState(range));
  }
}

const RangeState& TxnView::range_of(const std::string& key) const {
  return ranges_.at(directory_.range_of(key));
}

SeenTxn& TxnView::transaction(TxnId id) {
  SeenTxn& txn = transactions_[id];
  if (txn.name.empty()) {
    txn.id = id;
    txn.name = name_of(id);
  }
  return txn;
}

bool TxnView::needs(Topic topic) const {
  return is_about<wire::Begin::Response, wire::Statement::Request, wire::Statement::Response,
                  wire::Kv::Response>(topic);
}

void TxnView::on_command(ranges::Ledger& ledger, const TraceEvent& event, ranges::RangeId range,
                         std::string_view command) {
  const std::optional<Command> decoded = Codec::decode<Command>(command);
  const auto found = ranges_.find(range);
  if (!decoded || found == ranges_.end()) return;
  RangeState& state = found->second;
  for (TxnCheck* check : checks_) check->before_command(event, state, *decoded);
  state.close(decoded->closed_timestamp);
  for (const Effect& effect : decoded->effects) {
    if (const auto* record = std::get_if<TxnRecord>(&effect)) on_record(ledger, event, *record);
    state.apply_effect(effect, ledger.lease(range));
    const std::optional<Child>& child = state.child();
    if (!child || !std::holds_alternative<Split>(effect)) continue;
    ranges_.emplace(child->range.id, RangeState(child->range)).first->second.restore(child->state);
    directory_.learn(child->range);
    ledger.split(event, child->range.id, child->lease);
  }
}

void TxnView::on_record(ranges::Ledger& ledger, const TraceEvent& event, const TxnRecord& record) {
  SeenTxn& txn = transaction(record.txn.id);
  for (TxnCheck* check : checks_) check->before_record(event, txn, record);
  const bool was_finalized = txn.record && txn.record->is_finalized();
  txn.record = record;
  txn.recorded = fact(event, "");
  if (was_finalized || record.status != TxnStatus::kCommitted) return;
  const Timestamp commit = record.txn.write_timestamp;
  validate_reads(ledger, event, txn, commit);
  for (const auto& [key, value] : txn.writes) {
    versions_.emplace(key, commit);
    ledger.write(event, {txn.name, key, commit, value});
  }
}

void TxnView::on_message(ranges::Ledger& ledger, const TraceEvent& event, ranges::RangeId range) {
  if (const auto* served = payload_as<wire::Kv::Response>(event)) {
    if (range == 0 || !served->has_leased_read()) return;
    ledger.serve(event, range, ranges::from_wire(served->leased_read()));
  } else if (const auto* begun = payload_as<wire::Begin::Response>(event)) {
    SeenTxn& txn = transaction(from_wire(begun->txn()));
    txn.began = fact(event, "");
    txn.is_follower_read = begun->follower_read();
  } else if (const auto* statement = payload_as<wire::Statement::Request>(event)) {
    SeenTxn& txn = transaction(from_wire(statement->txn()));
    for (const auto& row : statement->writes()) {
      txn.writes[ranges::stored_key(row.key())] = ranges::value_of(row);
    }
  } else if (const auto* answer = payload_as<wire::Statement::Response>(event)) {
    on_answer(ledger, event, *answer);
  }
}

void TxnView::on_answer(ranges::Ledger& ledger, const TraceEvent& event,
                        const wire::Statement::Response& answer) {
  SeenTxn& txn = transaction(from_wire(answer.txn()));
  const Timestamp timestamp = ranges::from_wire(answer.timestamp());
  for (const auto& row : answer.rows()) {
    const std::string key = ranges::stored_key(row.key());
    // The transaction may go on to write the key at the timestamp of its read.
    const Timestamp at = versions_.contains({key, timestamp}) ? timestamp : timestamp.previous();
    ledger.read(event, {txn.name, key, at, ranges::value_of(row)});
    txn.reads.emplace(key, ranges::value_of(row));
  }
  const bool commits = answer.outcome() == wire::Statement::COMMITTED;
  if ((!commits && answer.outcome() != wire::Statement::ABORTED) || txn.told == answer.outcome()) {
    return;
  }
  txn.told = answer.outcome();
  txn.told_timestamp = timestamp;
  txn.told_at = fact(event, "");
  for (TxnCheck* check : checks_) check->on_told(event, txn);
  if (!commits || txn.is_follower_read) return;
  if (txn.writes.empty()) validate_reads(ledger, event, txn, timestamp);
  ledger.acknowledge(event, {.transaction = txn.name,
                             .began = txn.began,
                             .timestamp = timestamp,
                             .read = keys_in(txn.reads),
                             .written = keys_in(txn.writes),
                             .is_ordered_by_key = true});
}

TxnCheck::TxnCheck(std::string name, ranges::LedgerPtr ledger)
    : LedgerCheck(std::move(name), std::move(ledger)),
      view_(dynamic_cast<TxnView&>(this->ledger().interpreter())) {
  view_.add(this);
}

}  // namespace seedbed::cockroach
