#include "protocols/calvin/server/batch_log.h"

#include <algorithm>
#include <utility>

#include "protocols/calvin/core/partitioning.h"
#include "sim/core/hash.h"

namespace seedbed::calvin {
namespace {

const EncodedBatch kWithoutRequests;

}  // namespace

std::optional<EncodedBatch> EncodedBatch::of(std::string_view bytes, uint32_t partitions,
                                             LoggedBatch* decoded) {
  EncodedBatch encoded;
  auto batch = decode_batch(bytes, &encoded.extents_);
  if (!batch) return std::nullopt;
  *decoded = *std::move(batch);
  if (decoded->requests.empty()) return encoded;
  encoded.bytes_ = bytes;
  encoded.digest_ = hash_bytes(bytes);
  for (uint32_t partition = 0; partition < partitions; ++partition) {
    for (const Request& request : decoded->requests) {
      encoded.takes_part_.push_back(takes_part(request, Partition{partition}, partitions));
    }
  }
  return encoded;
}

EpochPart EncodedBatch::own_part(LoggedBatch decoded, Partition self) const {
  EpochPart part{.epoch = decoded.epoch, .transactions = {}, .digest = digest_};
  part.transactions.reserve(decoded.requests.size());
  for_each(self, [&](uint32_t index, std::string_view) {
    part.transactions.push_back({.id = {.epoch = part.epoch, .partition = self, .index = index},
                                 .request = std::move(decoded.requests[index])});
  });
  return part;
}

bool BatchLog::append(Epoch epoch, EncodedBatch batch) {
  if (epoch != last_ + 1) return false;
  last_ = epoch;
  if (!batch.bytes().empty()) batches_[epoch] = std::move(batch);
  return true;
}

void BatchLog::drop_through(Epoch epoch) {
  if (std::min(epoch, last_) <= dropped_) return;
  dropped_ = std::min(epoch, last_);
  batches_.erase_before(batches_.lower_bound(dropped_ + 1));
}

const EncodedBatch& BatchLog::at(Epoch epoch) const {
  if (!batches_.empty() && batches_.back().first == epoch) return batches_.back().second;
  const auto* place = batches_.find(epoch);
  return place == batches_.end() ? kWithoutRequests : place->second;
}

std::string BatchLog::encode() const {
  ByteWriter out;
  size_t size = 2 * sizeof(Epoch) + sizeof(uint32_t);
  for (const auto& [epoch, batch] : batches_) size += sizeof(uint32_t) + batch.bytes().size();
  out.reserve(size);
  out.u64(dropped_);
  out.u64(last_);
  out.u32(static_cast<uint32_t>(batches_.size()));
  for (const auto& [epoch, batch] : batches_) out.string(batch.bytes());
  return out.take();
}

bool BatchLog::restore(std::string_view bytes) {
  ByteReader in(bytes);
  BatchLog found(partitions_);
  found.dropped_ = in.u64();
  found.last_ = in.u64();
  for (uint32_t left = in.u32(); left > 0 && in.ok(); --left) {
    LoggedBatch decoded;
    auto batch = EncodedBatch::of(in.string_view(), partitions_, &decoded);
    if (!batch) return false;
    found.batches_[decoded.epoch] = *std::move(batch);
  }
  if (!in.finished()) return false;
  if (found.last_ > last_) *this = std::move(found);
  return true;
}

}  // namespace seedbed::calvin
