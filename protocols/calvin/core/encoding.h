// The binary encoding of requests and batches, for logs and messages. Equal values have equal
// encodings.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/calvin/core/types.h"
#include "sim/core/bytes.h"

namespace seedbed::calvin {

void put(const Values& values, ByteWriter& out);
Values take_values(ByteReader& in);

std::string encode(const Request& request);
// Returns nothing if `bytes` is malformed.
std::optional<Request> decode_request(std::string_view bytes);

// A command in a partition's log: the batch of one epoch, and the digest of the leader's state when
// it proposed the batch.
struct LoggedBatch {
  Epoch epoch = 0;
  Batch requests;
  State state = {};

  bool operator==(const LoggedBatch&) const = default;
};
std::string encode(const LoggedBatch& batch);
std::optional<LoggedBatch> decode_batch(std::string_view bytes);
// The position of one request within an encoded batch.
struct Extent {
  size_t begin = 0;
  size_t size = 0;
};
// Decodes a batch, and appends the extent of each request to `extents` unless that is null.
std::optional<LoggedBatch> decode_batch(std::string_view bytes, std::vector<Extent>* extents);

}  // namespace seedbed::calvin
