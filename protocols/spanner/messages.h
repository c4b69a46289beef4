// Conversions for the messages of spanner.proto, and the limit on the wait for a response.
#pragma once

#include "protocols/parts/locks/age.h"
#include "protocols/parts/ranges/convert.h"
#include "protocols/spanner/spanner.pb.h"

namespace seedbed::spanner {

using locks::TxnId;
using mvcc::Timestamp;
using ranges::from_wire;
using ranges::to_wire;
using GroupId = ranges::RangeId;

// A server answers PENDING after this long, before its caller takes it for dead.
inline constexpr Duration kLongestAnswer = 150ms;

inline TxnId id_of(const wire::Transaction& transaction) {
  return {NodeId{transaction.client()}, transaction.incarnation(), transaction.number()};
}
inline locks::Age age_of(const wire::Transaction& transaction) {
  return {.begun = transaction.begun(), .id = id_of(transaction)};
}
inline void to_wire(const locks::Age& age, wire::Transaction* out) {
  out->set_client(number(age.id.coordinator));
  out->set_incarnation(static_cast<uint32_t>(age.id.incarnation));
  out->set_number(age.id.n);
  out->set_begun(age.begun);
}

template <class Response>
Response response_with(wire::Status status) {
  Response response;
  response.set_served(true);
  response.set_status(status);
  return response;
}

}  // namespace seedbed::spanner
