// Measures the cost of independent commits in the bank. Calls `went_on` with two kinds of span:
// "money on its way", from the debit of a transfer to its credit; and "sum without it", a read
// whose sum is wrong because of money in transit.
#pragma once

#include <functional>
#include <memory>

#include "protocols/parts/shop/places.h"
#include "sim/run/protocol.h"

namespace seedbed::saga {

std::unique_ptr<EventSink> make_spans_of_bank(const Places& places,
                                              std::function<void(const Span& span)> went_on);

}  // namespace seedbed::saga
