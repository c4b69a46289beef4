// A client of spanner. An operation that may write is a read-write transaction; any other one is a
// read-only transaction.
//
//   const auto client = spanner::make_client(env, {.layout = layout});
//   client->attempt(Operation::get("k"), 1);                  // Blocks.
#pragma once

#include <cstdint>
#include <memory>

#include "protocols/parts/ranges/layout.h"
#include "sim/workload/client.h"
#include "sim/world/env.h"

namespace seedbed::spanner {

struct ClientOptions {
  ranges::Layout layout;
  Duration keep_alive_interval = 200ms;
  // Of the snapshot reads, those that go to a random replica and not to the leader.
  uint64_t follower_reads_percent = 0;
  // Of the read-only transactions, those whose keys are read again in the background, at a random
  // timestamp up to `past` earlier. Only the checks use the result.
  uint64_t past_reads_percent = 0;
  Duration past{};
  Duration timeout = 1500ms;  // of an attempt, which may run several transactions
};

std::unique_ptr<Client> make_client(Env& env, const ClientOptions& options);

}  // namespace seedbed::spanner
