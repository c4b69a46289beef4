#include "protocols/isolation/records.h"

#include "sim/core/codec.h"

namespace seedbed::isolation {

std::string encode(const Committed& record) { return Codec::encode(record); }

std::optional<Committed> decode_committed(std::string_view bytes) {
  return Codec::decode<Committed>(bytes);
}

std::string encode(const Writes& values) { return Codec::encode(values); }

std::optional<Writes> decode_values(std::string_view bytes) { return Codec::decode<Writes>(bytes); }

}  // namespace seedbed::isolation
