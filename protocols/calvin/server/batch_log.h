// BatchLog: the batches of one partition, as its group has agreed on them: one for each epoch, and
// no gap. Old ones are dropped when nobody needs them any more. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/calvin/core/encoding.h"
#include "protocols/calvin/core/flat_map.h"
#include "protocols/calvin/core/scheduler.h"
#include "protocols/calvin/core/types.h"

namespace seedbed::calvin {

// A batch as its bytes, and who takes part in each of its requests: what others need of it is cut
// from these.
class EncodedBatch {
 public:
  EncodedBatch() = default;  // without requests
  // Nothing if the bytes are no batch. `decoded` is what they say.
  static std::optional<EncodedBatch> of(std::string_view bytes, uint32_t partitions,
                                        LoggedBatch* decoded);

  // Empty, and 0, if it has no requests.
  std::string_view bytes() const { return bytes_; }
  uint64_t digest() const { return digest_; }

  // Calls `visit(index, bytes)` for each request in which `reader` takes part.
  template <class Visit>
  void for_each(Partition reader, Visit visit) const {
    for (uint32_t index = 0; index < extents_.size(); ++index) {
      if (!takes_part_[number(reader) * extents_.size() + index]) continue;
      visit(index, bytes().substr(extents_[index].begin, extents_[index].size));
    }
  }
  // What `self` takes of it, if it is a batch of its own; `decoded` as of() has it.
  EpochPart own_part(LoggedBatch decoded, Partition self) const;

 private:
  std::string bytes_;
  uint64_t digest_ = 0;
  std::vector<Extent> extents_;   // by request
  std::vector<bool> takes_part_;  // by partition, and then by request
};

class BatchLog {
 public:
  explicit BatchLog(uint32_t partitions) : partitions_(partitions) {}

  // The epochs that are kept: behind `dropped` up to `last`.
  Epoch dropped() const { return dropped_; }
  Epoch last() const { return last_; }

  // The batch of the next epoch. False, and nothing changes, if it is another one's.
  bool append(Epoch epoch, EncodedBatch batch);
  void drop_through(Epoch epoch);

  // The batch of that epoch; one without requests if it is not kept. Valid until the log changes.
  const EncodedBatch& at(Epoch epoch) const;
  // The kept batches that have requests.
  const FlatMap<Epoch, EncodedBatch>& batches() const { return batches_; }

  std::string encode() const;
  // False, and nothing changes, if the bytes are none of that. What this log has beyond them stays.
  bool restore(std::string_view bytes);

 private:
  uint32_t partitions_;
  Epoch dropped_ = 0;
  Epoch last_ = 0;
  FlatMap<Epoch, EncodedBatch> batches_;  // but for the empty ones
};

}  // namespace seedbed::calvin
