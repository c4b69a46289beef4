#include "protocols/parts/movable/table.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "sim/core/codec.h"
#include "sim/core/hash.h"

namespace seedbed::movable {
namespace {

using idempotent::Function;
using idempotent::Status;

// A batch ends with the row that takes it past this size.
constexpr size_t kBatchBytes = 64 << 10;
// Begins the bytes of a table that was part of a move. Those of a store begin with its number of
// rows.
constexpr uint64_t kMovedTable = std::numeric_limits<uint64_t>::max();

}  // namespace

Table::Table(Ranges owned, const idempotent::Rules& rules)
    : store_(rules), ownership_{.owned = std::move(owned)} {}

idempotent::Outcome Table::apply(const idempotent::Command& command) {
  if (command.function == Function::kNothing) return {};
  if (command.function == Function::kControl) {
    if (const std::optional<Control> control = decode_control(command.value)) execute(*control);
    return {};
  }
  const bool is_moving = !ownership_.moving.empty() && contains(ownership_.moving, command.key);
  // A write that was executed before its key moved still gets its answer.
  const auto last = store_.answers().find(command.client);
  if (last == store_.answers().end() || last->second.sequence < command.sequence) {
    if (!serves(command.key)) return {.status = Status::kWrongStore};
    if (is_moving && ownership_.stage == Stage::kFenced) return {.status = Status::kPaused};
  }
  const idempotent::Outcome outcome = store_.apply(command);
  if (outcome.executed && is_moving && ownership_.stage == Stage::kCapturing) capture(command.key);
  return outcome;
}

void Table::capture(const std::string& key) {
  const std::string* value = store_.value(key);
  changes_.push_back({.key = key, .value = value ? std::optional(*value) : std::nullopt});
  ++ownership_.captured;
  if (ownership_.captured > ownership_.max_captured) {
    execute({.action = Action::kCancel, .move = ownership_.move});
  }
}

void Table::execute(const Control& control) {
  if (!ownership_.apply(control)) return;
  if (control.action != Action::kFence) changes_.clear();
  if (control.action == Action::kDrop || control.action == Action::kDiscard) delete_moving_rows();
  if (control.action != Action::kLoad) return;
  for (const Row& row : control.batch.rows) store_.install(row.key, row.value);
  for (const auto& [client, answer] : control.batch.answers) store_.adopt(client, answer);
}

void Table::delete_moving_rows() {
  std::vector<std::string> keys;
  for (const auto& [key, value] : store_.values()) {
    if (contains(ownership_.moving, key)) keys.push_back(key);
  }
  for (const std::string& key : keys) store_.install(key, std::nullopt);
}

Report Table::query(const Control& control) const {
  Report report = ownership_.report();
  if (control.move != ownership_.move) return report;
  if (control.action == Action::kScan) report.batch = scan(control);
  if (control.action == Action::kChanges) report.batch = changes(control);
  if (control.action == Action::kDigest) {
    for (const auto& [key, value] : store_.values()) {
      if (contains(ownership_.moving, key)) report.digest += hash_row(key, value);
    }
  }
  return report;
}

Batch Table::scan(const Control& control) const {
  Batch batch{.to = control.from, .rows = {}, .answers = {}};
  batch.to.horizon = std::max(batch.to.horizon, ownership_.captured);
  size_t bytes = 0;
  const auto& values = store_.values();
  for (auto row = values.lower_bound(control.from.next_key); row != values.end(); ++row) {
    if (!contains(ownership_.moving, row->first)) continue;
    if (batch.rows.size() >= control.limit || bytes >= kBatchBytes) {
      batch.to.next_key = row->first;
      return batch;
    }
    batch.rows.push_back({.key = row->first, .value = row->second});
    bytes += row->first.size() + row->second.size();
  }
  batch.to.next_key.clear();
  batch.to.copied = true;
  return batch;
}

Batch Table::changes(const Control& control) const {
  Batch batch{.to = control.from, .rows = {}, .answers = {}};
  uint64_t& next = batch.to.replayed;
  size_t bytes = 0;
  while (next < changes_.size() && batch.rows.size() < control.limit && bytes < kBatchBytes) {
    const Row& row = batch.rows.emplace_back(changes_[next++]);
    bytes += row.key.size() + (row.value ? row.value->size() : 0);
  }
  if (ownership_.stage == Stage::kFenced && next == changes_.size()) {
    batch.to.complete = true;
    batch.answers = store_.answers();
  }
  return batch;
}

std::string Table::data() const {
  if (ownership_.move == 0) return store_.data();
  return Codec::encode(kMovedTable, store_.data(), ownership_, changes_);
}

bool Table::restore(std::string_view data) {
  // A log only moves forward, so a table that gets such bytes has not been part of a move either.
  if (ByteReader(data).u64() != kMovedTable) return store_.restore(data);
  uint64_t marker = 0;
  std::string_view store;
  Ownership ownership;
  std::vector<Row> changes;
  if (!Codec::decode_into(data, marker, store, ownership, changes) || !store_.restore(store)) {
    return false;
  }
  ownership_ = std::move(ownership);
  changes_ = std::move(changes);
  return true;
}

uint64_t Table::fingerprint() const {
  uint64_t hash = quick_hash(Codec::encode(ownership_, changes_, store_.answers()));
  for (const auto& [key, value] : store_.values()) hash = quick_hash(value, quick_hash(key, hash));
  return hash;
}

}  // namespace seedbed::movable
