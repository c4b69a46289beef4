#include "protocols/parts/machine/machine_log.h"

#include <utility>

namespace seedbed::machine {

using journal::Place;

MachineLog::MachineLog(Env& env, std::unique_ptr<journal::Journal> journal, const Options& options)
    : env_(env), journal_(std::move(journal)), options_(options), changed_(env.scheduler()) {}

bool MachineLog::recover(const std::function<bool(const journal::JournalContents&)>& rebuild) {
  const Result<journal::JournalContents> contents = journal_->recover();
  if (!contents && contents.error() != Error::kCorrupt) env_.fail_stop("the disk failed");
  if (contents) {
    applied_ = end();
    recovered_checkpoint_ = end() - contents->records.size();
    checkpoint_bytes_ = contents->checkpoint.size();
    for (const auto& record : contents->records) logged_bytes_ += record.bytes.size();
  }
  if (!contents || !rebuild(*contents)) {
    if (options_.refused) env_.reached(*options_.refused);
    return false;
  }
  if (options_.recovered && end() > 0) env_.reached(*options_.recovered);
  return true;
}

void MachineLog::report_state(const DescribeState& describe) {
  env_.report_state(StateOrigin::kRecovered, describe);
  env_.report_state_at_crash(describe);
}

void MachineLog::start_checkpoints(Place since, std::function<std::string()> encode) {
  encode_ = std::move(encode);
  env_.spawn("checkpoint", [this, since] { keep_checkpointing(since); });
}

Place MachineLog::append(std::vector<journal::JournalRecord> records) {
  applied_ += records.size();
  for (const auto& record : records) logged_bytes_ += record.bytes.size();
  const Place place = records.empty() ? end() : journal_->append(std::move(records));
  changed_.notify_all();
  return place;
}

Place MachineLog::append(uint8_t type, std::string_view bytes) {
  ++applied_;
  logged_bytes_ += bytes.size();
  const Place place = journal_->append_one(type, bytes);
  changed_.notify_all();
  return place;
}

bool MachineLog::checkpoint_is_due(Place last) const {
  constexpr size_t kLargeState = 128 << 10;
  return end() >= last + options_.checkpoint_every &&
         (checkpoint_bytes_ < kLargeState || logged_bytes_ >= 2 * checkpoint_bytes_);
}

void MachineLog::keep_checkpointing(Place last) {
  for (;;) {
    while (!checkpoint_is_due(last)) changed_.wait();
    const Place place = end();
    const std::string bytes = encode_();
    const size_t covered = logged_bytes_;
    await(place);
    if (journal_->checkpoint(place, bytes)) {
      last = place;
      checkpoint_bytes_ = bytes.size();
      logged_bytes_ -= covered;
    }
    env_.sleep(10ms);
  }
}

}  // namespace seedbed::machine
