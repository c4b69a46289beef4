// Replay: what the records of a log amount to, whatever checkpoints say, by the disk alone. A
// checkpoint takes the place of records, so it must hold what they had made.
//
//   Replay<QueueState> replay;
//   while (const auto record = log.next()) replay.add(*record);
//   ...
//   if (replay.behind(checkpoint.lsn).bytes() != checkpoint.state) ...
//
// A State has take(type, payload), as the process that recovers from the log.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/parts/storage/format.h"

namespace seedbed::storage {

template <class State>
class Replay {
 public:
  // A record that has become durable. What was added before, changes nothing.
  void add(const RecordView& record) {
    if (record.lsn <= last_) return;
    last_ = record.lsn;
    records_.push_back({record.lsn, record.type, record.payload.size()});
    payloads_ += record.payload;
  }

  // The state behind that record; ask for later ones only. Valid until the next call.
  const State& behind(Lsn lsn) {
    const std::string_view payloads = payloads_;
    size_t offset = 0;
    auto kept = records_.begin();
    for (; kept != records_.end() && kept->lsn <= lsn; ++kept) {
      payload_ = payloads.substr(offset, kept->size);
      (void)state_.take(kept->type, payload_);
      offset += kept->size;
      ++taken_;
    }
    records_.erase(records_.begin(), kept);
    payloads_.erase(0, offset);
    return state_;
  }

  // The record that was added last.
  Lsn last() const { return last_; }
  // How many records are in the state.
  uint64_t taken() const { return taken_; }
  // Whether `records` begin with exactly those that are not in the state yet.
  bool goes_on_as(std::span<const RecordView> records) const {
    if (records_.empty()) return records.empty() || records.front().lsn > last_;
    if (records.size() < records_.size()) return false;
    std::string_view payloads = payloads_;
    for (size_t i = 0; i < records_.size(); ++i) {
      const Kept& kept = records_[i];
      if (kept.lsn != records[i].lsn || kept.type != records[i].type) return false;
      if (payloads.substr(0, kept.size) != records[i].payload) return false;
      payloads.remove_prefix(kept.size);
    }
    return true;
  }

 private:
  struct Kept {
    Lsn lsn = 0;
    uint8_t type = 0;
    size_t size = 0;  // of its payload
  };

  State state_;
  std::vector<Kept> records_;  // that are not in the state
  std::string payloads_;       // of these, one after the other
  std::string payload_;        // the one at hand: a State may ask for a string
  Lsn last_ = 0;
  uint64_t taken_ = 0;
};

}  // namespace seedbed::storage
