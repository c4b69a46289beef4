// Replay: the state that results from a log's durable records, ignoring checkpoints. A
// checkpoint must equal the result of the records that it replaces.
//
//   Replay<QueueState> replay;
//   while (const auto record = log.next()) replay.add(*record);
//   ...
//   if (replay.behind(checkpoint.lsn).bytes() != checkpoint.state) ...
//
// A State has the take(type, payload) that recovery uses.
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
  // Adds a record that has become durable. Ignores records that were already added.
  void add(const RecordView& record) {
    if (record.lsn <= last_) return;
    last_ = record.lsn;
    records_.push_back({record.lsn, record.type, record.payload.size()});
    payloads_ += record.payload;
  }

  // The state after record `lsn`, which must not decrease between calls. Valid until the next call.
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
  // The number of records applied to the state.
  uint64_t taken() const { return taken_; }
  // True if `records` begins with exactly the records that were added but not yet applied.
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
  std::vector<Kept> records_;  // added but not yet applied
  std::string payloads_;       // the payloads of records_, concatenated
  std::string payload_;        // the current payload, because a State may need a string
  Lsn last_ = 0;
  uint64_t taken_ = 0;
};

}  // namespace seedbed::storage
