// BatchLog: the committed batches of one partition, one per epoch and without gaps. The server
// drops old batches when they are no longer needed (retention.h). Does no I/O.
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

// An encoded batch with the participants of each request, so that the part for another partition
// can be sent without encoding it again.
class EncodedBatch {
 public:
  EncodedBatch() = default;  // without requests
  // Parses `bytes`, and stores the decoded batch in `*decoded`. Returns nothing if `bytes` is
  // malformed.
  static std::optional<EncodedBatch> of(std::string_view bytes, uint32_t partitions,
                                        LoggedBatch* decoded);

  // For a batch without requests, bytes() is empty and digest() is 0.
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
  // The transactions in which `self` participates. The batch must come from the log of `self`, and
  // `decoded` from of().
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

  // The log retains the epochs in (dropped(), last()].
  Epoch dropped() const { return dropped_; }
  Epoch last() const { return last_; }

  // Appends a batch. Returns false, and changes nothing, unless `epoch` is last() + 1.
  bool append(Epoch epoch, EncodedBatch batch);
  void drop_through(Epoch epoch);

  // The batch of `epoch`, or an empty batch if it is not retained. Valid until the log changes.
  const EncodedBatch& at(Epoch epoch) const;
  // The retained batches that are not empty.
  const FlatMap<Epoch, EncodedBatch>& batches() const { return batches_; }

  std::string encode() const;
  // Replaces this log with the encoded one if that ends at a later epoch. Returns false, and
  // changes nothing, if `bytes` is malformed.
  bool restore(std::string_view bytes);

 private:
  uint32_t partitions_;
  Epoch dropped_ = 0;
  Epoch last_ = 0;
  FlatMap<Epoch, EncodedBatch> batches_;  // empty batches are not stored
};

}  // namespace seedbed::calvin
