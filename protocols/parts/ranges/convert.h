// Converts between values and their messages in ranges.proto.
//
//   ranges::to_wire(timestamp, request.mutable_timestamp());
//   const mvcc::Timestamp timestamp = ranges::from_wire(request.timestamp());
#pragma once

#include <string>

#include "protocols/parts/mvcc/store.h"
#include "protocols/parts/ranges/layout.h"
#include "protocols/parts/ranges/ranges.pb.h"

namespace seedbed::ranges {

inline void to_wire(mvcc::Timestamp timestamp, wire::Timestamp* out) {
  out->set_wall(timestamp.wall);
  out->set_logical(timestamp.logical);
}
inline mvcc::Timestamp from_wire(const wire::Timestamp& timestamp) {
  return {.wall = timestamp.wall(), .logical = timestamp.logical()};
}

inline void to_wire(const Descriptor& range, wire::Range* out) {
  out->set_id(range.id);
  out->set_start(range.start);
  out->set_end(range.end);
}
inline Descriptor from_wire(const wire::Range& range) {
  return {.id = range.id(), .start = range.start(), .end = range.end()};
}

inline void to_wire(const std::string& key, const mvcc::Value& value, wire::Row* out) {
  out->set_key(key);
  if (value) out->set_value(*value);
}
inline mvcc::Value value_of(const wire::Row& row) {
  return row.has_value() ? mvcc::Value(row.value()) : std::nullopt;
}

}  // namespace seedbed::ranges
