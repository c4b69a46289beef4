// Keeper: a durable state machine, which is a state together with its write-ahead log.
// State::take(type, payload) applies a record; State::bytes() and State::restore() encode and
// decode checkpoints.
//
//   Keeper<QueueState> keeper(env, "queue", 64);
//   if (!keeper.recover()) return;                       // Blocks.
//   keeper.change(kTaken, encode_number(7));             // in memory
//   keeper.await();                                      // Blocks until it is durable.
//
// Call await() before revealing state() to another process: a crash can still lose recent changes.
//
// A state that has fields() (field_list.h) is described at crashes and after recovery, for the
// check Recovered.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "protocols/parts/storage/direct_wal.h"
#include "sim/world/state_fields.h"

namespace seedbed::services {

// The probes that recovery reaches. A protocol lists these names in ProtocolSpec::probes.
struct KeeperProbes {
  ProbeName recovered = "services.recovered";
  ProbeName refused = "services.refused_to_start";
};

template <class State>
class Keeper {
 public:
  // A checkpoint is written after `checkpoint_every` records. A large state waits longer, until the
  // log is twice its size: otherwise the bytes written would grow with the square of the work.
  Keeper(Env& env, std::string_view directory, uint64_t checkpoint_every,
         KeeperProbes probes = KeeperProbes())
      : env_(env),
        probes_(probes),
        directory_(directory),
        wal_(env,
             {.directory = std::string(directory), .segment_bytes = 8 << 10, .preallocate = false}),
        grown_(env.scheduler()),
        checkpoint_every_(checkpoint_every) {}

  // Blocks. Recovers the state from disk. Returns false if the disk lost durable data; the server
  // must then not serve. Ends the process on a disk error.
  bool recover() {
    const Result<storage::Recovered> found = wal_.recover();
    if (!found && found.error() != Error::kCorrupt) env_.fail_stop("the disk failed");
    if (!found || (found->checkpoint && !state_.restore(found->checkpoint->state))) return refuse();
    for (const storage::Record& record : found->records) {
      if (!state_.take(record.type, record.payload)) return refuse();
      logged_bytes_ += record.payload.size();
    }
    if (found->last > 0) env_.reached(probes_.recovered);
    checkpointed_ = found->checkpoint ? found->checkpoint->lsn : 0;
    checkpoint_bytes_ = found->checkpoint ? found->checkpoint->state.size() : 0;
    records_ = found->last;
    report_state();
    env_.spawn("checkpoint", [this] { keep_checkpointing(); });
    return true;
  }

  const State& state() const { return state_; }

  // Makes checkpoints use `encode` instead of State::bytes().
  void checkpoint_with(std::function<std::string(const State&)> encode) {
    encode_ = std::move(encode);
  }

  // Applies a record to the state, and appends it to the log. Returns the result of State::take().
  auto change(uint8_t type, std::string_view payload) {
    auto changed = state_.take(type, payload);
    ++records_;
    logged_bytes_ += payload.size();
    batch_.add(type, payload);
    wal_.commit(batch_);
    grown_.notify_all();
    return changed;
  }

  // Blocks until all changes made so far are durable.
  void await() { wal_.await(wal_.end()); }

 private:
  bool refuse() {
    env_.reached(probes_.refused);
    return false;
  }

  void report_state() {
    if constexpr (requires { state_.fields(); }) {
      const DescribeState describe = [this](StateFields& fields) {
        fields.at(directory_, records_);
        for (auto& [name, value] : state_.fields()) fields.add(std::move(name), std::move(value));
      };
      env_.report_state(StateOrigin::kRecovered, describe);
      env_.report_state_at_crash(describe);
    }
  }

  bool checkpoint_is_due() const {
    constexpr size_t kLargeState = 128 << 10;
    return wal_.end() >= checkpointed_ + checkpoint_every_ &&
           (checkpoint_bytes_ < kLargeState || logged_bytes_ >= 2 * checkpoint_bytes_);
  }

  void keep_checkpointing() {
    for (;;) {
      while (!checkpoint_is_due()) grown_.wait();
      const storage::Lsn end = wal_.end();
      const std::string bytes = encode_ ? encode_(state_) : state_.bytes();
      const size_t covered = logged_bytes_;
      wal_.await(end);
      if (wal_.checkpoint(end, bytes)) {
        checkpointed_ = end;
        checkpoint_bytes_ = bytes.size();
        logged_bytes_ -= covered;
      }
      env_.sleep(10ms);
    }
  }

  Env& env_;
  KeeperProbes probes_;
  std::string directory_;
  storage::DirectWal wal_;
  storage::Batch batch_;
  State state_;
  Signal grown_;
  storage::Lsn checkpointed_ = 0;
  uint64_t checkpoint_every_;
  size_t checkpoint_bytes_ = 0;  // size of the last checkpoint
  size_t logged_bytes_ = 0;      // size of the records after it
  uint64_t records_ = 0;  // applied to state_; ahead of the log's end once the disk has failed
  std::function<std::string(const State&)> encode_;
};

}  // namespace seedbed::services
