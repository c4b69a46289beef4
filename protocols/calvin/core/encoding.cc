#include "protocols/calvin/core/encoding.h"

#include <utility>

namespace seedbed::calvin {
namespace {

// Typical encoded sizes in bytes, for reserving buffers.
constexpr size_t kUsualRequest = 190;
constexpr size_t kEmptyBatch = 28;

void put(const KeySet& keys, ByteWriter& out) {
  out.u32(static_cast<uint32_t>(keys.size()));
  for (const std::string& key : keys) out.string(key);
}

KeySet take_keys(ByteReader& in) {
  KeySet keys;
  for (uint32_t left = in.u32(); left > 0 && in.ok(); --left) keys.insert(in.string_view());
  return keys;
}

void put(const Request& request, ByteWriter& out) {
  out.u32(request.name.client);
  out.u64(request.name.number);
  out.u32(request.name.restarts);
  out.u32(number(request.home));
  out.string(request.procedure);
  put(request.footprint.reads, out);
  put(request.footprint.writes, out);
}

Request take_request(ByteReader& in) {
  return {.name = {.client = in.u32(), .number = in.u64(), .restarts = in.u32()},
          .home = Partition{in.u32()},
          .procedure = in.string(),
          .footprint = {.reads = take_keys(in), .writes = take_keys(in)}};
}

}  // namespace

void put(const Values& values, ByteWriter& out) {
  out.u32(static_cast<uint32_t>(values.size()));
  for (const auto& [key, value] : values) {
    out.string(key);
    out.u8(value.has_value() ? 1 : 0);
    if (value) out.string(*value);
  }
}

Values take_values(ByteReader& in) {
  Values values;
  for (uint32_t left = in.u32(); left > 0 && in.ok(); --left) {
    std::string key = in.string();
    const bool present = in.u8() != 0;
    values.insert_or_assign(std::move(key), present ? Value(in.string()) : std::nullopt);
  }
  return values;
}

std::string encode(const Request& request) {
  ByteWriter out;
  out.reserve(kUsualRequest);
  put(request, out);
  return out.take();
}

std::optional<Request> decode_request(std::string_view bytes) {
  ByteReader in(bytes);
  Request request = take_request(in);
  if (!in.finished()) return std::nullopt;
  return request;
}

std::string encode(const LoggedBatch& batch) {
  ByteWriter out;
  out.reserve(kEmptyBatch + batch.requests.size() * kUsualRequest);
  out.u64(batch.epoch);
  out.u32(static_cast<uint32_t>(batch.requests.size()));
  for (const Request& request : batch.requests) put(request, out);
  out.u64(batch.state.epoch);
  out.u64(batch.state.hash);
  return out.take();
}

std::optional<LoggedBatch> decode_batch(std::string_view bytes) {
  return decode_batch(bytes, nullptr);
}

std::optional<LoggedBatch> decode_batch(std::string_view bytes, std::vector<Extent>* extents) {
  ByteReader in(bytes);
  const auto position = [&](ByteReader at) { return bytes.size() - at.rest().size(); };
  LoggedBatch batch{.epoch = in.u64(), .requests = {}};
  for (uint32_t left = in.u32(); left > 0 && in.ok(); --left) {
    const size_t begin = position(in);
    batch.requests.push_back(take_request(in));
    if (extents != nullptr) extents->push_back({.begin = begin, .size = position(in) - begin});
  }
  batch.state = {.epoch = in.u64(), .hash = in.u64()};
  if (!in.finished()) return std::nullopt;
  return batch;
}

}  // namespace seedbed::calvin
