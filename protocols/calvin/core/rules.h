// The rules on which the one order rests, each a small function with a name. Each mutant is written
// beside the rule that it breaks, in rules.cc.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "protocols/calvin/core/mutants.h"
#include "protocols/calvin/core/types.h"
#include "sim/core/time.h"

namespace seedbed::calvin {

class Rules {
 public:
  explicit Rules(Mutant mutant = Mutant::kNone) : mutant_(mutant) {}
  bool operator==(const Rules&) const = default;

  // --- The order (section 3.1) ---

  // Whether an epoch without requests has a batch.
  bool sends_empty_batches() const;
  // Whether an epoch may be taken of which so many batches of all are there. `late`: it has been
  // waited for.
  bool may_take(size_t there, size_t all, bool late) const;
  // Whether batches are merged by partition, whatever came first.
  bool merges_in_one_order() const;
  // Whether all that clients ask takes its place in the order, be it that it writes, or only reads.
  bool orders(bool writes) const;
  // Whether a sequencer forgets what stands in the log.
  bool forgets_what_is_in_order() const;
  // The epoch behind which a new leader goes on, given the last one in the log, and the last one
  // that it has opened itself, in an earlier term.
  Epoch goes_on_behind(Epoch logged, Epoch opened) const;

  // --- Locks and phases (section 3.2) ---

  // Whether a key that a transaction writes is locked, given whether it reads it, too.
  bool locks_to_write(bool reads) const;
  // The queue in which a key's locks are waited for.
  std::string queue_of(const std::string& key) const;
  // Whether whoever asks again for what was read is told that, and not what is there by now.
  bool tells_what_was_read() const;
  // Whether a server takes note that a transaction must restart, given whether it leads its group.
  bool notes_restart(bool leads) const;
  // Whether a server must stop at a key that was not declared, given whether the key is its own.
  bool stops_at(bool own) const;
  // Whether a procedure may write, whatever the clock of its server says.
  bool may_write_at(NodeTime now) const;
  // Whether an operation is recognised that was done already.
  bool recognises_copies() const;
  // The epoch whose state has a write, given whether the key lives where the transaction does.
  Epoch epoch_of_write(Epoch epoch, bool at_home) const;

  // --- Checkpoints (section 5) ---

  // As of which epoch a checkpoint is taken, if all through `completed` is done.
  Epoch epoch_of_checkpoint(Epoch completed) const;
  // Whether a checkpoint includes the values that the server has read for other partitions.
  bool checkpoints_remote_reads() const;

 private:
  Mutant mutant_;
};

}  // namespace seedbed::calvin
