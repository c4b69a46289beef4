// The payment provider's process. Its answers are correct, but may be late or lost. Mutants do not
// affect it.
#pragma once

#include <cstdint>
#include <memory>

#include "protocols/parts/services/desk.h"
#include "protocols/parts/shop/business.h"
#include "sim/core/choice.h"
#include "sim/world/process.h"

namespace seedbed::saga {

// Returns a Chance that is true in `percent` of its draws.
Chance chance(Env& env, const Site& site, int32_t percent);

// How unreliable the provider is.
struct Manners {
  int32_t late_percent = 0;    // answers that are delayed
  int32_t silent_percent = 0;  // answers that are dropped
  uint64_t checkpoint_every = 48;
};
std::unique_ptr<Process> make_provider(Env& env, services::Actions actions, const Manners& manners);

// The provider's actions. It declines `declined_percent` of the charges.
services::Actions provider(Env& env, int32_t declined_percent);

}  // namespace seedbed::saga
