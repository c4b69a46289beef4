// Requests and batches as bytes: what stands in the logs, and travels between servers. Equal values
// have equal bytes.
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
// Nothing if no server has written it.
std::optional<Request> decode_request(std::string_view bytes);

// A command of a partition's log: its batch of one epoch. And what its leader held then.
struct LoggedBatch {
  Epoch epoch = 0;
  Batch requests;
  State state = {};

  bool operator==(const LoggedBatch&) const = default;
};
std::string encode(const LoggedBatch& batch);
std::optional<LoggedBatch> decode_batch(std::string_view bytes);
// Where in the bytes of a batch those of a request stand.
struct Extent {
  size_t begin = 0;
  size_t size = 0;
};
// The same, and adds the extent of each request to `extents`, unless that is null.
std::optional<LoggedBatch> decode_batch(std::string_view bytes, std::vector<Extent>* extents);

}  // namespace seedbed::calvin
