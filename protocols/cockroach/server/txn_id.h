// Converts between a TxnId and its message.
#pragma once

#include "protocols/cockroach/cockroach.pb.h"
#include "protocols/cockroach/kv/transaction.h"

namespace seedbed::cockroach {

inline TxnId from_wire(const wire::TxnId& id) {
  return {
      .gateway = NodeId{id.gateway()}, .incarnation = id.incarnation(), .sequence = id.sequence()};
}

inline void to_wire(TxnId id, wire::TxnId* out) {
  out->set_gateway(number(id.gateway));
  out->set_incarnation(id.incarnation);
  out->set_sequence(id.sequence);
}

}  // namespace seedbed::cockroach
