// AC4 for votes that take longer than the coordinator's first attempt.
#pragma once

#include <memory>

#include "protocols/two_phase_commit/roles.h"
#include "sim/check/checker.h"

namespace seedbed::two_phase_commit {

// Times from the first PREPARE, for which the coordinator certainly waits.
struct VoteWaits {
  Duration first_attempt{};  // it takes in each vote that arrives by then
  Duration all_attempts{};   // it asks again until then, so only a NO lets it abort
};

// As make_ac4() with `first_attempt`. In addition, a coordinator that has only YES votes, and one
// from each participant, does not abort within `all_attempts`.
std::unique_ptr<Checker> make_ac4_within(const Roles& roles, const VoteWaits& waits);

}  // namespace seedbed::two_phase_commit
