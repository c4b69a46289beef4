#include "sim/check/workloads/etcd_store.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/check/text.h"
#include "sim/core/check.h"

namespace seedbed {
namespace {

using EtcdRecord = EtcdStore::Record;

std::string etcd_record_text(const std::optional<EtcdRecord>& record) {
  if (!record) return "absent";
  std::string text = record->value ? in_quotes(*record->value) : "a value";
  text += fmt::format(" of revision {}", record->mod_revision);
  return record->version > 0 ? text + fmt::format(" (version {})", record->version) : text;
}

bool is_in_range(std::string_view key, const EtcdStep& range) {
  if (range.end.empty()) return key == range.key;
  return key >= range.key && (range.end == std::string_view("\0", 1) || key < range.end);
}

// True if `result` has keys of the range, in ascending order, and as many as the limit allows.
bool is_well_formed(const EtcdResult& result, const EtcdStep& range) {
  const int64_t expected = range.limit > 0 ? std::min(range.limit, result.count) : result.count;
  if (std::ssize(result.found) != expected) return false;
  for (size_t i = 0; i < result.found.size(); ++i) {
    if (!is_in_range(result.found[i].key, range)) return false;
    if (i > 0 && result.found[i - 1].key >= result.found[i].key) return false;
  }
  return true;
}

}  // namespace

bool made_revision(const EtcdOperation& operation) {
  for (size_t i = 0; i < operation.results.size(); ++i) {
    const EtcdStep::Kind kind = operation.executed()[i].kind;
    if (kind == EtcdStep::Kind::kPut) return true;
    if (kind == EtcdStep::Kind::kDelete && operation.results[i].deleted > 0) return true;
  }
  return false;
}

void EtcdStore::skip_to(int64_t revision) {
  CHECK(revision >= revision_);
  if (revision > revision_) skipped_[revision] = revision_ + 1;
  revision_ = revision;
}

EtcdStore::Cell EtcdStore::cell_of(std::string_view key) const {
  const auto found = cells_.find(key);
  return found == cells_.end() ? Cell{} : found->second;
}

const EtcdStore::Record* EtcdStore::find(std::string_view key) const {
  const auto found = cells_.find(key);
  if (found == cells_.end()) return nullptr;
  const std::optional<Record>& record = found->second.record;
  return record ? &*record : nullptr;
}

bool EtcdStore::is_certain(const Cell& cell) const {
  return skipped_.empty() || cell.known_at >= skipped_.rbegin()->first;
}

bool EtcdStore::was_skipped(int64_t revision) const {
  const auto gap = skipped_.lower_bound(revision);
  return gap != skipped_.end() && gap->second <= revision;
}

void EtcdStore::set(std::string_view key, const Cell& cell) {
  changes_.emplace_back(key, std::exchange(cells_[key], cell));
  if (cell.record) {
    present_.insert(key);
  } else {
    present_.erase(key);
  }
}

std::vector<std::string_view> EtcdStore::keys_changed_since(const Savepoint& savepoint) const {
  std::vector<std::string_view> keys;
  for (size_t i = savepoint.changes; i < changes_.size(); ++i) keys.push_back(changes_[i].first);
  return keys;
}

void EtcdStore::roll_back(const Savepoint& savepoint) {
  while (changes_.size() > savepoint.changes) {
    const auto [key, before] = changes_.back();
    set(key, before);
    changes_.resize(changes_.size() - 2);  // the change, and that of undoing it
  }
  for (; revocations_.size() > savepoint.revocations; revocations_.pop_back()) {
    revoked_.erase(revocations_.back());
  }
  revision_ = savepoint.revision;
}

void EtcdStore::put(const EtcdStep& step, const Entry* entry) {
  const Cell before = cell_of(step.key);
  Record record{.value = step.value, .mod_revision = revision_ + 1, .lease = step.lease};
  if (is_certain(before) && !before.record) record.version = 1;
  if (is_certain(before) && before.record && before.record->version > 0 &&
      before.record->version < INT64_MAX) {
    record.version = before.record->version + 1;
  }
  set(step.key, {.record = record, .known_at = revision_ + 1, .source = entry});
}

// Deletes the keys of the lease, and returns true if there were any. A cell keeps its own
// `known_at` if that is later.
bool EtcdStore::revoke(const EtcdOperation& operation, int64_t known_at) {
  if (operation.lease == 0) return false;
  if (revoked_.try_emplace(operation.lease, operation.entry).second) {
    revocations_.push_back(operation.lease);
  }
  std::vector<std::string_view> keys;
  for (const std::string_view key : present_) {
    if (find(key)->lease == operation.lease) keys.push_back(key);
  }
  for (const std::string_view key : keys) {
    set(key, {.known_at = std::max(known_at, cell_of(key).known_at), .source = operation.entry});
  }
  return !keys.empty();
}

std::optional<bool> EtcdStore::holds(const EtcdCondition& condition) const {
  const Cell cell = cell_of(condition.key);
  if (!is_certain(cell)) return std::nullopt;
  const Record record = cell.record.value_or(Record{});
  if (condition.version <= 0) return record.mod_revision == condition.mod_revision;
  if (cell.record && record.version == 0) return std::nullopt;
  return record.version == condition.version;
}

EtcdConflict EtcdStore::conflict(const EtcdOperation& operation, std::string_view key,
                                 std::string_view claim) const {
  const Cell cell = cell_of(key);
  const std::string known =
      is_certain(cell)
          ? fmt::format("at revision {} the key was {}", revision_, etcd_record_text(cell.record))
          : fmt::format("the key was {} at revision {}, and no revision up to {} explains that",
                        etcd_record_text(cell.record), cell.known_at, revision_);
  return {
      .message = fmt::format("{} was told that {} {}, but {}", client_name(operation.entry->client),
                             in_quotes(key), claim, known),
      .entry = operation.entry,
      .source = cell.source};
}

std::optional<EtcdConflict> EtcdStore::observe(const EtcdOperation& operation, std::string_view key,
                                               std::optional<Record> seen) {
  Cell cell = cell_of(key);
  bool possible = true;
  if (seen && cell.record && seen->mod_revision == cell.record->mod_revision) {
    Record& known = *cell.record;
    possible = (!seen->value || !known.value || seen->value == known.value) &&
               (seen->version == 0 || known.version == 0 || seen->version == known.version);
    if (!known.value) known.value = seen->value;
    if (known.version == 0) known.version = seen->version;
  } else if (seen || cell.record) {
    possible = seen ? seen->mod_revision > cell.known_at && was_skipped(seen->mod_revision)
                    : !is_certain(cell);
    cell.record = seen;
    cell.source = operation.entry;
  }
  if (!possible) return conflict(operation, key, "is " + etcd_record_text(seen));
  if (skipped_.empty()) return std::nullopt;  // nothing was learned
  cell.known_at = std::max(cell.known_at, revision_);
  if (cell.source == nullptr) cell.source = operation.entry;
  set(key, cell);
  return std::nullopt;
}

std::optional<EtcdConflict> EtcdStore::check_conditions(const EtcdOperation& operation) {
  const std::vector<EtcdCondition>& conditions = operation.conditions;
  if (!operation.succeeded) {
    const auto is_true = [&](const EtcdCondition& one) { return holds(one) == true; };
    if (!std::all_of(conditions.begin(), conditions.end(), is_true)) return std::nullopt;
    if (!conditions.empty()) return conflict(operation, conditions[0].key, "fails its comparison");
    return EtcdConflict{.message = "a transaction without conditions took its failure branch",
                        .entry = operation.entry};
  }
  for (const EtcdCondition& condition : conditions) {
    if (condition.version > 0) {
      if (holds(condition) != false) continue;
      return conflict(operation, condition.key, fmt::format("has version {}", condition.version));
    }
    std::optional<Record> seen;
    if (condition.mod_revision != 0) seen = Record{.mod_revision = condition.mod_revision};
    if (auto found = observe(operation, condition.key, seen)) return found;
  }
  return std::nullopt;
}

std::optional<EtcdConflict> EtcdStore::check_range(const EtcdOperation& operation,
                                                   const EtcdStep& step, const EtcdResult& result) {
  const auto wrong_range = [&](const std::string& why) {
    return EtcdConflict{.message = fmt::format("the range of {} from {} at revision {} {}",
                                               client_name(operation.entry->client),
                                               in_quotes(step.key), revision_, why),
                        .entry = operation.entry};
  };
  if (!is_well_formed(result, step)) {
    return wrong_range(
        "returned keys that do not fit its bounds, its order, its limit or its count");
  }
  for (const EtcdKeyValue& pair : result.found) {
    Record seen{.mod_revision = pair.mod_revision, .version = pair.version};
    if (pair.value) seen.value = *pair.value;
    if (auto found = observe(operation, pair.key, seen)) return found;
  }
  if (step.end.empty() && result.found.empty()) return observe(operation, step.key, std::nullopt);
  const bool cut_short = result.count > std::ssize(result.found);
  std::vector<std::string_view> missing;
  size_t next = 0;  // of result.found, all of which are present
  int64_t count = 0;
  for (auto key = present_.lower_bound(step.key); key != present_.end(); ++key) {
    if (!is_in_range(*key, step)) break;
    ++count;
    if (next < result.found.size() && result.found[next].key == *key) {
      ++next;
    } else if (next < result.found.size() || !cut_short) {
      missing.push_back(*key);
    }
  }
  for (const std::string_view key : missing) {
    if (auto found = observe(operation, key, std::nullopt)) return found;
  }
  if (!skipped_.empty() || count == result.count) return std::nullopt;
  return wrong_range(fmt::format("counted {} keys, but there were {}", result.count, count));
}

std::optional<EtcdConflict> EtcdStore::apply_write(const EtcdOperation& operation,
                                                   const EtcdStep& step, const EtcdResult& result) {
  if (step.kind == EtcdStep::Kind::kPut) {
    if (const auto revoked = revoked_.find(step.lease); revoked != revoked_.end()) {
      return EtcdConflict{.message = fmt::format("{} put {} with the lease {}, which was revoked",
                                                 client_name(operation.entry->client),
                                                 in_quotes(step.key), step.lease),
                          .entry = operation.entry,
                          .source = revoked->second};
    }
    put(step, operation.entry);
    return std::nullopt;
  }
  if (result.deleted <= 0) return observe(operation, step.key, std::nullopt);
  const Cell cell = cell_of(step.key);
  if (result.deleted > 1 || (is_certain(cell) && !cell.record)) {
    return conflict(operation, step.key, fmt::format("was deleted (count {})", result.deleted));
  }
  set(step.key, {.known_at = revision_ + 1, .source = operation.entry});
  return std::nullopt;
}

// The revocation made no revision beyond the store's, so its keys are gone by now.
std::optional<EtcdConflict> EtcdStore::apply_revocation(const EtcdOperation& operation) {
  for (const std::string_view key : present_) {
    if (operation.lease != 0 && find(key)->lease == operation.lease && is_certain(cell_of(key))) {
      return conflict(operation, key, "was deleted with its lease");
    }
  }
  revoke(operation, 1);
  return std::nullopt;
}

std::optional<EtcdConflict> EtcdStore::apply(const EtcdOperation& operation) {
  if (operation.kind == EtcdOperation::Kind::kLeaseRevoke) return apply_revocation(operation);
  if (auto found = check_conditions(operation)) return found;
  for (size_t i = 0; i < operation.results.size(); ++i) {
    const EtcdStep& step = operation.executed()[i];
    auto found = step.kind == EtcdStep::Kind::kRange
                     ? check_range(operation, step, operation.results[i])
                     : apply_write(operation, step, operation.results[i]);
    if (found) return found;
  }
  if (made_revision(operation)) ++revision_;
  return std::nullopt;
}

bool EtcdStore::execute(const EtcdOperation& operation) {
  CHECK(skipped_.empty());
  bool changed = false;
  if (operation.kind == EtcdOperation::Kind::kLeaseRevoke) {
    changed = revoke(operation, revision_ + 1);
  }
  const bool succeeds = std::all_of(operation.conditions.begin(), operation.conditions.end(),
                                    [&](const EtcdCondition& one) { return holds(one) == true; });
  for (const EtcdStep& step : succeeds ? operation.on_success : operation.on_failure) {
    if (step.kind == EtcdStep::Kind::kPut) {
      if (revoked_.contains(step.lease)) return false;
      put(step, operation.entry);
      changed = true;
    } else if (step.kind == EtcdStep::Kind::kDelete && find(step.key) != nullptr) {
      set(step.key, {.known_at = revision_ + 1, .source = operation.entry});
      changed = true;
    }
  }
  if (changed) ++revision_;
  return changed;
}

}  // namespace seedbed
