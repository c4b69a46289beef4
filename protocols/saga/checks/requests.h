// AsRequested: sagas do what their clients asked for. A saga's input is its client's operation; the
// orchestrator honours a cancellation that comes before the pivot; and each of its replies, also to
// a duplicate request, gives the outcome and the reason that the log has.
#pragma once

#include <memory>
#include <string_view>

#include "protocols/parts/shop/checks/inputs.h"
#include "protocols/saga/checks/disks.h"
#include "sim/check/checker.h"
#include "sim/history/operation.h"

namespace seedbed::saga {

bool is_transfer_for(const Operation& operation, std::string_view input);

// Evaluates sagas and replies.
std::unique_ptr<Checker> make_as_requested(DisksPtr disks, InputMatches matches);

}  // namespace seedbed::saga
