// DurableMachine: a state machine with its log, checkpoints and recovery. The log is on the
// server's disk, or on a Raft group (protocols/parts/replicated/placement.h); the interface is the
// same.
//
//   DurableMachine<Queue> queue(env, "queue");
//   if (!queue.recover()) return;                        // Blocks.
//   queue.change(kPush, item);                           // in memory
//   queue.await();                                       // Blocks until it is durable.
//
// Call await() before revealing state() to another process: a crash can still lose recent changes.
// On a group, also call confirm() before answering a read: another member may lead by now.
//
// A State has these members:
//
//   take(uint8_t type, std::string_view payload)   applies a record; false if it is malformed
//   std::string bytes() const                      encodes a checkpoint
//   bool restore(std::string_view bytes)           decodes one
//   fields() const                                 optional: see field_list.h
//
// Checks can follow the same State on the disk with storage::DurableState.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "protocols/parts/machine/disk_journal.h"
#include "protocols/parts/machine/machine_log.h"
#include "sim/world/state_fields.h"

namespace seedbed::machine {

template <class State>
class DurableMachine {
 public:
  // Keeps the log in `directory` of the server's disk. If the State has fields(), the check
  // Recovered compares them across each crash.
  DurableMachine(Env& env, std::string_view directory, const Options& options = {})
      : name_(directory),
        log_(env,
             std::make_unique<journal::DiskJournal>(
                 env, journal::DiskOptions{.directory = directory, .segment_bytes = 8 << 10}),
             options) {}
  DurableMachine(Env& env, std::unique_ptr<journal::Journal> journal, const Options& options = {})
      : log_(env, std::move(journal), options) {}

  // Blocks. Call it first, and once. Returns false if durable data was lost; the server must then
  // not serve. Ends the process on a disk error.
  bool recover() {
    if (!log_.recover([this](const auto& contents) { return rebuild(contents); })) return false;
    report_state();
    log_.start_checkpoints(log_.recovered_checkpoint(),
                           [this] { return encode_ ? encode_(state_) : state_.bytes(); });
    return true;
  }

  const State& state() const { return state_; }

  // Applies a record to the state, and appends it to the log. Returns the result of State::take().
  auto change(uint8_t type, std::string_view payload) {
    auto changed = state_.take(type, payload);
    log_.append(type, payload);
    return changed;
  }
  // Blocks until all changes made so far are durable.
  void await() { log_.await(); }
  // Blocks until it is certain that no other server had taken over at the time of the call.
  void confirm() { log_.confirm(); }

  // Makes checkpoints use `encode` instead of State::bytes().
  void checkpoint_with(std::function<std::string(const State&)> encode) {
    encode_ = std::move(encode);
  }

 private:
  bool rebuild(const journal::JournalContents& contents) {
    if (!contents.checkpoint.empty() && !state_.restore(contents.checkpoint)) return false;
    return std::all_of(contents.records.begin(), contents.records.end(), [&](const auto& record) {
      return static_cast<bool>(state_.take(record.type, record.bytes));
    });
  }

  void report_state() {
    if constexpr (requires { state_.fields(); }) {
      if (name_.empty()) return;
      log_.report_state([this](StateFields& fields) {
        fields.at(name_, log_.applied());
        for (auto& [name, value] : state_.fields()) fields.add(std::move(name), std::move(value));
      });
    }
  }

  // Empty if the journal may be a group's, where an uncommitted position can later hold another
  // record, so that states cannot be compared by their positions.
  std::string name_;
  MachineLog log_;
  State state_;
  std::function<std::string(const State&)> encode_;
};

}  // namespace seedbed::machine
