// The business logic of the shop's services, as changes to their rows. Each action is a few lines,
// because protocols/parts/services handles duplicates and crashes.
//
// An amount that leaves one row is added to another of the same kind, so each kind sums to zero:
//
//   inventory      k1/shelf (minus the quantity taken), k1/held/c7.12, k1/sold/c7.12
//   payment        money/owed, money/charged/c7.12
//   provider       money/a2 (minus the amount that a2 has paid), money/shop/c7.12
//   shipping       slots/free, slots/c7.12; parcels/depot, parcels/c7.12
//   notification   mails/blank, mails/c7.12
#pragma once

#include <functional>

#include "protocols/parts/services/desk.h"
#include "protocols/parts/shop/order.h"

namespace seedbed::saga {

// Returns the order in `request`, or an empty order if its input is malformed.
Order order_of(const services::Request& request);

// A customer's initial balance.
inline constexpr int64_t kFunds = 1000;

// Draws whether a random event occurs.
using Chance = std::function<bool()>;

// `pieces` is the initial stock of each item. With `locks`, a reservation is a semantic lock: an
// order that needs reserved goods waits until they are sold or released.
services::Actions inventory(int64_t pieces, bool locks);
services::Actions payment();
services::Actions shipping(Chance undeliverable);
services::Actions notification();

// The external payment provider. It deduplicates by idempotency key, and knows nothing of sagas or
// fencing tokens.
services::Actions provider(Chance declines);

}  // namespace seedbed::saga
