// What a leaseholder asks of other ranges to get rid of intents: pushes, status recovery and
// intent resolution. All functions block, and may be repeated if they fail.
#pragma once

#include <string>
#include <vector>

#include "protocols/cockroach/kv/batch.h"
#include "protocols/cockroach/server/node.h"

namespace seedbed::cockroach {

// One round of pushing: asks who waits for the pusher, and passes that on to the pushee's record.
// The response has that record, or kTransactionAborted if the pusher itself has ended.
BatchResponse push_transaction(Node& node, const TxnMeta& pusher, PushTxn push, NodeTime deadline);

// Status recovery (docs/RFCS/20180324_parallel_commit.md, "Status Resolution Process"): commits a
// STAGING transaction if all its in-flight writes are there, and aborts it if one is prevented.
void recover_transaction(Node& node, const TxnRecord& staging);

// Resolves the intents of a finalized transaction on `keys`. Returns true if none is left.
bool resolve_intents(Node& node, const TxnRecord& finalized, const std::vector<std::string>& keys);

}  // namespace seedbed::cockroach
