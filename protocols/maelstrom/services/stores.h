// Maelstrom's services: key-value stores with read, write and cas, and a timestamp oracle. Each
// function is the main function of an Endpoint.
#pragma once

#include "protocols/maelstrom/endpoint.h"

namespace seedbed::maelstrom {

// Linearizable.
void serve_lin_kv(Endpoint& service);
// Sequentially consistent: a request that changes nothing may see any of the last 32 states, but
// none older than what its sender has seen.
void serve_seq_kv(Endpoint& service);
// Each request goes to one of two replicas. As in Maelstrom, the replicas never merge.
void serve_lww_kv(Endpoint& service);
// Answers `ts` with 0, 1, 2 and so on.
void serve_lin_tso(Endpoint& service);
// Linearizable and slow: its replies take up to 40 ms. Each value that it stores is an Effect.
void serve_database(Endpoint& service);

// Applies a read, write or cas `request` to `*value`, and returns the reply.
Json apply_to_key(const Json& request, std::optional<Json>* value);

}  // namespace seedbed::maelstrom
