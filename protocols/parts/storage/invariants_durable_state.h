// DurableState: the state that a process would recover from its log if it lost power now, read from
// the disk alone. Each checkpoint is compared with the records that it replaces.
//
//   DurableState<QueueState> queue("queue");
//   queue.follow(event, [&](bool same, Lsn lsn) { ... },      // a checkpoint was compared
//                [&](const RecordView& record) { ... });      // a new one, not yet in state()
//
// A State has the take(type, payload), bytes() and restore(bytes) that recovery
// uses. Give it operator== too (invariants_checkpoint.h): otherwise only
// encoded bytes can be compared, and a field that bytes() omits goes unnoticed.
#pragma once

#include <concepts>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/parts/storage/invariants_checkpoint.h"
#include "protocols/parts/storage/invariants_durable_log.h"
#include "protocols/parts/storage/invariants_replay.h"

namespace seedbed::storage {

template <class State>
class DurableState {
 public:
  // Follows the log in `directory` of a node's disk.
  explicit DurableState(std::string directory) : log_(std::move(directory)) {}

  const State& state() const { return state_; }
  // What is wrong with the checkpoint that was compared last, as a phrase; empty if nothing is.
  const std::string& flaw() const { return flaw_; }

  // Call this with each `durable` and `start` event of the node.
  template <class Compared, class Fresh>
  void follow(const TraceEvent& event, Compared compared, Fresh fresh) {
    image_.apply(event);
    log_.look(image_);
    if (log_.take_restart()) read_anew(compared, fresh);
    while (const auto record = log_.next()) {
      if (record->lsn <= replay_.last()) as_replayed_ = false;
      take(*record, fresh);
    }
    image_.settle();
    image_.free_deleted(event);
  }

 private:
  // Usually a checkpoint has replaced some records, and state_ is still valid. It is
  // rebuilt only if the disk disagrees with the replay, now or at the previous call.
  template <class Compared, class Fresh>
  void read_anew(Compared compared, Fresh fresh) {
    const std::optional<CheckpointView> checkpoint = log_.checkpoint();
    std::vector<RecordView> records;
    while (const auto record = log_.next()) records.push_back(*record);

    bool same = checkpoint && is_correct(*checkpoint);
    const bool was_replayed = std::exchange(as_replayed_, same && replay_.goes_on_as(records));
    const bool stands = was_replayed && as_replayed_;
    if (!stands) {
      state_ = State();
      if (checkpoint && !state_.restore(checkpoint->state)) {
        same = as_replayed_ = false;
        flaw_ = "it cannot be decoded";
      }
    }
    if (checkpoint) compared(same, checkpoint->lsn);
    for (const RecordView& record : records) {
      if (!stands || record.lsn > replay_.last()) take(record, fresh);
    }
  }

  template <class Fresh>
  void take(const RecordView& record, Fresh fresh) {
    if (record.lsn > replay_.last()) fresh(record);
    replay_.add(record);
    (void)state_.take(record.type, record.payload);
  }

  // A checkpoint is read a second time when the segments before it are removed.
  bool is_correct(const CheckpointView& checkpoint) {
    const State& due = replay_.behind(checkpoint.lsn);
    if (compared_records_ == replay_.taken() && compared_ == checkpoint.state) return flaw_.empty();
    compared_records_ = replay_.taken();
    compared_ = checkpoint.state;
    if constexpr (std::equality_comparable<State>) {
      flaw_ = checkpoint_flaw(due, checkpoint.state);
    } else {
      flaw_ = due.bytes() == checkpoint.state ? "" : "its bytes differ";
    }
    return flaw_.empty();
  }

  DurableImage image_;
  DurableLog log_;
  State state_;
  Replay<State> replay_;
  // True if state_ is the result of all records of replay_. False before the
  // first checkpoint, so that every run exercises restore().
  bool as_replayed_ = false;
  std::string compared_;                      // the checkpoint that was compared last
  std::optional<uint64_t> compared_records_;  // the number of records applied at that comparison
  std::string flaw_;
};

}  // namespace seedbed::storage
