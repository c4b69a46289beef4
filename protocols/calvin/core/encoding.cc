#include "protocols/calvin/core/encoding.h"

#include <utility>

#include "sim/core/codec.h"

namespace seedbed::calvin {
namespace {

// Typical encoded sizes in bytes, for reserving buffers.
constexpr size_t kUsualRequest = 190;
constexpr size_t kEmptyBatch = 28;

}  // namespace

void put(const Values& values, ByteWriter& out) { Codec::write(out, values); }

Values take_values(ByteReader& in) {
  Values values;
  Codec::read(in, values);
  return values;
}

std::string encode(const Request& request) {
  ByteWriter out;
  out.reserve(kUsualRequest);
  Codec::write(out, request);
  return out.take();
}

std::optional<Request> decode_request(std::string_view bytes) {
  return Codec::decode<Request>(bytes);
}

std::string encode(const LoggedBatch& batch) {
  ByteWriter out;
  out.reserve(kEmptyBatch + batch.requests.size() * kUsualRequest);
  Codec::write(out, batch);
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
    Codec::read(in, batch.requests.emplace_back());
    if (extents != nullptr) extents->push_back({.begin = begin, .size = position(in) - begin});
  }
  Codec::read(in, batch.state);
  if (!in.finished()) return std::nullopt;
  return batch;
}

}  // namespace seedbed::calvin
