// Checks of the mechanisms that remove data. Clients hardly see when these fail, because the
// cache's expiry and the consumer's inbox cover for them.
#pragma once

#include <memory>

#include "protocols/outbox/invariants.h"
#include "protocols/outbox/outbox.pb.h"
#include "sim/check/checker.h"

namespace seedbed::outbox {

// CacheInvalidated: a replica sends Forget before it acknowledges a change, and a get that begins
// after the cache has received a Forget returns no earlier value. Evaluates operations.
std::unique_ptr<Checker> make_cache_invalidated(Disks disks);

// PermitsExpire: the cache refuses a reader its permit only while an earlier permit is valid.
// Evaluates the cache's answers.
std::unique_ptr<Checker> make_permits_expire(Duration permit_time);

// BacklogCleared: no batch exceeds batch_events or has an event twice, and when the disks have been
// idle for some time after the faults, outbox and queue are empty. Evaluates transactions.
std::unique_ptr<Checker> make_backlog_cleared(Disks disks, const wire::Options& options,
                                              Duration extra_time);

}  // namespace seedbed::outbox
