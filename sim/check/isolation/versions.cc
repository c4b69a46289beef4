// Invariants
// 1. The writes of a key are sorted by value, then failed ones last, then by step; order_ has their
//    places.
// 2. The reads of a key are in the order of the history; the open ones are sorted by key, too.
#include "sim/check/isolation/versions.h"

#include <algorithm>
#include <utility>

#include "sim/check/isolation/version_reader.h"
#include "sim/check/isolation/written_again.h"

namespace seedbed {
namespace {

bool changes(const Step& step) {
  return step.kind == StepKind::kWrite || step.kind == StepKind::kAppend;
}

}  // namespace

Versions::Versions(const History& history) : Versions(history, {}) {}

Versions::Versions(const History& history, std::span<const uint32_t> assignment) {
  VersionReader(history, assignment, this).read();
}

Versions Versions::decided(std::span<const uint32_t> found) const {
  Versions decided = *this;
  decided.open_reads_.clear();
  decided.reads_.clear();
  size_t next = 0;
  for (uint32_t number = 0; number < keys_.size(); ++number) {
    Key& key = decided.keys_[number];
    key.reads.first = static_cast<uint32_t>(decided.reads_.size());
    const auto known = reads(keys_[number]);
    decided.reads_.insert(decided.reads_.end(), known.begin(), known.end());
    for (; next < found.size() && open_reads_[next].key == number; ++next) {
      const OpenRead& read = open_reads_[next];
      if (found[next] != kUnknown) decided.reads_.push_back({read.reader, read.step, found[next]});
    }
    std::sort(decided.reads_.begin() + key.reads.first, decided.reads_.end(),
              [](const Read& a, const Read& b) { return a.step < b.step; });
    key.reads.count = static_cast<uint32_t>(decided.reads_.size()) - key.reads.first;
  }
  return decided;
}

VersionReader::VersionReader(const History& history, std::span<const uint32_t> assignment,
                             Versions* versions)
    : history_(history), assignment_(assignment), to_(*versions) {
  if (const std::optional<std::string>& initial = history.convention().initial) {
    initial_ = history.parts().values.find(*initial).value_or(kNoValue);
  }
}

void VersionReader::read() {
  number_keys();
  lay_out();
  to_.happened_.assign(history_.size(), 0);
  for (uint32_t i = 0; i < history_.size(); ++i) look_at(i);
  const auto has_version = [](const Entry& entry) { return entry.version.has_value(); };
  if (std::any_of(history_.entries().begin(), history_.entries().end(), has_version)) {
    for (const Entry& entry : history_.entries()) to_.stored_as_.push_back(entry.version);
  }
  sort_writes();
  if (has_beginning(history_)) find_beginning();
  for (uint32_t key = 0; key < to_.keys_.size(); ++key) {
    Key& held = to_.keys_[key];
    held.reads.first = static_cast<uint32_t>(to_.reads_.size());
    if (unsupported_[number(held.name)]) continue;  // reads of this key cannot be checked
    if (held.list && registers_[key]) {
      ++to_.foreign_;  // both a list and a register
    } else if (held.list) {
      read_list(key);
    } else {
      read_register(key);
    }
    held.reads.count = static_cast<uint32_t>(to_.reads_.size()) - held.reads.first;
    look_for_lost_updates(key);
  }
}

// Numbers the keys, and counts the reads and writes of each.
void VersionReader::number_keys() {
  const std::vector<Step>& steps = history_.parts().steps;
  number_.assign(history_.parts().values.size(), kNone);
  unsupported_.assign(number_.size(), false);
  for (const Step& step : steps) {
    const bool reads = step.kind == StepKind::kRead;
    if (!reads && !changes(step)) {
      ++to_.foreign_;
      if (step.kind != StepKind::kPredicateRead) unsupported_[seedbed::number(step.key)] = true;
      continue;
    }
    uint32_t& number = number_[seedbed::number(step.key)];
    if (number == kNone) {
      number = static_cast<uint32_t>(to_.keys_.size());
      to_.keys_.push_back({.name = step.key});
      asks_.emplace_back();
      registers_.push_back(false);
    }
    ++(reads ? asks_[number].count : to_.keys_[number].writes.count);
    if (step.kind == StepKind::kWrite || step.found == Found::kValue) registers_[number] = true;
    if (step.kind == StepKind::kAppend || step.found == Found::kCollection) {
      to_.keys_[number].list = true;
    }
  }
}

// Allocates each key's ranges. Their counts restart at 0 and grow as the ranges are filled.
void VersionReader::lay_out() {
  uint32_t writes = 0;
  uint32_t reads = 0;
  for (size_t key = 0; key < to_.keys_.size(); ++key) {
    Range& written = to_.keys_[key].writes;
    writes += written.count;
    reads += asks_[key].count;
    written = {.first = writes - written.count};
    asks_[key] = {.first = reads - asks_[key].count};
  }
  const size_t steps = history_.parts().steps.size();
  previous_.assign(steps, kNone);
  own_write_.assign(steps, kNone);
  overwritten_.assign(steps, false);
  to_.writes_.resize(writes);
  to_.reads_.reserve(reads);
  asked_.resize(reads);
  seen_.resize(to_.keys_.size());
}

void VersionReader::look_at(uint32_t transaction) {
  const Entry& entry = this->entry(transaction);
  const bool in_time = history_.order() == Order::kRealTime;
  const uint64_t began = in_time ? number(entry.invoked) : transaction;
  to_.began_.push_back(began);
  to_.ended_.push_back(!in_time ? began : entry.ok() ? number(entry.returned) : Versions::kNever);
  failed_.push_back(entry.outcome() == Outcome::kFail ? 1 : 0);
  if (entry.steps.count == 0) return;
  if (entry.ok()) {
    to_.happened_[transaction] = 1;
    ++to_.committed_;
  }
  for (uint32_t i = entry.steps.first; i < entry.steps.first + entry.steps.count; ++i) {
    const Step& step = history_.parts().steps[i];
    const bool reads = step.kind == StepKind::kRead;
    if (!reads && !changes(step)) continue;
    const uint32_t key = number_[number(step.key)];
    Seen& seen = seen_[key];
    if (seen.transaction != transaction) {
      seen = {.transaction = transaction, .first_read = reads ? i : kNone};
    }
    previous_[i] = seen.step;
    if (seen.write != kNone) own_write_[i] = to_.writes_[seen.write].step;
    seen.step = i;
    if (!reads) {
      write(transaction, i, key);
    } else if (entry.ok()) {
      asked_[asks_[key].first + asks_[key].count++] = {
          .reader = transaction,
          .step = i,
          .before = previous_[i],
          .value = step.found == Found::kValue ? step.value : kNoValue};
    }
  }
}

void VersionReader::write(uint32_t transaction, uint32_t step, uint32_t key) {
  Seen& seen = seen_[key];
  if (seen.first_read != kNone) overwritten_[seen.first_read] = true;
  if (seen.write != kNone) to_.writes_[seen.write].last = false;
  Range& writes = to_.keys_[key].writes;
  seen.write = writes.first + writes.count++;
  to_.writes_[seen.write] = {
      .value = history_.parts().steps[step].value, .writer = transaction, .step = step};
}

void VersionReader::sort_writes() {
  const auto before = [&](const Write& a, const Write& b) {
    if (a.value != b.value) return a.value < b.value;
    return std::pair(has_failed(a.writer), a.step) < std::pair(has_failed(b.writer), b.step);
  };
  std::vector<Write>& writes = to_.writes_;
  for (const Key& key : to_.keys_) {
    const auto first = writes.begin() + key.writes.first;
    const auto end = first + key.writes.count;
    if (!std::is_sorted(first, end, before)) std::sort(first, end, before);
  }
  to_.order_.resize(writes.size());
  for (uint32_t i = 0; i < writes.size(); ++i) to_.order_[i] = i;
  to_.place_.assign(writes.size(), Versions::kUnknown);
}

// A transaction of unknown outcome has a placeholder step for each write that follows the initial
// transaction. Key::beginning implies that order, so these steps do not count as ignored.
void VersionReader::find_beginning() {
  for (Key& key : to_.keys_) {
    uint64_t placeholders = 0;
    for (uint32_t i = key.writes.first; i < key.writes.first + key.writes.count; ++i) {
      const uint32_t writer = to_.writes_[i].writer;
      if (writer == 0) key.beginning = i;
      if (entry(writer).outcome() == Outcome::kInfo) ++placeholders;
    }
    if (key.beginning != Versions::kInitial) to_.foreign_ -= std::min(to_.foreign_, placeholders);
  }
}

Range VersionReader::writes_of(const Key& key, ValueId value) const {
  const auto writes = to_.writes(key);
  const auto first = std::lower_bound(writes.begin(), writes.end(), value,
                                      [](const Write& a, ValueId b) { return a.value < b; });
  const auto same = [&](const Write& write) { return write.value == value; };
  auto end = first;
  if (end != writes.end() && same(*end)) ++end;  // usually there is just one
  if (end != writes.end() && same(*end)) end = std::partition_point(end, writes.end(), same);
  return {.first = key.writes.first + static_cast<uint32_t>(first - writes.begin()),
          .count = static_cast<uint32_t>(end - first)};
}

void VersionReader::look_for_lost_updates(uint32_t key) {
  std::vector<std::pair<uint32_t, uint32_t>> updates;  // the write observed, and its reader
  for (const Read& read : to_.reads(to_.keys_[key])) {
    if (overwritten_[read.step]) updates.emplace_back(read.found, read.reader);
  }
  std::sort(updates.begin(), updates.end());
  for (size_t i = 1; i < updates.size(); ++i) {
    const auto [found, other] = updates[i];
    const bool again = i > 1 && updates[i - 2].first == found;
    if (updates[i - 1].first != found || again) continue;
    const ValueId value = found == Versions::kInitial ? kNoValue : to_.writes_[found].value;
    add(AnomalyKind::kLostUpdate, key, value, updates[i - 1].second, other);
  }
}

}  // namespace seedbed
