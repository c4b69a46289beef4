// The bugs that can be planted in the rules of services (rules.h). Each protocol that uses them
// gives them names, and says which check catches each.
#pragma once

namespace seedbed::services {

enum class Mutant {
  kNone,
  kNoInbox,         // executes a duplicate request again
  kUndoesAgain,     // compensates a step that it has already compensated
  kUndoesNothing,   // compensates a step that it never executed
  kNoTombstone,     // forgets a compensation that arrived before its step
  kOldTokens,       // accepts a stale fencing token
  kEarlyAnswer,     // answers before the result is durable
  kFreshKey,        // retries at the provider with a new idempotency key
  kForgetsPosts,    // never retries a request to the provider
  kPassesOver,      // reads the outbox past events that are not yet committed
  kPublishesEarly,  // sends an outbox entry before it is durable
};

}  // namespace seedbed::services
