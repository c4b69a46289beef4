// MachineLog: recovery, appends and checkpoints over a journal, for a server that applies records
// to its state itself. Most servers can use DurableMachine (durable_machine.h) instead.
//
//   MachineLog log(env, std::move(journal), {.checkpoint_every = 48});
//   if (!log.recover([&](const JournalContents& found) { return state.rebuild(found); })) return;
//   log.start_checkpoints(0, [&] { return state.bytes(); });
//   state.apply(record);
//   log.append({encode(record)});
//   log.await();                                              // Blocks until it is durable.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/parts/machine/journal.h"
#include "sim/core/wait.h"
#include "sim/world/env.h"

namespace seedbed::machine {

struct Options {
  // A checkpoint is written after this many records. A large state waits longer, until the log is
  // twice its size: otherwise the bytes written would grow with the square of the work.
  uint64_t checkpoint_every = 64;
  // Probes, which the protocol lists in ProtocolSpec::probes.
  std::optional<ProbeName> recovered = std::nullopt;  // recovery has found a state
  std::optional<ProbeName> refused = std::nullopt;    // recovery has found that data is lost
};

class MachineLog {
 public:
  MachineLog(Env& env, std::unique_ptr<journal::Journal> journal, const Options& options);

  // Blocks. Gives the durable contents to `rebuild`. Returns false if durable data was lost, or if
  // `rebuild` returns false; the server must then not serve. Ends the process on a disk error.
  bool recover(const std::function<bool(const journal::JournalContents& contents)>& rebuild);
  // Describes the state now and at a crash, for the check Recovered. Call it after recover().
  void report_state(const DescribeState& describe);
  // Starts the fiber that writes checkpoints. The records for the first are counted from `since`.
  // `encode()` returns the state after all appended records.
  void start_checkpoints(journal::Place since, std::function<std::string()> encode);

  // Append records atomically, and return the position after them. They never block.
  journal::Place append(std::vector<journal::JournalRecord> records);
  journal::Place append(uint8_t type, std::string_view bytes);
  // Block until the journal is durable through `place`, or through its end.
  void await(journal::Place place) { journal_->await(place); }
  void await() { await(end()); }
  // Blocks until it is certain that no other server had taken over at the time of the call.
  void confirm() { journal_->confirm(); }

  journal::Place end() const { return journal_->end(); }
  // The position that the state in memory has reached. It is ahead of end() once the disk has
  // failed, because the journal then takes no more records.
  journal::Place applied() const { return applied_; }
  // The position of the checkpoint that recover() found.
  journal::Place recovered_checkpoint() const { return recovered_checkpoint_; }
  // See Journal::life().
  uint32_t life() const { return journal_->life(); }
  // Notified after each append. The server may use it for its other changes of state, too.
  Signal& changed() { return changed_; }

 private:
  bool checkpoint_is_due(journal::Place last) const;
  [[noreturn]] void keep_checkpointing(journal::Place last);

  Env& env_;
  std::unique_ptr<journal::Journal> journal_;
  Options options_;
  Signal changed_;
  std::function<std::string()> encode_;
  journal::Place applied_ = 0;
  journal::Place recovered_checkpoint_ = 0;
  size_t checkpoint_bytes_ = 0;  // size of the last checkpoint
  size_t logged_bytes_ = 0;      // size of the records after it
};

}  // namespace seedbed::machine
