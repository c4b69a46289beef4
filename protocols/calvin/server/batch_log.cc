#include "protocols/calvin/server/batch_log.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "protocols/calvin/core/partitioning.h"
#include "sim/core/hash.h"

namespace seedbed::calvin {

uint64_t digest_of(const LoggedBatch& batch) {
  return batch.requests.empty() ? 0 : hash_bytes(encode(batch));
}

EpochPart part_of(const LoggedBatch& batch, uint64_t digest, Partition from,
                  std::optional<Partition> reader, uint32_t partitions) {
  EpochPart part{.epoch = batch.epoch, .transactions = {}, .digest = digest};
  uint32_t index = 0;
  for (const Request& request : batch.requests) {
    const TxnId id{.epoch = batch.epoch, .partition = from, .index = index++};
    if (reader && !takes_part(request, *reader, partitions)) continue;
    part.transactions.push_back({.id = id, .request = request});
  }
  return part;
}

bool BatchLog::append(LoggedBatch batch) {
  const std::string bytes = calvin::encode(batch);
  return append(std::move(batch), bytes);
}

bool BatchLog::append(LoggedBatch batch, std::string_view bytes) {
  if (batch.epoch != last_ + 1) return false;
  last_ = batch.epoch;
  if (!batch.requests.empty()) keep(std::move(batch), bytes);
  return true;
}

void BatchLog::keep(LoggedBatch batch, std::string_view bytes) {
  const Epoch epoch = batch.epoch;
  batches_.emplace(
      epoch,
      Kept{.batch = std::move(batch), .bytes = std::string(bytes), .digest = hash_bytes(bytes)});
}

void BatchLog::drop_through(Epoch epoch) {
  dropped_ = std::max(dropped_, std::min(epoch, last_));
  batches_.erase(batches_.begin(), batches_.upper_bound(dropped_));
}

EpochPart BatchLog::part(Epoch epoch, std::optional<Partition> reader, uint32_t partitions) const {
  const auto place = batches_.find(epoch);
  if (place == batches_.end()) return {.epoch = epoch, .transactions = {}};
  return part_of(place->second.batch, place->second.digest, partition_, reader, partitions);
}

std::string BatchLog::encode() const {
  ByteWriter out;
  out.u64(dropped_);
  out.u64(last_);
  out.u32(static_cast<uint32_t>(batches_.size()));
  for (const auto& [epoch, kept] : batches_) out.string(kept.bytes);
  return out.take();
}

bool BatchLog::restore(std::string_view bytes) {
  ByteReader in(bytes);
  BatchLog found(partition_);
  found.dropped_ = in.u64();
  found.last_ = in.u64();
  for (uint32_t left = in.u32(); left > 0 && in.ok(); --left) {
    const std::string one = in.string();
    auto batch = decode_batch(one);
    if (!batch) return false;
    found.keep(*std::move(batch), one);
  }
  if (!in.finished()) return false;
  if (found.last_ > last_) *this = std::move(found);
  return true;
}

}  // namespace seedbed::calvin
