// Scheduler: merges the batches of all partitions into the global order (section 3.2). Epochs are
// scheduled in sequence, each once the batches of all partitions have arrived. The order therefore
// depends only on the logs, not on message timing.
//
//   Scheduler scheduler(2, rules);
//   scheduler.add(Partition{1}, {.epoch = 1, .transactions = {}});    // in any order
//   scheduler.add(Partition{0}, {.epoch = 1, .transactions = {...}});
//   while (const auto epoch = scheduler.next()) executor.enter(*epoch);
//
// With asynchronous replication, the leader's replica executes a batch speculatively, before it is
// committed ("settled"). If the group commits a different batch, the results are invalid.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "protocols/calvin/core/flat_map.h"
#include "protocols/calvin/core/rules.h"
#include "protocols/calvin/core/types.h"

namespace seedbed::calvin {

// The transactions of one epoch, from one partition's batch or from all batches. Transactions in
// which the receiver does not participate may be left out.
struct EpochPart {
  Epoch epoch = 0;
  std::vector<Sequenced> transactions;
  // For a batch, the digest of the whole batch. For a merged epoch, the digest of the order through
  // that epoch.
  uint64_t digest = 0;

  bool operator==(const EpochPart&) const = default;
};

// The digest of the order through an epoch. `before` is the digest through the previous epoch, and
// `sum` is the sum of digest_added() over the epoch's batches.
uint64_t digest_of_order(uint64_t before, uint64_t sum);
uint64_t digest_added(Partition from, uint64_t batch);

class Scheduler {
 public:
  Scheduler(uint32_t partitions, Rules rules) : partitions_(partitions), rules_(rules) {}

  // Resets the scheduler to continue after `epoch`. `order` is the digest of the order through
  // `epoch`.
  void begin_behind(Epoch epoch, uint64_t order);

  // Adds a batch of partition `from`; `settled` is false if it is speculative. Duplicates are
  // ignored.
  void add(Partition from, EpochPart batch, bool settled = true);
  // Returns the next epoch with its transactions in order, or nothing if a batch is missing. `late`
  // is passed to Rules::may_take().
  std::optional<EpochPart> next(bool late = false);

  // The last epoch that next() has returned.
  Epoch taken() const { return taken_; }
  // The latest epoch for which any batch has arrived.
  Epoch latest() const { return waiting_.empty() ? taken_ : waiting_.back().first; }
  // The last epoch through which all scheduled batches are committed.
  Epoch settled() const { return unsettled_.empty() ? taken_ : unsettled_.begin()->first - 1; }
  // True if a batch that was executed speculatively differs from the one committed later. The
  // server must then recover from its checkpoint.
  bool is_void() const { return invalidated_; }
  // The first epoch for which the committed batch of partition `from` has not arrived.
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
  uint64_t order_ = 0;  // the digest of the order through taken_
  // The digests of the batches that were scheduled speculatively and are not yet committed.
  std::map<Epoch, std::map<Partition, uint64_t>> unsettled_;
  bool invalidated_ = false;
  FlatMap<Epoch, std::vector<Arrived>> waiting_;  // each epoch's batches, in merge order
};

}  // namespace seedbed::calvin
