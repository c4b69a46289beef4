// VersionReader: registers. Whoever reads one learns of a single write.
#include <algorithm>
#include <optional>

#include "sim/check/isolation/version_reader.h"

namespace seedbed {

void VersionReader::read_register(uint32_t key) {
  const Range asks = asks_[key];
  for (uint32_t i = asks.first; i < asks.first + asks.count; ++i) {
    const Ask& ask = asked_[i];
    check_internal(key, ask);
    if (!finds_own(ask)) read_value(key, ask);
  }
}

bool VersionReader::is_initial(ValueId value) const {
  return value == kNoValue || value == initial_;
}

// Compares a read with the transaction's last write of the key, or else with its previous read.
void VersionReader::check_internal(uint32_t key, const Ask& ask) {
  if (ask.before == kNone) return;
  const std::vector<Step>& steps = history_.parts().steps;
  if (const uint32_t own = own_write_[ask.step]; own != kNone) {
    if (steps[own].value == ask.value) return;
    return add(AnomalyKind::kOwnWriteMissed, key, ask.value, ask.reader, ask.reader, ask.step);
  }
  const Step& before = steps[ask.before];
  const ValueId known = before.found == Found::kValue ? before.value : kNoValue;
  if (known == ask.value || (is_initial(known) && is_initial(ask.value))) return;
  add(AnomalyKind::kInternal, key, ask.value, ask.reader, ask.reader, ask.step);
}

// True if the reader itself had written the value. The read then says nothing about others.
bool VersionReader::finds_own(const Ask& ask) const {
  for (uint32_t own = own_write_[ask.step]; own != kNone; own = own_write_[own]) {
    if (history_.parts().steps[own].value == ask.value) return true;
  }
  return false;
}

// A read may return the final write of any other transaction that did not fail. All of these are
// taken to have happened: a transaction of unknown outcome can always come last.
void VersionReader::read_value(uint32_t key, const Ask& ask) {
  const Key& held = to_.keys_[key];
  const auto take = [&](uint32_t write) { to_.reads_.push_back({ask.reader, ask.step, write}); };
  if (ask.value == kNoValue) return take(held.beginning);
  const Range same = writes_of(held, ask.value);
  const auto begin = static_cast<uint32_t>(to_.sources_.size());
  for (uint32_t i = same.first; i < same.first + same.count; ++i) {
    const Write& write = to_.writes_[i];
    if (!write.last || has_failed(write.writer) || write.writer == ask.reader) continue;
    to_.sources_.push_back(i);
    to_.happened_[write.writer] = 1;
  }
  const uint32_t count = static_cast<uint32_t>(to_.sources_.size()) - begin;
  if (count > 1) {
    to_.open_reads_.push_back({key, ask.reader, ask.step, {begin, count}});
  } else if (count == 1) {
    take(to_.sources_.back());
    to_.sources_.pop_back();
  } else if (is_initial(ask.value)) {
    take(Versions::kInitial);
  } else {
    report_bad_read(key, ask, same);
  }
}

// No final write explains the read. `same` has the writes of its value, failed ones last.
void VersionReader::report_bad_read(uint32_t key, const Ask& ask, Range same) {
  if (same.count == 0) {
    return add(AnomalyKind::kThinAirRead, key, ask.value, ask.reader, ask.reader);
  }
  for (uint32_t i = same.first; i < same.first + same.count; ++i) {
    const uint32_t writer = to_.writes_[i].writer;
    if (writer == ask.reader || has_failed(writer)) continue;
    to_.happened_[writer] = 1;
    to_.reads_.push_back({.reader = ask.reader, .step = ask.step, .found = i});
    return add(AnomalyKind::kIntermediateRead, key, ask.value, writer, ask.reader);
  }
  const uint32_t writer = to_.writes_[same.first].writer;
  add(writer == ask.reader ? AnomalyKind::kFutureRead : AnomalyKind::kAbortedRead, key, ask.value,
      writer, ask.reader);
}

}  // namespace seedbed
