// The services of Maelstrom: key-value stores with read, write and cas, and a source of time
// stamps. Each function is the main of an Endpoint.
#pragma once

#include "protocols/maelstrom/endpoint.h"

namespace seedbed::maelstrom {

// Linearizable.
void serve_lin_kv(Endpoint& service);
// Sequentially consistent: a request that changes nothing may see any of the last 32 states, but
// none older than what its sender has seen.
void serve_seq_kv(Endpoint& service);
// Two replicas that meet now and then; of two writes the one with the later Lamport stamp stays.
void serve_lww_kv(Endpoint& service);
// `ts`: 0, 1, 2 ...
void serve_lin_tso(Endpoint& service);
// Linearizable and slow: its replies take up to 40 ms. Each value that it stores is an Effect.
void serve_database(Endpoint& service);

// Carries out a read, write or cas on what a key holds, and returns the reply.
Json apply_to_key(const Json& request, std::optional<Json>* value);

}  // namespace seedbed::maelstrom
