#include "protocols/calvin/core/rules.h"

#include <fmt/core.h>

#include <limits>

#include "sim/core/hash.h"

namespace seedbed::calvin {

bool Rules::sends_empty_batches() const {
  // CAL-B10: everybody waits for somebody who has nothing to say.
  return mutant_ != Mutant::kB10;
}

bool Rules::may_take(size_t there, size_t all, bool late) const {
  // CAL-B04: one replica has executed the epoch without that batch, and the others with it.
  return there == all || (mutant_ == Mutant::kB04 && late && there > 0);
}

bool Rules::merges_in_one_order() const {
  // CAL-B03: messages come in another order at each replica.
  return mutant_ != Mutant::kB03;
}

bool Rules::orders(bool writes) const {
  // CAL-B12: what is read beside the order may be old, or half of a transaction.
  // Whoever is asked has its own idea of the order.
  if (mutant_ == Mutant::kCh07) return false;
  return writes || mutant_ != Mutant::kB12;
}

bool Rules::forgets_what_is_in_order() const {
  // CAL-B09: the batch of a sequencer that died is in the log, and comes once more.
  return mutant_ != Mutant::kB09;
}

Epoch Rules::goes_on_behind(Epoch logged, Epoch opened) const {
  // CAL-B14: others have led since, and their epochs are given once more.
  return mutant_ == Mutant::kB14 && opened > 0 ? opened : logged;
}

bool Rules::locks_to_write(bool reads) const {
  // CAL-B02: of two that only write a key, the one that is later in the order may be the first.
  return reads || mutant_ != Mutant::kB02;
}

std::string Rules::queue_of(const std::string& key) const {
  // CAL-B05: who reads one key and writes another, has a lock for reading on both.
  constexpr uint64_t kBuckets = 3;
  if (mutant_ == Mutant::kB05) return fmt::format("{}", hash_bytes(key) % kBuckets);
  return key;
}

bool Rules::tells_what_was_read() const {
  // CAL-B08: a later transaction may have written it since.
  return mutant_ != Mutant::kB08;
}

bool Rules::notes_restart(bool leads) const {
  // CAL-B07: the others have another state from then on, and one of them leads next.
  return leads || mutant_ != Mutant::kB07;
}

bool Rules::stops_at(bool own) const {
  // CAL-B06: one half is executed, and the other starts anew.
  return own || mutant_ != Mutant::kB06;
}

bool Rules::may_write_at(NodeTime now) const {
  // CAL-B01: an office that is closed for a tenth of each second, by another clock at each replica.
  constexpr Duration kDay = std::chrono::seconds(1);
  return mutant_ != Mutant::kB01 || now.time_since_epoch() % kDay >= kDay / 10;
}

bool Rules::recognises_copies() const {
  // CAL-B09: so a copy in the log is executed once more.
  return mutant_ != Mutant::kB09;
}

Epoch Rules::epoch_of_write(Epoch epoch, bool at_home) const {
  // CAL-B13: a checkpoint in between has the row, and not its entry in the index.
  return !at_home && mutant_ == Mutant::kB13 ? epoch + 1 : epoch;
}

Epoch Rules::epoch_of_checkpoint(Epoch completed) const {
  // CAL-B11: it has some of the writes of later epochs, which are then executed once more.
  return mutant_ == Mutant::kB11 ? std::numeric_limits<Epoch>::max() : completed;
}

bool Rules::checkpoints_remote_reads() const {
  // CAL-B15: a lagging partition asks for them in vain once all replicas have restarted.
  return mutant_ != Mutant::kCheckpointOmitsReads;
}

}  // namespace seedbed::calvin
