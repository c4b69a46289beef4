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

#include <algorithm>
#include <deque>
#include <span>
#include <string>
#include <utility>

#include "protocols/storage/format.h"

namespace seedbed::storage {

template <class State>
class Replay {
 public:
  // A record that has become durable. What was added before, changes nothing.
  void add(const RecordView& record) {
    if (record.lsn <= last_) return;
    last_ = record.lsn;
    records_.push_back({record.lsn, record.type, std::string(record.payload)});
  }

  // The state behind that record; ask for later ones only. Valid until the next call.
  const State& behind(Lsn lsn) {
    for (; !records_.empty() && records_.front().lsn <= lsn; records_.pop_front()) {
      (void)state_.take(records_.front().type, records_.front().payload);
      ++taken_;
    }
    return state_;
  }

  // The record that was added last.
  Lsn last() const { return last_; }
  // How many records are in the state.
  uint64_t taken() const { return taken_; }
  // Whether `records` begin with exactly those that are not in the state yet.
  bool goes_on_as(std::span<const RecordView> records) const {
    if (records_.empty()) return records.empty() || records.front().lsn > last_;
    const auto same = [](const Kept& kept, const RecordView& record) {
      return kept.lsn == record.lsn && kept.type == record.type && kept.payload == record.payload;
    };
    return records.size() >= records_.size() &&
           std::equal(records_.begin(), records_.end(), records.begin(), same);
  }

 private:
  struct Kept {
    Lsn lsn = 0;
    uint8_t type = 0;
    std::string payload;
  };

  State state_;
  std::deque<Kept> records_;  // that are not in the state
  Lsn last_ = 0;
  uint64_t taken_ = 0;
};

}  // namespace seedbed::storage
