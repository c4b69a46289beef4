// Scheduler: merges the batches of all partitions into the one order (section 3.2). An epoch is
// taken when the batches of all partitions for it are there, and in its turn; so every server that
// has the same logs has the same order, whatever came when.
//
//   Scheduler scheduler(2, rules);
//   scheduler.add(Partition{1}, {.epoch = 1, .transactions = {}});    // from wherever it came
//   scheduler.add(Partition{0}, {.epoch = 1, .transactions = {...}});
//   while (const auto epoch = scheduler.next()) executor.enter(*epoch);
//
// Where replication is asynchronous, a leader's replica takes its batches before they are settled:
// before they stand in the log for good. If another batch takes the place of one of them, all that
// was made of it is void.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "protocols/calvin/core/flat_map.h"
#include "protocols/calvin/core/rules.h"
#include "protocols/calvin/core/types.h"

namespace seedbed::calvin {

// What belongs to an epoch: of one partition's batch, or of all. It may have only what concerns
// somebody.
struct EpochPart {
  Epoch epoch = 0;
  std::vector<Sequenced> transactions;
  // Of a batch: of all that is in it. Of an epoch: of the whole order up to its end.
  uint64_t digest = 0;

  bool operator==(const EpochPart&) const = default;
};

// The digest of the order up to the end of an epoch: by that of the order before it, and the sum
// over its batches of what each adds.
uint64_t digest_of_order(uint64_t before, uint64_t sum);
uint64_t digest_added(Partition from, uint64_t batch);

class Scheduler {
 public:
  Scheduler(uint32_t partitions, Rules rules) : partitions_(partitions), rules_(rules) {}

  // Goes on behind that epoch. `order`: the digest of the order up to there.
  void begin_behind(Epoch epoch, uint64_t order);

  // A partition's batch for an epoch. Copies change nothing.
  void add(Partition from, EpochPart batch, bool settled = true);
  // The next epoch, if all batches are there; its transactions are in their order. `late`: the
  // server has waited for it for long.
  std::optional<EpochPart> next(bool late = false);

  // The last epoch that was taken.
  Epoch taken() const { return taken_; }
  // The last epoch of which any batch has come.
  Epoch latest() const { return waiting_.empty() ? taken_ : waiting_.back().first; }
  // All that was taken up to this epoch is settled.
  Epoch settled() const { return unsettled_.empty() ? taken_ : unsettled_.begin()->first - 1; }
  // Whether something was taken that is not what was settled then.
  bool is_void() const { return void_; }
  // The first epoch for which the partition's settled batch has not come.
  Epoch first_missing(Partition from) const;

  uint64_t fingerprint() const;
  bool operator==(const Scheduler&) const = default;

 private:
  struct Arrived {
    Partition from{};
    EpochPart batch;
    bool settled = true;
    bool operator==(const Arrived&) const = default;
  };

  void settle(Partition from, const EpochPart& batch);

  uint32_t partitions_;
  Rules rules_;
  Epoch taken_ = 0;
  uint64_t order_ = 0;  // a digest of all that was taken
  // Of what was taken, the digests of batches that are not settled.
  std::map<Epoch, std::map<Partition, uint64_t>> unsettled_;
  bool void_ = false;
  FlatMap<Epoch, std::vector<Arrived>> waiting_;  // of each, in the order of the merge
};

}  // namespace seedbed::calvin
